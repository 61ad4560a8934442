import type { RunResult, SeedOptions } from '../../../../src/sim/invariants/result.ts';
import { checkIdleTabs } from '../../workload/idle-tabs.ts';
import type { DurationRange } from '../../../../src/sim/threads/virtual-time.ts';
import { IdleCalls } from './calls.ts';
import { FAULTS, type IdleFault } from './faults.ts';
import { Holders } from './holders.ts';
import { MAX_ROUND_TRIP_MS, IdleJudge } from './judge.ts';
import { nodesOf, REMOVE_LEARNER_MS, IdleRoom, type IdleVisit } from './room.ts';
import { NodeTap } from './wiretap.ts';

const LIMIT_MS = 3_600_000;
/** The durations that the manual specifies. */
const ROUND_MS = 2500;
const GRACE_MS = 600;
/** The time limit for becoming quiescent. A room stays active for a minute after a silent member has returned. */
const SETTLE_MS = 100_000;
/** The usual time to become quiescent: the executor's work after an action, five quiet seconds, and two ping rounds. */
const ASLEEP_MS = 15_000;
/**
 * How long a fault can have delayed effects, such as a crashed tab's connection failing or a returning browser getting
 * its vote.
 */
const AFTERMATH_MS = 33_000;
/** A guest's move takes up to five seconds, and its former member deletes the connection's marker 15 seconds later. */
const GUEST_MOVE_MS = 20_000;

const KINDS = Object.keys(FAULTS) as IdleFault[];
/** The faults that no connection reports immediately. Half of the episodes start with one of these. */
const SILENT_KINDS: readonly IdleFault[] = ['crash', 'tab-hang', 'sleep', 'cut-off', 'cut-off-with-leader'];
const MOMENTS = ['preparation', 'first round', 'ping', 'mid-round', 'pong', 'grace', 'waking'] as const;
type Moment = (typeof MOMENTS)[number];

export const MUST_HAPPEN_WHEN_IDLE = [
  ...KINDS,
  ...MOMENTS.map((moment) => `aimed at ${moment}`),
  'rested',
  'lease ended',
  'outage reported',
  'leader replaced',
  'learner removed',
  'voter absent',
];

/**
 * Runs one seed of a room that is mostly idle. In each episode it becomes quiescent, a fault strikes at a chosen
 * moment, and it becomes quiescent again.
 *
 * Responsive tabs must keep their locks, unresponsive tabs must lose them in time, and no call may wait for the next
 * ping. A lone tab sends no pings, so a room of one browser opens several.
 */
export async function runIdle(options: SeedOptions): Promise<RunResult> {
  const { seed, mutant } = options;
  const room = new IdleRoom(options);
  const run = new IdleRun(room);
  const detach = run.wiretap.attach();
  await room.referee.play(() => run.play(seed), mutant, LIMIT_MS);
  detach();
  const committed = room.referee.oracle.latest.revision;
  return room.referee.resultOf({ seed, elections: room.term - 1, committed, faults: run.counts });
}

class IdleRun {
  readonly counts = new Map<string, number>();
  readonly wiretap: NodeTap;
  readonly judge: IdleJudge;
  readonly #holders: Holders;
  readonly #calls: IdleCalls;

  constructor(readonly room: IdleRoom) {
    this.#holders = new Holders(room);
    this.wiretap = new NodeTap(room);
    this.judge = new IdleJudge(room, this.#holders);
    this.#calls = new IdleCalls(room, this.judge);
    const holdersInTen = room.pick([0, 5, 10, 10]);
    room.onVisit = (visit) => {
      visit.cluster.addEventListener('change', () => this.judge.onStatus(visit));
      this.#calls.add(visit);
      if (room.draw([1, 10]) <= holdersInTen) this.#holders.add(visit);
    };
  }

  async play(seed: number): Promise<void> {
    const { room } = this;
    await room.form(seed % 5 === 0);
    void this.judge.keepWatching();
    await this.#quiesce();
    // Few drawn shapes can spare a browser, so twice as many of their seeds try it.
    if (seed % 3 === 0 || (seed % 3 === 2 && room.shape !== null)) await this.#depart();
    if (seed % 3 === 1 && room.suitsRelapse) await this.#relapse();
    // Run only one episode in large rooms and rooms that never become quiescent, which are slow to simulate.
    const episodes = room.visits.length > 4 || this.#slowestMs > MAX_ROUND_TRIP_MS ? 1 : 2;
    for (let count = 0; count < episodes; count += 1) {
      await this.#aimAt(room.pick(MOMENTS));
      await this.#strike();
      await this.#quiesce();
    }
    await this.#calls.makeFirst(room.pick(room.visits));
    this.#holders.releaseLocks();
    await checkIdleTabs(room.referee, room.network, room.visits);
  }

  /** The round trip between the leader and its slowest member, excluding jitter. */
  get #slowestMs(): number {
    const browsers = new Set(this.room.visits.map(({ tab }) => tab.browser));
    return browsers.size === 1 ? 0 : 2 * Math.max(...[...browsers].map(({ extraDelayMs }) => extraDelayMs));
  }

