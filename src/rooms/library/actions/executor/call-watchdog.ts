import { EXECUTOR_KEY, unchangedIn } from '../../addon.ts';
import { isExecutor, type MemberContext } from '../context.ts';
import { BLOCKS_KEY, blocksIn, writeOf, type BlockRecord, type CallPhase } from '../stored-state.ts';

/** The interval of the page's heartbeats to its worker while an action is waiting. */
const RENEW_MS = 500;
const MAX_RECORDS = 4;
/**
 * The number of calls per action that a batch reports to the worker. Reporting every call would be slow, because a
 * message to the worker costs about as much as running a small action.
 */
const WATCHED_CALLS = 4;
/**
 * For this long after a takeover, the executor reports every call to its worker, because an unreported call may have
 * blocked the previous executor.
 */
const WATCH_ALL_MS = 30_000;

/**
 * Identifies the call that blocks its executor, so that all other calls can be retried (docs/decisions/actions.md). The page
 * tells its worker which call it is about to run. If the page then falls silent, the worker commits a record of that call.
 */
export class CallWatchdog {
  /** The number of calls in this batch, by action. */
  readonly #counts = new Map<string, number>();
  /** Every call is reported to the worker until this time. Null until this tab knows of an executor. */
  #watchesAllUntil: number | null = null;
  /** The id of the call in progress. Null between calls, and during a call that is not reported to the worker. */
  #runId: string | null = null;
  /** The phase last reported to the worker, or `idle` if the watchdog is disarmed. */
  #phase: CallPhase | 'idle' = 'idle';
  #cancelTimer: (() => void) | null = null;

  constructor(private readonly context: MemberContext) {}

  /**
   * Returns true if the call has blocked another executor. One record is enough if the action's code was running. If it
   * was awaiting something, two are required, because other code, such as a dialog, may have blocked the page.
   */
  hasBlocked(runId: string): boolean {
    const page = this.context.seam.page();
    const records = this.#records.filter((record) => record.runId === runId && record.page !== page);
    return records.length > 1 || records[0]?.phase === 'running';
  }

  onNewExecutor(): void {
    const isTakeover = this.#watchesAllUntil !== null;
    this.#watchesAllUntil = isTakeover ? this.context.seam.clock.now() + WATCH_ALL_MS : 0;
  }

  beginCall(runId: string, action: string): void {
    const count = (this.#counts.get(action) ?? 0) + 1;
    this.#counts.set(action, count);
    const isWatched = count <= WATCHED_CALLS || this.context.seam.clock.now() < (this.#watchesAllUntil ?? 0);
    this.#runId = isWatched ? runId : null;
    this.report('running');
  }

  /**
   * Marks the call as finished without notifying the worker, because another call usually follows immediately. If none
   * does, call `report` or `disarm` in the same task.
   */
  endCall(): void {
    this.#runId = null;
  }

  endBatch(): void {
    this.#counts.clear();
    this.disarm();
  }

  /**
   * Gives the worker a record of the current call and its phase, to commit if the page blocks. Call this whenever the
   * batch starts or stops waiting for a read.
   */
  report(phase: CallPhase): void {
    const { seam, mirror } = this.context;
    const runId = this.#runId;
    const page = seam.page();
    if (runId === null || page === null || !isExecutor(this.context)) {
      this.disarm();
      return;
    }
    const others = this.#records.filter((record) => record.runId !== runId || record.page !== page);
    const records = [...others, { runId, page, phase }].slice(-MAX_RECORDS);
    seam.commitIfBlocked([unchangedIn(mirror.items, EXECUTOR_KEY), writeOf(BLOCKS_KEY, records)]);

    if (phase === 'running' && this.#phase === 'running') return;
    this.#phase = phase;
    this.#cancelTimer?.();
    // If this timer fires during the call, the action must have yielded (for example to await `fetch`), so report it as
    // `waiting`.
    this.#cancelTimer = seam.clock.after(phase === 'running' ? 0 : RENEW_MS, () => this.report('waiting'));
  }

  disarm(): void {
    if (this.#phase === 'idle') return;
    this.#phase = 'idle';
    this.#cancelTimer?.();
    this.context.seam.commitIfBlocked(null);
  }

  get #records(): readonly BlockRecord[] {
    return blocksIn(this.context.mirror.items.get(BLOCKS_KEY));
  }
}
