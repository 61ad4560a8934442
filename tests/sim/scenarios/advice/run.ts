import { drawShape } from '../room-shape.ts';
import type { RunResult, SeedOptions } from '../../../../src/sim/invariants/result.ts';
import { checkIdleTabs } from '../../workload/idle-tabs.ts';
import { isReady } from '../days/judge.ts';
import { DayRoom } from '../days/room.ts';
import { Owner } from './owner.ts';
import { SERVER_OUTAGE_EVENTS } from './server-outage.ts';
import { describePage, Site, statusOf } from './site.ts';
import { STORAGE_FAULTS } from './storage-faults.ts';
import { ADVISED_TROUBLES, Troubles } from './troubles.ts';
import { HABITS, Users } from './users.ts';

const LIMIT_MS = 3 * 3_600_000;
const ROUND_TRIPS_MS = [4, 20, 20, 60, 60, 200, 500, 1000, 1500, 3000];
/** Users may need at most `STEPS_OF_TAB` steps per open tab, plus `FURTHER_STEPS`. */
const STEPS_OF_TAB = 4;
const FURTHER_STEPS = 4;
/** How long a user waits before the next one acts. */
const PAUSES_MS = [0, 1000, 3000, 10_000];

export const MUST_HAPPEN_WITH_ADVICE = [
  ...ADVISED_TROUBLES,
  ...HABITS,
  ...SERVER_OUTAGE_EVENTS,
  ...STORAGE_FAULTS,
  'rollback saved',
  ...['reload', 'follow-message', 'ask-owner', 'start-anew'].map((advice) => `advice ${advice}`),
  ...['join-other-side', 'drop-writes', 'dismiss-fork'].map((advice) => `advice ${advice}`),
  'night between steps',
  'came later',
  'room deleted',
  'united',
];

/**
 * Runs one seed in which outages, forks and deploys strike a room, and its users do what their status advises.
 *
 * Some users click late, click twice or close the tab halfway. They must reach one working room in a bounded number
 * of steps. All disks are read around each step: every write must remain in a room or a rollback, unless the limit of
 * three rollbacks, or `drop-writes` on a full disk, discards it.
 */
export async function runAdvice(options: SeedOptions): Promise<RunResult> {
  const { seed, mutant } = options;
  const room = new DayRoom(options, drawShape(options), false, ROUND_TRIPS_MS);
  const story = new AdviceStory(room);
  await room.referee.play(() => story.play(), mutant, LIMIT_MS);
  return room.referee.resultOf({
    seed,
    elections: Math.max(1, ...room.replicas.map(({ raft }) => raft.term)) - 1,
    committed: room.acknowledged.size,
    faults: story.troubles.counts,
  });
}

function choosePeople(room: DayRoom): void {
  room.people.splice(room.pick([2, 3, 3, 4, 5]));
  if (room.people.length === 1) room.addPerson('Bob');
  if (room.chance(0.3)) room.keepers = room.some(room.people.slice(0, -1), room.pick([1, 1, 1, 3]));
}

class AdviceStory {
  readonly troubles: Troubles;
  readonly #site: Site;
  readonly #users: Users;
  #nights = 0;

