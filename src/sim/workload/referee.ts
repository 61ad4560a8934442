import type { Entry } from '../../tab/index.ts';
import type { Replica } from '../../node/replica/replica.ts';
import { TraceHash } from '../../instruments/trace/events/hash.ts';
import { INVARIANTS } from '../common/invariant-names.ts';
import type { Violation } from '../invariants/invariants.ts';
import type { ScheduledFaultKind, TabTransition } from '../common/fault-kinds.ts';
import type { Mutant } from '../common/mutant.ts';
import type { RunResult } from '../invariants/result.ts';
import { Oracle } from './oracle.ts';
import type { Thread } from '../threads/thread.ts';
import type { VirtualTime } from '../threads/virtual-time.ts';
import { memberName } from '../common/member-name.ts';

export type Invariant = keyof typeof INVARIANTS;

/** The limits that change what a client may expect. */
type CheckedLimit =
  | 'commitInstructions'
  | 'guestTabs'
  | 'historyChanges'
  | 'pendingCalls'
  | 'pendingRequests'
  | 'receiptAgeMs'
  | 'receiptQuotaChars'
  | 'sentCallChars'
  | 'sessionTtlMs';

/** How long a fault may have effects after it ends: long enough for an election and a lease expiry. */
export const AFTERMATH_MS = 20_000;

/** Collects what happens in one run, and keeps the first violation. */
export class Referee {
  violation: Violation | null = null;
  readonly oracle = new Oracle();
  readonly hash = new TraceHash();
  readonly coverage = new Map<string, number>();
  /** Clients start new calls only while this is true. */
  isBusy = true;
  /** Checks that run once the cluster is idle at the end. */
  readonly finalChecks: (() => void)[] = [];
  /** The limits that the seed has lowered. */
  limits: Partial<Record<CheckedLimit, number>> = {};
  /** One callback per client, which triggers its next call. */
  readonly nextCalls = new Set<() => void>();
  /** Called when a page begins a transition. */
  onTransition: (transition: TabTransition, page: Thread) => void = () => undefined;
  /** The faults so far. `endsAt` may be in the future. */
  readonly #faults: { kind: ScheduledFaultKind; forMs: number; endsAt: number }[] = [];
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

  /** Checks that each entry's value, revisions and version match a state that the committed log produced. */
  checkEntries(who: string, entries: readonly Entry<string>[]): void {
    for (const entry of entries)
      if (!this.oracle.hasHad(entry)) this.check(false, 'numbers', `${who} sees ${JSON.stringify(entry)}`);
  }

  /** Declares that the node's disk is never restored or copied, so withdrawing its replica is a false alarm. */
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

  /** Builds the run's result. `own` supplies the fields that each workload computes itself. */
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

  /** Whether a fault of this kind, which lasted at least `minMs`, can have had an effect since this time. */
  hasStruck(kind: ScheduledFaultKind, sinceMs = 0, minMs = 0): boolean {
    return this.#faults.some(
      (fault) => fault.kind === kind && fault.forMs >= minMs && fault.endsAt + AFTERMATH_MS > sinceMs,
    );
  }

  onFault(forMs: number, kind?: ScheduledFaultKind): void {
    if (kind !== undefined) this.#faults.push({ kind, forMs, endsAt: this.time.now + forMs });
    this.#calmAt = Math.max(this.#calmAt, this.time.now + forMs + AFTERMATH_MS);
  }

  /** Treats a fault as ongoing until the node has restarted. After repeated stops, that can take up to 30 seconds. */
  setRestarting(user: string, isRestarting: boolean): void {
    if (isRestarting) {
      this.check(!this.isCalmSince(this.time.now), 'works', `the node of ${user} has stopped`);
      this.#restarting.add(user);
    } else if (this.#restarting.delete(user)) this.onFault(0);
  }

  /** Whether the run has been free of faults and their aftereffects since `timeMs`. */
  isCalmSince(timeMs: number): boolean {
    return timeMs >= this.#calmAt && this.#restarting.size === 0;
  }
}
