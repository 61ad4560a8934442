import { drawShape } from '../room-shape.ts';
import type { SeedOptions, RunResult } from '../../../../src/sim/invariants/result.ts';
import { EVENT_KINDS, Events } from './events.ts';
import { FRESH_START_KINDS, FreshStarts } from './fresh-starts.ts';
import { Judge } from './judge.ts';
import { DayRoom } from './room.ts';

const DAYS = 3;
const NIGHT_MS = 14 * 3_600_000;
/**
 * The night only advances the devices' dates. This much is actually simulated, so that connections and leases expire.
 */
const SIMULATED_NIGHT_MS = 7000;
const LIMIT_MS = 3 * 3_600_000;

export const MUST_HAPPEN_IN_DAYS = [
  ...EVENT_KINDS,
  ...FRESH_START_KINDS,
  'outage',
  'phase keeper-away',
  'shown checked',
  'phase stalled',
  'phase needs-reload',
  'error newer-copy',
];

/**
 * Runs one seed of several days: people come in the morning, go in the evening, and only some of them return.
 *
 * Users sometimes call `startAnew()`. After each event, every tab must either write or correctly report who is
 * missing. Every acknowledged write must survive in some browser, unless a caller chose to drop it.
 */
export async function runDays(options: SeedOptions): Promise<RunResult> {
  const { seed, mutant } = options;
  const room = new DayRoom(options, drawShape(options));
  const { referee } = room;
  if (room.shape === null && seed % 5 === 4) room.chooseKeepers(room.pick([1, 1, 2, 3, 3, 4]));
  const judge = new Judge(room);
  const events = new Events(room, judge);
  const play = seed % 2 === 1 && room.people.length > 1 ? playOutage : playDays;
  await referee.play(() => play(room, judge, events).then(() => room.checkIdle()), mutant, LIMIT_MS);
  return referee.resultOf({
    seed,
    elections: Math.max(1, ...room.replicas.map(({ raft }) => raft.term)) - 1,
    committed: Math.max(0, ...[...room.acknowledged.values()].map(({ revision }) => revision % 2 ** 24)),
    faults: events.counts,
  });
}

async function createRoom(room: DayRoom, judge: Judge): Promise<void> {
  const creator = room.pick(room.people.slice(0, 1));
  await room.open(creator, room.network.openTab(creator.browser));
  await judge.await('table');
}

/** The room loses its majority on its first day. Few runs would get to `startAnew()` otherwise. */
async function playOutage(room: DayRoom, judge: Judge, events: Events): Promise<void> {
  const freshStarts = new FreshStarts(room, judge, events);
  // Keep the room small, so that the old cluster soon regains its majority and forks.
  if (room.shape === null) room.people.splice(room.pick([2, 2, 2, 3, 4]));
  await createRoom(room, judge);
  // Sometimes make the state large enough that copying it takes several chunks.
  const then = [1, 2, 3, 4].map((number) => ({ put: `bulk/${number}`, value: 'x'.repeat(60_000) }));
  if (room.chance(0.15)) await room.pick(room.visits).cluster.transact({ then });
  await events.arrive(room.chance(0.3) ? room.people : room.absent);
  await events.loseMajority();
  await freshStarts.play();
  await freshStarts.checkCopies();
}

async function playDays(room: DayRoom, judge: Judge, events: Events): Promise<void> {
  const { people } = room;
  const freshStarts = new FreshStarts(room, judge, events);
  await createRoom(room, judge);
  await events.arrive(people.filter(() => room.chance(0.9)));
  for (let day = 1; day < DAYS; day += 1) {
    await playDay(room, judge, events);
    while (room.present.length > 0)
      await events.depart(room.chance(0.4) ? room.present : room.some(room.present, room.pick([1, 1, 1, 2])));
    await room.sleep(SIMULATED_NIGHT_MS);
    for (const { browser } of people) browser.epochMs += NIGHT_MS;
    room.referee.note('morning');
    await events.arrive(room.some(people, room.draw([1, Math.ceil(0.6 * people.length)])));
  }
  if (!judge.isWriting && room.chance(0.7)) await freshStarts.play();
  else await playDay(room, judge, events);
  await freshStarts.checkCopies();
}

async function playDay(room: DayRoom, judge: Judge, events: Events): Promise<void> {
  if (!judge.isWriting && room.chance(0.5)) await events.disturb();
  while (!judge.isWriting && room.chance(0.8)) await events.followOutage();
  for (let left = room.draw([0, 2]); left > 0; left -= 1) {
    const happen = room.pick([
      () => events.disturb(),
      () => events.closeOneTab(),
      () => events.arrive(room.some(room.people, 2)),
      () => (room.chance(0.3) && judge.isWriting ? events.blockPair() : events.arrive(room.absent)),
    ]);
    await happen();
  }
}
