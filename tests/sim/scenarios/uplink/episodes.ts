import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { AFTERMATH_MS } from '../../../../src/sim/workload/referee.ts';
import { startBystanders } from './bystander.ts';
import type { Episode, UplinkMember, UplinkRoom } from './room.ts';
import { checkRows, drawRows, type Rows } from './transfers.ts';
import { Turmoil } from './turmoil.ts';

const VALUE_BYTES = 60_000;
/** Uplinks that can hardly carry the heartbeats, and the time in which every call must end nevertheless. */
const TRICKLE = { mbps: [0.002, 0.01, 0.03, 0.1], settleMs: 400_000 };
/** The default timeouts of `update` and `close`, plus a margin for the round trips of a busy line. */
const STUCK_MS = { update: 35_000, close: 15_000 };

/** Each function plays a special situation, and returns the rows that all members must have afterwards. */
export const PLAY_EPISODE: Record<Episode, (room: UplinkRoom) => Promise<Rows>> = {
  departure: playDeparture,
  slowdown: playSlowdown,
  trickle: playTrickle,
  'stuck-call': playStuckCall,
  turmoil: (room) => new Turmoil(room).play(),
};

/** The leader leaves right after a large write. The others must get the data and the vote. */
async function playDeparture(room: UplinkRoom): Promise<Rows> {
  const { leader } = room;
  const rows = drawRows(room, room.network.options.config.limits.valueBytes, room.copies);
  room.limitUplinks();
  await writeRows(room, leader, rows);
  await room.depart(leader);
  await checkRows(room, rows);
  return rows;
}

/** The leader's uplink drops from 50 to 1 Mbit/s during a write. That may cause an election, and cost its own lock. */
async function playSlowdown(room: UplinkRoom): Promise<Rows> {
  // Without locks, the links keep more data in flight.
  const bystanders = room.chance(0.7) ? await startBystanders(room) : [];
  const { leader, referee } = room;
  const { uplink } = leader.tab.browser;
  const rows = Array.from({ length: 32 }, (_, at) => ({ put: `row/${at}`, value: room.noise(VALUE_BYTES) }));
  for (const bystander of bystanders) bystander.expectsCalm = false;
  uplink.limit = { ...room.line, mbps: 50 };
  const writing = writeRows(room, leader, rows).catch((error: unknown) =>
    referee.check(false, 'works', `the transfer: ${String(error)}`),
  );
  await room.sleep(room.draw([50, 700]));
  uplink.limit = { ...room.line, mbps: 1 };
  await Promise.all([writing, room.sleep(AFTERMATH_MS)]);
  await checkRows(room, rows);
  for (const { member, lostLocks } of bystanders)
    referee.check(member === leader || lostLocks === 0, 'undisturbed', `${member.name} loses its lock`);
  await Promise.all(bystanders.map((bystander) => bystander.stop()));
  return rows;
}

/** One member's uplink is almost unusable. Calls may fail, but must not stay pending. Once it recovers, writes work. */
async function playTrickle(room: UplinkRoom): Promise<Rows> {
  const member = room.chance(0.5) ? room.leader : room.pick(room.members);
  const { tab, cluster } = member;
  const rows = [{ put: 'row/0', value: room.noise(VALUE_BYTES / 2) }];
  tab.browser.uplink.limit = { ...room.line, mbps: room.pick(TRICKLE.mbps) };
  const calls = [
    cluster.transact({ then: rows }),
    ...room.members.map((each) => each.cluster.put('note', each.name)),
  ];
  await Promise.all(calls.map((call, at) => checkSettles(room, `call ${at}`, call, TRICKLE.settleMs)));
  tab.browser.uplink.limit = null;
  await room.sleep(AFTERMATH_MS);
  const [write] = await Promise.allSettled(calls);
  const laterRows = [{ put: 'row/1', value: 'recovered' }];
  await writeRows(room, member, laterRows);
  return write?.status === 'fulfilled' ? [...rows, ...laterRows] : laterRows;
}

/** One member's callback never returns. Its calls must time out as usual, although another member keeps uploading. */
async function playStuckCall(room: UplinkRoom): Promise<Rows> {
  const { leader, members } = room;
  const stuck = room.pick(members.filter((member) => member !== leader));
  const uploader = room.pick(members.filter((member) => member !== stuck));
  const rows = [0, 1].map((at) => ({ put: `row/${at}`, value: room.noise(VALUE_BYTES) }));
  const hang = (): Promise<unknown> =>
    stuck.cluster.update('stuck', () => new Promise<string>(() => undefined));
  const upload = async (): Promise<void> => {
    while (members.includes(stuck)) {
      await writeRows(room, uploader, rows);
      await room.sleep(100);
    }
  };
  const getStuck = async (): Promise<void> => {
    await checkSettles(room, 'a stuck update', hang(), STUCK_MS.update);
    const updating = checkSettles(room, 'an update during close()', hang(), STUCK_MS.update);
    await checkSettles(room, 'close()', stuck.cluster.close(), STUCK_MS.close);
    room.forget(stuck);
    await updating;
  };
  room.limitUplinks();
  await Promise.all([upload(), getStuck()]);
  return rows;
}

/** Counts the write as an acknowledged call. `checkSettles` does not, or a `close()` could hide that nothing was written. */
async function writeRows(
  { referee }: UplinkRoom,
  { name, cluster }: UplinkMember,
  rows: Rows,
): Promise<void> {
  referee.note('call', `rows of ${name}`);
  await cluster.transact({ then: rows });
  referee.note('answer', `rows of ${name}`);
}

async function checkSettles(
  room: UplinkRoom,
  name: string,
  call: Promise<unknown>,
  limitMs: number,
): Promise<void> {
  const { referee } = room;
  referee.note('started', name);
  const settled = call.then(
    () => referee.note('resolved', name),
    (error: unknown) => referee.check(error instanceof ClusterError, 'errors', `${name}: ${String(error)}`),
  );
  const isInTime = await Promise.race([settled.then(() => true), room.sleep(limitMs).then(() => false)]);
  referee.check(isInTime, 'settles', `${name} is pending after ${limitMs} ms`);
}
