import { ClusterError, type StartAnewOptions } from '../../../../src/rooms/library/index.ts';
import { takeBootstrapState } from '../../../../src/node/replica/bootstrap-state.ts';
import { createState, type Replica } from '../../../../src/node/replica/replica.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { Events } from './events.ts';
import { isReady, isStuck, type Judge } from './judge.ts';
import { APP, type DayPerson, type DayRoom, type Visit } from './room.ts';
import { keysOf } from './shown.ts';

const INTERRUPTIONS = ['write', 'worker crash', 'sleep', 'offline'] as const;
const AWAY_MS = [500, 4000, 20_000];

export const FRESH_START_KINDS = [
  ...INTERRUPTIONS.map((kind) => `${kind} in start`),
  'founded',
  'joined',
  'cut start',
  'forced',
  'ignored',
  'fork',
] as const;

const STEPS = 6;
/** One person starts anew. Then others return, and want to join. */
const USUAL_COURSE = ['start', 'return', 'start'] as const;
const ANY_STEP = ['start', 'start', 'start', 'return', 'go'] as const;
const START_MS = 90_000;

/** The last day of a room that has no quorum: tabs start anew, while others come and go. */
export class FreshStarts {
  /** Maps each successor's invitation to that of its predecessor. */
  readonly #predecessors = new Map<string, string>();
  readonly #awaitedStarts = new Map<Thread, () => void>();
  #hasPlayed = false;

  constructor(
    private readonly room: DayRoom,
    private readonly judge: Judge,
    private readonly events: Events,
  ) {
    room.network.taps.onTransition = (transition, page) => {
      if (transition === 'start') this.#awaitedStarts.get(page)?.();
    };
  }

  async play(): Promise<void> {
    const { room } = this;
    this.#hasPlayed = true;
    // Sometimes delay the first writes, because a cluster without new writes can still join its successor.
    const firstWrites = room.pick([0, 2, 2, STEPS]);
    for (let step = 0; step < STEPS; step += 1) {
      const usual = USUAL_COURSE[step];
      await this.#take(usual !== undefined && room.chance(0.9) ? usual : room.pick(ANY_STEP));
      await room.sleep(3000 + 2 * room.timeoutMs);
      if (step >= firstWrites)
        await Promise.all(room.visits.filter(isReady).map((visit) => room.write(visit)));
    }
  }

  /** Falls back to the next kind of step if this one is impossible. */
  async #take(step: (typeof ANY_STEP)[number]): Promise<void> {
    const { room, events } = this;
    const callers = room.visits.filter((visit) => isStuck(visit) || visit.cluster.status.isForked);
    // Prefer tabs that can still write to the old cluster, because they have the most data to lose.
    const old = callers.filter((visit) => isReady(visit) && visit.cluster.invitation === room.invitation);
    const chosen = room.some(old.length > 0 && room.chance(0.8) ? old : callers, room.pick([1, 1, 2]));
    if (step === 'start' && chosen.length > 0) await Promise.all(chosen.map((visit) => this.#start(visit)));
    else if (room.absent.length > 0 && (step !== 'go' || room.present.length === 0))
      await events.openTabs(room.chance(0.5) ? room.absent : room.some(room.absent, 1));
    else await events.go(room.pick(room.present), room.pick(['window', 'killed', 'close'] as const));
  }

  async #start(visit: Visit, options?: StartAnewOptions): Promise<void> {
    const { room, events } = this;
    const { name, cluster } = visit;
    const { invitation } = cluster;
    const own = await room.settle(cluster.entries({}, { consistency: 'local' }), START_MS);
    const isCut = options === undefined && room.chance(0.15);
    // Favor early interruptions, because most steps of `startAnew()` happen within a few round trips.
    const cutMs = room.draw([0, room.pick([100, 800 + 10 * room.roundTripMs, 6000])]);
    if (options?.successor === 'force') this.#forfeit(visit);
    const interruption = options === undefined && !isCut ? this.#interrupt(visit, cutMs) : null;
    const result = await room.settle(
      cluster.startAnew(options),
      isCut ? cutMs : START_MS + this.judge.limitMs,
    );
    await interruption;
    room.referee.check(isCut || result !== null, 'settles', `startAnew of ${name} is overdue`);
    if (cluster.invitation !== invitation) this.judge.shown.forget(visit.tab);
    if (result === null) {
      events.count('cut start', name);
      this.judge.shown.forget(visit.tab);
      if (room.chance(0.4)) await events.endTab(visit, 'close');
      else room.close(visit, room.chance(0.5));
    } else if (result instanceof ClusterError) {
      room.referee.check(
        cluster.invitation === invitation,
        'lastCopy',
        `${name} changed rooms although its call failed`,
      );
      await this.judge.shown.check(visit);
      if (options === undefined) await this.#tryAgain(visit, result);
    } else {
      const kept =
        options?.successor === 'force' || own === null || own instanceof ClusterError ? [] : own.value;
      await this.#checkMove(visit, invitation, keysOf(kept));
    }
  }

  /** May interrupt the tab during `startAnew()`. */
  async #interrupt(visit: Visit, afterMs: number): Promise<void> {
    const { room } = this;
    const { browser } = visit.person;
    const kind = isReady(visit) && room.chance(0.6) ? 'write' : room.pick([...INTERRUPTIONS, null, null]);
    if (kind === null) return;
    await (room.chance(0.7) ? this.#midway(visit) : room.sleep(afterMs));
    this.events.count(`${kind} in start`, visit.name);
    switch (kind) {
      case 'write':
        await room.write(visit);
        return;
      case 'worker crash':
        visit.tab.worker?.crash();
        // Wait until the page notices the crash, because a call made before then is lost with the worker.
        await room.until(() => visit.cluster.status.phase === 'starting', 1000);
        return;
      case 'sleep':
        browser.sleep();
        await room.sleep(room.pick(AWAY_MS));
        browser.wake();
        return;
      case 'offline':
        browser.isOffline = true;
        await room.sleep(room.pick(AWAY_MS));
        browser.isOffline = false;
    }
  }