  /** The room must become quiescent, and then only run its ping rounds. A room with slow links must stay awake. */
  async #quiesce(): Promise<void> {
    const { room, wiretap } = this;
    const { referee } = room;
    if (this.#slowestMs > MAX_ROUND_TRIP_MS) {
      await room.sleep(AFTERMATH_MS);
      // Tolerate an attempt to quiesce at up to twice the limit. A link's first pings may pass through the server,
      // which can halve their measured round trip.
      const mayTry = this.#slowestMs <= 2 * MAX_ROUND_TRIP_MS || wiretap.roundAt < room.now - ROUND_MS * 4;
      referee.check(mayTry, 'rests', `a room tries to quiesce at a round trip of ${this.#slowestMs} ms`);
      this.judge.onCalm();
      return;
    }
    const isQuiet = (): boolean =>
      room.isQuiescent &&
      room.now - wiretap.lastWork.at > ROUND_MS + GRACE_MS &&
      room.now - wiretap.dialledAt > GUEST_MOVE_MS;
    await room.sleep(AFTERMATH_MS);
    referee.check(await room.until(isQuiet, SETTLE_MS), 'rests', `last activity: ${wiretap.lastWork.what}`);
    this.judge.onCalm();
    const { rounds, lastWork } = wiretap;
    const forMs = room.draw(
      room.pick<DurationRange>([
        [0, 5000],
        [10_000, 40_000],
      ]),
    );
    await room.sleep(forMs);
    const others = room.visits.flatMap(({ tab }) => nodesOf(tab)).length - 1;
    const sent = wiretap.rounds - rounds;
    if (wiretap.dialledAt > lastWork.at) return;
    referee.note('rested');
    referee.check(wiretap.lastWork === lastWork, 'idle', wiretap.lastWork.what);
    referee.check(sent <= 2 * others * (forMs / ROUND_MS + 1), 'idle', `${sent} messages in ${forMs} ms`);
  }

  /**
   * A tab leaves permanently, and the room becomes quiescent without it. A voter stays a member, and a learner is
   * removed.
   */
  async #depart(): Promise<void> {
    const { room, judge } = this;
    const { referee, hasKeepers, visits } = room;
    const last = visits.at(-1);
    const isAlone = visits.filter(({ tab }) => tab.browser === last?.tab.browser).length === 1;
    if (last === undefined || !isAlone || visits.length < 3 || hasKeepers) return;
    const { name } = last.cluster.status;
    this.#inject(room.pick(['close', 'crash']), last, 0);
    await room.sleep(REMOVE_LEARNER_MS + ROUND_MS + GRACE_MS + judge.electionMs);
    const kind = room.leader?.cluster.status.members.find((member) => member.name === name)?.kind;
    referee.note(kind === 'voter' ? 'voter absent' : 'learner removed');
    referee.check(kind !== 'learner', 'absent', `${name} is still a member`);
    await this.#quiesce();
  }

  /** A voter hangs twice. The second time is at the start of a round, if the room becomes quiescent in between. */
  async #relapse(): Promise<void> {
    const { room } = this;
    for (const forMs of [7000, 12_000]) {
      await this.wiretap.next('later round', ASLEEP_MS);
      const voter = room.visits.find(({ cluster }) => cluster.status.role === 'follower');
      if (voter === undefined) break;
      const end = this.#inject('tab-hang', voter, forMs);
      await room.sleep(forMs);
      end();
    }
    await this.#quiesce();
  }

  async #aimAt(moment: Moment): Promise<void> {
    const { room, wiretap } = this;
    const { roundTripMs } = room;
    const isInRound = moment === 'ping' || moment === 'mid-round' || moment === 'pong' || moment === 'grace';
    if (moment === 'waking') void this.#calls.makeInFault(room.pick(room.visits));
    else if (!isInRound) await this.#calls.makeFirst(room.pick(room.visits));
    const stage = isInRound ? 'later round' : moment;
    if (stage !== 'waking' && this.#slowestMs <= MAX_ROUND_TRIP_MS)
      room.referee.check(
        await wiretap.next(stage, ASLEEP_MS),
        'rests',
        `timed out waiting for the stage "${stage}"`,
      );
    const delays: Partial<Record<Moment, DurationRange>> = {
      ping: [0, 0],
      'mid-round': [0, ROUND_MS],
      pong: [ROUND_MS - 10, ROUND_MS + roundTripMs + 10],
      grace: [ROUND_MS, ROUND_MS + GRACE_MS],
    };
    await room.sleep(room.draw(delays[moment] ?? [0, room.pick([1, 3]) * roundTripMs]));
    // Make a call while the leader's ping is in flight.
    if (moment === 'ping') void this.#calls.makeInFault(room.pick(room.visits));
    room.referee.note(`aimed at ${moment}`);
  }

  /** Injects one fault, or two in a row, while some tabs make calls. */
  async #strike(): Promise<void> {
    const { room } = this;
    const forMs = room.draw(
      room.pick<DurationRange>([
        [100, 4000],
        [4000, 12_000],
        [15_000, 18_000],
        [15_000, 18_000],
      ]),
    );
    const kind = room.pick(room.pick([KINDS, SILENT_KINDS]));
    const victim = this.#pickVictim();
    const isOfLeader = victim === room.leader;
    const ends = [this.#inject(kind, victim, forMs)];
    const soon = (): number => room.draw([0, room.pick([10, 500, ROUND_MS + GRACE_MS])]);
    for (let left = room.pick([0, 0, 1, 2]); left > 0; left -= 1)
      room.network.time.after(Math.min(soon(), forMs), () => {
        if (room.visits.length === 0) return;
        const caller = room.pick(room.visits);
        caller.tab.page.run(() => void this.#calls.makeInFault(caller));
      });
    const ended = room.sleep(forMs);
    if (room.draw([1, 4]) === 1 && room.visits.length > 1) {
      await room.sleep(Math.min(soon(), forMs));
      const second = room.pick(KINDS);
      if (kind === 'stall' || second === 'stall') this.judge.onUnmeasuredSilence();
      ends.push(this.#inject(second, this.#pickVictim(), forMs));
    } else if (isOfLeader && (kind === 'close' || kind === 'crash')) await this.#checkSuccession(kind);
    await ended;
    room.referee.note('healed');
    await Promise.all(ends.map((end) => end()));
  }

  #pickVictim(): IdleVisit {
    const { room } = this;
    const any = room.pick(room.visits);
    return room.pick([any, room.leader ?? any]);
  }

  #inject(kind: IdleFault, victim: IdleVisit, forMs: number): () => unknown {
    const { room, judge } = this;
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    room.referee.note('fault', `${kind} of ${victim.name} for ${forMs} ms`);
    judge.onFault();
    if (victim.tab.browser === room.leader?.tab.browser && kind !== 'newcomer') judge.leaderFaults += 1;
    return FAULTS[kind](victim, this, forMs);
  }

  /**
   * Checks how quickly a departed leader is replaced: immediately after a goodbye, and after one election timeout
   * following a crash. It makes no calls, because they could speed up the election.
   */
  async #checkSuccession(kind: 'close' | 'crash'): Promise<void> {
    const { room, judge } = this;
    const { now: goneAt, term } = room;
    const keepsMajority = (): boolean => room.visits.every((visit) => judge.fateOf(visit).lackedMs === 0);
    await room.until(() => (room.term > term && room.leader !== undefined) || !keepsMajority(), 20_000, 10);
    if (!keepsMajority()) return;
    const tookMs = room.now - goneAt;
    const waits = judge.elections - Number(kind === 'close');
    const limitMs = 500 + waits * judge.electionMs + 4 * judge.roundTripMs;
    room.referee.note('leader replaced');
    room.referee.check(
      tookMs <= limitMs,
      'replaced',
      `replacing the leader takes ${tookMs} ms after a ${kind}`,
    );
  }
}
