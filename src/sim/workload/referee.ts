import type { Entry } from '../../cluster/index.ts';
import type { Replica } from '../../node/replica/replica.ts';
import { TraceHash } from '../../trace/events/hash.ts';
import { COMES_BACK } from '../invariants/idle-levels.ts';
import type { Violation } from '../invariants/invariants.ts';
import type { ScheduledFaultKind, TabTransition } from '../common/fault-kinds.ts';
import type { Mutant } from '../common/mutant.ts';
import type { RunResult } from '../invariants/result.ts';
import type { DrawnLimits } from './drawn-limits.ts';
import { Oracle } from './oracle.ts';
import type { Thread } from '../platform/device/thread.ts';
import type { VirtualTime } from '../platform/device/virtual-time.ts';
import { memberName } from '../common/member-name.ts';

/** The guarantees of docs/guarantees.md, docs/actions.md, docs/library-reference.md and docs/troubleshooting.md. */
export const INVARIANTS = {
  oneHolder: 'a lock has one holder',
  once: 'a callback runs at most once',
  tokens: 'each holder has a higher token',
  waits: 'a lock request waits',
  freed: 'no lock is left held by nobody',
  order: 'calls take effect in call order',
  outcome: 'the outcome of a write is true',
  numbers: 'an entry has the numbers that the log gives it',
  watch: 'a watch gets every change once, in order',
  mirror: 'a mirror ends equal to the state',
  ephemeral: 'an ephemeral key lives as long as its tab',
  sum: 'each snapshot shows whole transactions',
  ownWrites: 'a view shows the writes of its tab',
  stale: 'a view is stale until a majority has confirmed it',
  presence: 'each open tab is present once',
  linearizable: 'actions and transactions are linearizable',
  atMostOnce: 'an action takes effect at most once',
  receipts: 'each executor knows which receipts were deleted',
  oneExecutor: 'only the executor commits actions',
  newest: 'the highest version executes',
  firesOnce: 'only a timer that is set fires',
  notEarly: 'a timer never fires early',
  fires: 'a timer that is due fires',
  deadline: 'a timer goes before the calls that come after it',
  timerError: 'each open tab learns once of a timer that fails',
  blocks: 'a timer that blocks its executors fails, and no other does',
  predicted: 'a view shows each action once, and keeps it',
  monotonic: 'the time never runs backwards',
  agrees: 'the tabs agree on the time',
  trueTime: 'the time passes as it does outside',
  channel: 'each tab hears each other one',
  starves: 'an update does not starve',
  oneRun: 'a member runs in one worker at a time',
  majority: 'a committed entry is stored by a majority',
  oneLeader: 'a term has one leader',
  votes: 'a fixed quorum keeps its voters',
  copies: 'a browser keeps no copy of a removed member',
  table: 'the browsers that the manual names can write',
  placement: 'the votes are where the manual says',
  status: 'the status is true',
  shown: 'what a tab has shown never goes back',
  lastCopy: 'no call gives up the last copy of a write',
  handOver: 'an awaited departure hands over',
  fork: 'both sides of a fork are told',
  announced: 'an announcement ends with its tab',
  advised: 'following the advice leads to one room',
  noThirdRoom: 'no advice founds a room while another side answers',
  keepsWrites: 'no advice drops a write unasked',
  recoverable: 'each write that a browser had stays in a room or in a rollback',
  needlessDrop: 'a tab is advised to drop writes only if another side has writes too',
  freshAdvice: 'advice that has not helped is not given again',
  silent: 'copies never differ in silence',
  unmixed: 'no copy mixes two histories',
  catchesUp: 'a copy without writes of its own catches up',
  falseAlarm: 'only a restored or copied disk raises an alarm',
  guestReads: 'the reads of a guest are linearizable',
  guestCache: 'the cache of a guest belongs to one invitation, and ends with it',
  guestOnce: 'the actions of a guest take effect once, in order',
  guestId: 'a guest keeps its id, and nobody else has it',
  readRights: 'no hidden key reaches a guest',
  ownKeys: 'a guest reads its own keys, and those of no other guest',
  actionRights: 'no forbidden action takes effect',
  channelRights: 'a guest uses only its channels',
  presenceRights: 'a guest uses only its presences',
  secrets: 'no secret reaches a guest',
  revoked: 'a revocation is final',
  removed: 'a removed guest stays out',
  expired: 'an invitation ends when it expires',
  served: 'an invited guest is served',
  listed: 'the list of invitations and guests is true',
  swept: 'a revoked invitation leaves no keys',
  oneLink: 'a name has one link',
  successor: 'a live successor gets the guests',
  problems: 'hosts and guests are told the problems of their room',
  trusted: 'no lease ends while its page trusts it',
  answerKeeps: 'a tab that answers keeps its locks',
  silentLoses: 'a silent tab loses its locks in time',
  fresh: 'a read sees each earlier write',
  replaced: 'a leader that ends is replaced in time',
  noTimer: 'no call or view waits for a timer',
  absent: 'an absent learner is removed in time',
  rests: 'a room rests if it may',
  idle: 'a resting room has only its rounds',
  prompt: 'a call is prompt',
  explained: 'a wait has a reason',
  settles: 'every call settles',
  errors: 'errors are documented',
  caused: 'an error has its cause',
  uncaught: 'no error is unhandled',
  works: 'calls succeed without faults',
  comesBack: COMES_BACK,
} as const;