  /** Resolves soon after the tab has checked its replica, and starts a member of the new cluster. */
  async #midway({ tab }: Visit): Promise<void> {
    const { room } = this;
    const started = new Promise<void>((resolve) => this.#awaitedStarts.set(tab.page, resolve));
    await Promise.race([started, room.sleep(2 * room.timeoutMs)]);
    await room.sleep(room.draw([0, 100 + 4 * room.roundTripMs]));
  }

  async #tryAgain(visit: Visit, { code }: ClusterError): Promise<void> {
    const { room, events } = this;
    if (code === 'no-leader') await this.#start(visit, {});
    if (code !== 'newer-copy' || room.chance(0.3)) return;
    const successor = room.pick(['force', 'ignore'] as const);
    events.count(successor === 'force' ? 'forced' : 'ignored', visit.name);
    await this.#start(visit, { successor });
  }

  /**
   * Stops expecting the writes of the caller's cluster and its predecessors, which the caller has agreed to discard.
   */
  #forfeit({ cluster }: Visit): void {
    const { acknowledged } = this.room;
    const given = new Set<string | undefined>();
    for (
      let each: string | undefined = cluster.invitation;
      each !== undefined;
      each = this.#predecessors.get(each)
    )
      given.add(each);
    for (const [key, { invitation }] of acknowledged) if (given.has(invitation)) acknowledged.delete(key);
    for (const tab of [
      ...this.room.people.flatMap(({ closedTabs }) => closedTabs),
      ...this.room.visits.map((each) => each.tab),
    ])
      this.judge.shown.forget(tab);
  }

  async #checkMove(visit: Visit, former: string, kept: readonly string[]): Promise<void> {
    const { room } = this;
    const { name, cluster } = visit;
    const isCreator = cluster.status.members.length <= 1 && !this.#predecessors.has(cluster.invitation);
    if (isCreator) this.#predecessors.set(cluster.invitation, former);
    this.events.count(isCreator ? 'founded' : 'joined', name);
    const keys = keysOf(await cluster.entries({}, { consistency: 'local' }));
    const lost = kept.filter((key) => !keys.includes(key) && room.acknowledged.has(key));
    room.referee.check(lost.length === 0, 'lastCopy', `${name} has started anew without ${lost.join(', ')}`);
    const old = [...room.acknowledged.values()].filter(({ invitation }) => invitation === former);
    const revision = isCreator ? await room.write(visit) : null;
    const isHigher = revision === null || old.every((write) => write.revision < revision);
    room.referee.check(
      isHigher,
      'tokens',
      `revision ${revision} of ${name} was already used by the old cluster`,
    );
  }

  /** Each person opens every cluster that their browser lists. Each acknowledged write must be in one of them. */
  async checkCopies(): Promise<void> {
    const { room } = this;
    for (const person of room.people) {
      person.browser.wake();
      for (const visit of person.visits) room.close(visit);
    }
    await Promise.all(room.people.map((person) => this.#openAll(person)));
    const lost = new Set(room.acknowledged.keys());
    const findAll = (): boolean => {
      for (const replica of room.replicas) for (const key of storedKeys(replica)) lost.delete(key);
      return lost.size === 0;
    };
    for (const end = room.now + this.judge.limitMs; room.now < end && !findAll();) await room.sleep(1000);
    room.referee.check(lost.size === 0, 'lastCopy', `no browser opens ${[...lost].join(', ')}`);
    await (this.#hasPlayed ? this.#checkForks() : this.judge.await('table'));
  }

  async #openAll(person: DayPerson): Promise<void> {
    const { room } = this;
    const openTab = (): ReturnType<typeof room.network.openTab> => room.network.openTab(person.browser);
    const { tab, cluster } = await room.open(person, openTab());
    for (const { invitation } of await tab.listClusters({ app: APP }))
      if (invitation !== cluster.invitation && !room.referee.isOfSecondRoom(invitation))
        await room.open(person, openTab(), invitation);
  }

  /**
   * Checks that tabs report forks. Two writable clusters are a fork if one succeeds the other or they share a
   * predecessor.
   */
  async #checkForks(): Promise<void> {
    const { room } = this;
    await room.sleep(3000 + 4 * room.timeoutMs);
    const isTold = ({ cluster }: Visit): boolean => {
      const before = this.#predecessors.get(cluster.invitation);
      const isFork = ({ cluster: { invitation } }: Visit): boolean =>
        invitation !== cluster.invitation &&
        (invitation === before ||
          this.#predecessors.get(invitation) === cluster.invitation ||
          (before !== undefined && this.#predecessors.get(invitation) === before));
      return cluster.status.isForked || !room.visits.filter(isReady).some(isFork);
    };
    const untold = (): Visit[] => room.visits.filter((visit) => isReady(visit) && !isTold(visit));
    await room.until(() => untold().length === 0, this.judge.limitMs);
    room.referee.check(untold().length === 0, 'fork', `${untold()[0]?.name} was not notified of the fork`);
    if (room.visits.some(({ cluster }) => cluster.status.isForked)) this.events.count('fork');
  }
}

/**
 * Returns the keys in a node's whole log, because without a majority it may not know that its last entries are
 * committed.
 */
function storedKeys(replica: Replica): string[] {
  const state = takeBootstrapState(replica);
  const { machine, values } = createState();
  if (state !== null) machine.restore(state.data);
  return Array.from(values.view().items(), ([key]) => key);
}