  constructor(private readonly room: DayRoom) {
    this.#site = new Site(room);
    const owner = new Owner(room, this.#site);
    this.#users = new Users(room, this.#site, owner);
    this.troubles = new Troubles(room, this.#site, this.#users, owner);
    if (room.shape === null) choosePeople(room);
    if (room.chance(0.3)) this.#site.version = 1;
    for (const { browser } of room.people) browser.hasServiceWorker = room.chance(0.3);
  }

  async play(): Promise<void> {
    const { room, troubles } = this;
    const site = this.#site;
    await site.arrive(room.people);
    await this.#expectUnited();
    if (room.chance(0.4)) await site.inviteGuests(room.pick(room.visits).cluster, room.pick([1, 2]));
    await room.sleep(1000 + room.timeoutMs);
    await troubles.backUp();
    for (let left = room.pick([1, 2, 2, 3]); left > 0; left -= 1) await troubles.strike();

    room.referee.note('faults end');
    const withData = room.people.filter(({ browser }) =>
      [...browser.storage.backUp().values()].some(
        ({ snapshot, entries }) => snapshot !== null || entries.length > 0,
      ),
    );
    await site.arrive([...room.some(withData, 1), ...room.people.filter(() => room.chance(0.7))]);
    await this.#followAdvice();
    if (room.absent.length > 0 && room.chance(0.7)) {
      room.referee.note('came later');
      await site.arrive(room.absent);
      await this.#followAdvice();
    }
    if (room.chance(0.3)) await this.#checkNextDay();
    await checkIdleTabs(room.referee, room.network, room.visits);
  }

  /**
   * Reopens the tabs after a night and checks again, because a closed tab's forked replica may not be discovered until
   * then.
   */
  async #checkNextDay(): Promise<void> {
    const { room, troubles } = this;
    const { present } = room;
    const { invitation } = room.pick(room.visits).cluster;
    await troubles.night();
    for (const person of present) await this.#site.open(person, undefined, invitation);
    // A crash can bring back the notice of a fork that has ended, which its user dismisses.
    if (this.#site.hasCopies || present.some(({ wasKilled }) => wasKilled)) await this.#followAdvice();
    else await this.#expectUnited();
  }

  get #limitMs(): number {
    return 60_000 + 20 * this.room.timeoutMs;
  }

  /** Whether all open tabs are in one writable room, and none reports a problem. */
  get #isUnited(): boolean {
    const { visits } = this.room;
    const rooms = new Set(visits.map(({ cluster }) => cluster.invitation));
    const isQuiet = this.#site.pages.every((page) => statusOf(page).message === null);
    return (
      rooms.size === 1 && isQuiet && visits.every((visit) => isReady(visit) && !visit.cluster.status.isForked)
    );
  }

  /** Tabs need time to find each other, so the condition must hold for a while. */
  #settles(holds: () => boolean): Promise<boolean> {
    return this.room.until(holds, this.#limitMs, 3000 + 2 * this.room.timeoutMs);
  }

  async #followAdvice(): Promise<void> {
    const { room } = this;
    const users = this.#users;
    const maxSteps = STEPS_OF_TAB * this.#site.pages.length + FURTHER_STEPS;
    for (let steps = 0; room.referee.violation === null; steps += 1) {
      const hasAdvice = (): boolean => users.steps.length > 0;
      const waiting = { isOver: false };
      await Promise.race([
        room.until(() => waiting.isOver || hasAdvice(), this.#limitMs),
        this.#settles(() => waiting.isOver || this.#isUnited),
      ]);
      waiting.isOver = true;
      if (!(await users.obeyOnce(0))) break;
      room.referee.check(
        steps < maxSteps + Math.min(users.repeatedSteps, maxSteps),
        'advised',
        `${steps} steps have not helped: ${this.#describe()}`,
      );
      await this.#pause();
    }
    await this.#expectUnited();
  }

  async #pause(): Promise<void> {
    const { room } = this;
    if (this.#nights >= 2 || !room.chance(0.08)) return room.sleep(room.pick(PAUSES_MS));
    const { present } = room;
    this.#nights += 1;
    room.referee.note('night between steps');
    await this.troubles.night();
    await this.#site.arrive(present);
  }

  async #expectUnited(): Promise<void> {
    const { room } = this;
    const { referee } = room;
    referee.check(await room.until(() => this.#isUnited, this.#limitMs), 'advised', this.#describe());
    // A write that every tab reads shows that they share one history.
    const key = `united/${room.now}`;
    const timeoutMs = this.#limitMs;
    referee.note('call', key);
    await room.pick(room.visits).cluster.put(key, 'x', { timeoutMs });
    referee.note('answer', key);
    for (const page of this.#site.pages) {
      const entry = await ('guest' in page ? page.guest : page.cluster).get(key, { timeoutMs });
      referee.check(entry !== null, 'advised', `${page.name} is in another room, but was not notified`);
    }
    await this.#site.holdings.check();
    referee.note('united');
  }

  #describe(): string {
    return this.#site.pages.map(describePage).join(' ');
  }
}