export type Invariant = keyof typeof INVARIANTS;

/** An election and the expiry of a lease fit into this time. */
export const AFTERMATH_MS = 20_000;

/** Collects what happens in one run, and keeps the first violation. */
export class Referee {
  violation: Violation | null = null;
  readonly oracle = new Oracle();
  readonly hash = new TraceHash();
  readonly coverage = new Map<string, number>();
  /** False: clients start nothing new. */
  isBusy = true;
  /** Checks that run once the cluster is idle at the end. */
  readonly finalChecks: (() => void)[] = [];
  /** The limits that the seed has lowered. */
  limits: DrawnLimits = {};
  /** Each makes the next call of one client. */
  readonly nextCalls = new Set<() => void>();
  /** Called when a page begins a transition. */
  onTransition: (transition: TabTransition, page: Thread) => void = () => undefined;
  /** When the last fault of each kind has ended, or will end. */
  readonly #faultEnds = new Map<ScheduledFaultKind, number>();
  #calmAt = 0;
  readonly #restarting = new Set<string>();

  constructor(
    readonly time: VirtualTime,
    private readonly narrate?: (line: string) => void,
  ) {}

  note(event: string, detail = ''): void {
    this.coverage.set(event, (this.coverage.get(event) ?? 0) + 1);
    this.hash.number(this.time.now);
    this.hash.add(event.length + detail.length);
    this.narrate?.(`${String(this.time.now).padStart(6)} ${event} ${detail}`);
  }

  check(holds: boolean, invariant: Invariant, detail: string): void {
    if (!holds) this.violation ??= { invariant: INVARIANTS[invariant], detail };
  }

  /** Each entry must be one that the log has had. */
  checkEntries(who: string, entries: readonly Entry<string>[]): void {
    for (const entry of entries)
      if (!this.oracle.hasHad(entry)) this.check(false, 'numbers', `${who} sees ${JSON.stringify(entry)}`);
  }

  /** The node's disk is never restored or copied. */
  trustDisk({ driver, raft }: Replica): void {
    driver.withdraw = () => this.check(false, 'falseAlarm', `${memberName(raft)} gives its copy up`);
  }

  /** Plays a run with the mutant's bug. An error that no code handles is a violation. */
  async watch(play: () => Promise<void>, mutant: Mutant | null): Promise<void> {
    const onUncaught = (error: unknown): void => this.check(false, 'uncaught', String(error));
    const undo = mutant?.patchTabs?.();
    process.on('unhandledRejection', onUncaught);
    await play().catch(onUncaught);
    process.off('unhandledRejection', onUncaught);
    undo?.();
  }

  /** Like `watch`, for a script that waits in virtual time. It moves the time until the script ends. */
  play(script: () => Promise<void>, mutant: Mutant | null, limitMs: number): Promise<void> {
    const { time } = this;
    let isOver = false;
    return this.watch(async () => {
      script().then(
        () => (isOver = true),
        (error: unknown) => time.fail(error),
      );
      const hasEnded = await time.advance(limitMs, () => isOver || this.violation !== null);
      this.check(hasEnded, 'settles', 'the run does not end');
    }, mutant);
  }

  /** The result of the run. `own` has the counts that each kind of run takes from its own parts. */
  resultOf(own: Pick<RunResult, 'seed' | 'elections' | 'committed' | 'faults'>): RunResult {
    const { violation, coverage, time, hash } = this;
    return {
      seed: own.seed,
      violation,
      hash: hash.digest(),
      steps: time.scheduler.steps,
      virtualMs: time.now,
      operations: coverage.get('call') ?? 0,
      acknowledged: coverage.get('answer') ?? 0,
      elections: own.elections,
      committed: own.committed,
      isLost: false,
      faults: own.faults,
      coverage,
    };
  }

  /** All clients call now, without waiting for their turn. */
  callEverywhere(): void {
    if (this.isBusy) for (const call of [...this.nextCalls]) call();
  }

  /** Whether a fault of this kind can have had an effect since this time. */
  hasStruck(kind: ScheduledFaultKind, sinceMs = 0): boolean {
    return (this.#faultEnds.get(kind) ?? -Infinity) + AFTERMATH_MS > sinceMs;
  }

  onFault(forMs: number, kind?: ScheduledFaultKind): void {
    if (kind !== undefined)
      this.#faultEnds.set(kind, Math.max(this.#faultEnds.get(kind) ?? 0, this.time.now + forMs));
    this.#calmAt = Math.max(this.#calmAt, this.time.now + forMs + AFTERMATH_MS);
  }

  /** A node that stops often waits up to 30 seconds before its restart. The fault lasts that long. */
  setRestarting(user: string, isRestarting: boolean): void {
    if (isRestarting) {
      this.check(!this.isCalmSince(this.time.now), 'works', `the node of ${user} has stopped`);
      this.#restarting.add(user);
    } else if (this.#restarting.delete(user)) this.onFault(0);
  }

  /** No fault can have had an effect since this time. */
  isCalmSince(timeMs: number): boolean {
    return timeMs >= this.#calmAt && this.#restarting.size === 0;
  }
}
