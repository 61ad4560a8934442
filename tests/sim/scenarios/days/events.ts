import { ClusterError } from '../../../../src/rooms/library/index.ts';
import { configurationInForce } from '../../../../src/core/raft/state.ts';
import { isStuck, type Judge } from './judge.ts';
import type { DayPerson, DayRoom, Visit } from './room.ts';

/** The ways in which a person leaves. A cut call is one whose page ends while it is in flight. */
const WAYS = ['window', 'window', 'window', 'killed', 'lid', 'close', 'close', 'cut close'] as const;
const WAYS_FOR_GOOD = ['leave', 'leave', 'cut leave'] as const;
type Way = (typeof WAYS)[number] | (typeof WAYS_FOR_GOOD)[number];

export const EVENT_KINDS = [
  ...new Set([...WAYS, ...WAYS_FOR_GOOD]),
  'everybody leaves',
  'asked to return',
  'freeze',
  'reload',
  'worker crash',
  'worker gone',
  'no connection',
] as const;

const MAX_TABS = 4;
/** A window with this many tabs leaves more replicas than can run at once. */
const MANY_TABS = 8;

/** Simulates the actions of people and their devices during a day. The judge checks the room after each event. */
export class Events {
  readonly counts = new Map<string, number>();
  /** The names of the members whose browsers have called `leave`. */
  readonly #leavers = new Set<string>();

  constructor(
    private readonly room: DayRoom,
    private readonly judge: Judge,
  ) {}

  count(kind: string, detail = ''): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.room.referee.note('event', `${kind} ${detail}`);
  }

  // ── Arrivals ──────────────────────────────────────────────────────────────────────────────────

  async arrive(people: readonly DayPerson[]): Promise<void> {
    await this.openTabs(people);
    await this.judge.await(
      this.judge.isWriting || this.judge.table.canWrite(this.room.present) ? 'table' : null,
    );
  }

  async openTabs(people: readonly DayPerson[]): Promise<void> {
    const { room } = this;
    const arrive = async (person: DayPerson): Promise<void> => {
      await room.sleep(room.draw([0, 2000]));
      if (person.browser.isAsleep) {
        person.browser.wake();
        await Promise.all(person.visits.map((visit) => this.judge.shown.check(visit)));
        return;
      }
      const wanted = room.people.length <= 2 && room.chance(0.05) ? MANY_TABS : room.pick([1, 1, 2, 2, 3]);
      const count = person.visits.length === 0 ? wanted : Number(person.visits.length < MAX_TABS);
      await Promise.all(Array.from({ length: count }, () => this.#openTab(person)));
    };
    await Promise.all(people.map(arrive));
  }

  async #openTab(person: DayPerson): Promise<void> {
    const { room } = this;
    const { closedTabs } = person;
    // Sometimes restore the oldest or newest closed tab. The oldest one's replica may not know that the browser's vote
    // has moved.
    const restored = room.chance(0.5) ? closedTabs.splice(room.pick([0, -1]), 1)[0] : undefined;
    await room.sleep(room.draw([0, 300]));
    await this.judge.shown.check(await room.open(person, restored ?? room.network.openTab(person.browser)));
  }

  /**
   * Reopens the tabs that one tab's `status.outage` lists as missing. The cluster must then accept writes, unless a
   * returning browser has a newer configuration that no open tab could know.
   */
  async followOutage(): Promise<void> {
    const { room, judge } = this;
    // Ignore members that have called `leave`. A tab that was closed at the time still lists them as missing.
    const canReturn = ({ cluster }: Visit): string[] =>
      cluster.status.outage?.missing.filter((member) => !this.#leavers.has(member)) ?? [];
    const asking = room.visits.filter(
      (visit) => canReturn(visit).length >= (visit.cluster.status.outage?.needed ?? Infinity),
    );
    if (asking.length === 0) return this.arrive(room.some(room.absent, 1));
    const visit = room.pick(asking);
    const { name } = visit;
    const asked = room.some(canReturn(visit), visit.cluster.status.outage?.needed ?? 0);
    this.count('asked to return', `${asked.join(', ')} by ${name}`);
    const people = room.absent.filter((person) => asked.some((member) => room.owners.get(member) === person));
    room.referee.check(
      people.length > 0,
      'status',
      `${name} asks for ${asked.join(', ')}, whose browsers are open`,
    );
    const known = this.#newestConfiguration();
    await this.openTabs(people);
    await judge.await(judge.table.canWrite(room.present) ? 'table' : null);
    const isExcused = judge.isWriting || this.#newestConfiguration() !== known;
    room.referee.check(
      isExcused,
      'status',
      `${name} asked for ${asked.join(', ')}, but their return did not restore writes`,
    );
  }

  /** The configuration of the newest log among the running nodes. */
  #newestConfiguration(): string {
    const [newest] = this.room.replicas
      .map(({ raft }) => raft)
      .sort((a, b) => b.log.lastTerm - a.log.lastTerm || b.log.lastIndex - a.log.lastIndex);
    return JSON.stringify(newest && configurationInForce(newest));
  }

  // ── Departures ────────────────────────────────────────────────────────────────────────────────

  /** The people leave at about the same moment. */
  async depart(people: readonly DayPerson[]): Promise<void> {
    const { room, judge } = this;
    const drawWay = (): Way => room.pick(judge.isWriting && room.chance(0.15) ? WAYS_FOR_GOOD : WAYS);
    const common = room.chance(0.5) ? drawWay() : null;
    const ways = people.map(() => common ?? drawWay());
    const staying = room.present.filter((person) => !people.includes(person));
    const handsOver = (way: Way): boolean =>
      way === 'leave' || (way === 'close' && judge.table.quorum === 'dynamic');
    const isHandedOver = judge.isWriting && ways.every(handsOver);
    const promise = judge.table.canWrite(staying) ? 'table' : isHandedOver ? 'handOver' : null;
    const leavesTogether = judge.isWriting && ways.every((way) => way === 'leave');
    if (leavesTogether && staying.length === 0 && people.length > 1) this.count('everybody leaves');
    // `leave` need not resolve if only one browser is present, because it cannot hand its vote to an absent one.
    const mustResolve = leavesTogether && people.length + staying.length > 1;
    if (judge.isWriting) judge.table.onDeparture(people.filter((_, at) => ways[at]?.endsWith('leave')));
    const spreadMs = room.pick([0, 100, 3 * room.roundTripMs]);
    const go = async (person: DayPerson, at: number): Promise<void> => {
      await room.sleep(room.draw([0, spreadMs]));
      await this.go(person, ways[at] ?? 'window', mustResolve);
    };
    await Promise.all(people.map(go));
    await judge.await(promise);
  }

  /** All but one person leave without a goodbye. The leader is among them, and may resume its term when they return. */
  async loseMajority(): Promise<void> {
    const { room } = this;
    const leader = room.visits.find(({ cluster }) => cluster.status.role === 'leader')?.person;
    const last = room.pick(room.present.filter((person) => person !== leader));
    const others = room.present.filter((person) => person !== last);
    this.judge.table.onDeparture([]);
    for (const person of others) await this.go(person, room.chance(0.8) ? 'lid' : 'killed');
    // Wait for the outage before writing, because an earlier write could still reach the leader when it wakes up.
    await room.until(() => room.visits.every(isStuck), 5 * room.timeoutMs);
    await this.judge.await(null);
  }

  async go(person: DayPerson, way: Way, mustResolve = false): Promise<void> {
    this.count(way, person.name);
    if (way === 'lid') person.browser.sleep();
    else await Promise.all(person.visits.map((visit) => this.endTab(visit, way, mustResolve)));
    if (!way.endsWith('leave')) return;
    for (const tab of person.closedTabs) this.judge.shown.forget(tab);
    for (const [member, owner] of this.room.owners) if (owner === person) this.#leavers.add(member);
  }

  async endTab(visit: Visit, way: Way, mustResolve = false): Promise<void> {
    const { room } = this;
    await room.sleep(way === 'killed' ? 0 : room.draw([0, room.pick([15, 100])]));
    if (way.endsWith('close') || way.endsWith('leave')) {
      const isCut = way.startsWith('cut');
      const limitMs = isCut ? room.draw([0, 50 + 4 * room.roundTripMs]) : this.judge.limitMs;
      const result = await room.settle(visit.cluster[way.endsWith('close') ? 'close' : 'leave'](), limitMs);
      room.referee.check(isCut || result !== null, 'settles', `${way} of ${visit.name} is overdue`);
      const hasFailed = mustResolve && result instanceof ClusterError;
      room.referee.check(!hasFailed, 'handOver', `${way} of ${visit.name} has failed`);
    }
    room.close(visit, way !== 'killed');
  }

  // ── Disturbances ──────────────────────────────────────────────────────────────────────────────

  /** Briefly interrupts one tab with a freeze, a reload or a worker crash. */
  async disturb(): Promise<void> {
    const { room, judge } = this;
    const kind = room.pick(['freeze', 'reload', 'worker crash'] as const);
    let visit = room.pick(room.visits);
    const { person, tab } = visit;
    this.count(kind, visit.name);
    if (kind === 'freeze') {
      const resume = tab.freeze();
      await room.sleep(room.pick([200, 2000, 20_000]));
      resume();
    } else if (kind === 'reload') {
      room.close(visit);
      person.closedTabs.pop();
      await room.sleep(room.draw([0, 1000]));
      visit = await room.open(person, tab);
    } else tab.worker?.crash();
    await judge.shown.check(visit);
    await judge.await(judge.isWriting ? 'table' : null);
  }

  /** A person closes one of several tabs. A deploy may have removed the worker's file before. */
  async closeOneTab(): Promise<void> {
    const { room, judge } = this;
    const person = room.present.find(({ visits }) => visits.length > 1);
    const couldWrite = judge.isWriting;
    if (person === undefined || !couldWrite) return;
    const isGone = room.chance(0.4);
    if (isGone) this.count('worker gone', person.name);
    for (const { tab } of person.visits) tab.isWorkerGone = isGone;
    const voter = person.visits.find(({ cluster }) => cluster.status.role !== 'learner');
    room.close(voter ?? room.pick(person.visits), room.chance(0.7));
    await judge.await(isGone ? null : 'table');
    if (!isGone) return;
    for (const { name, cluster } of judge.isWriting ? [] : person.visits) {
      const { outage, message } = cluster.status;
      room.referee.check(
        outage?.cause === 'needs-reload',
        'status',
        `${name} does not ask for a reload: ${message}`,
      );
    }
    const reload = async (visit: Visit): Promise<unknown> => {
      room.close(visit);
      person.closedTabs.pop();
      return room.open(person, visit.tab);
    };
    await Promise.all(person.visits.map(reload));
    await judge.await('status');
  }

  /** The leader's browser and another one get no connection for a while. The others reach both. */
  async blockPair(): Promise<void> {
    const { room, judge } = this;
    const leader = room.visits.find(({ cluster }) => cluster.status.role === 'leader')?.person;
    if (leader === undefined || room.present.length < 3) return;
    const other = room.pick(room.present.filter((person) => person !== leader));
    this.count('no connection', `${leader.name} ${other.name}`);
    leader.browser.blocked.add(other.browser);
    await room.sleep(10 * room.timeoutMs);
    leader.browser.blocked.clear();
    await judge.await('table');
  }
}
