import { EXECUTOR_KEY, unchangedIn } from '../../cluster/addon.ts';
import { isExecutor, type MemberContext } from '../common/context.ts';
import { BLOCKS_KEY, blocksIn, writeOf, type BlockRecord, type CallPhase } from '../common/stored-state.ts';

/** While an action waits, the page shows its worker this often that it is responsive. */
const RENEW_MS = 500;
const MAX_RECORDS = 4;

/**
 * Identifies the call that blocks its executor, so that all other calls can be retried (docs/decisions/0088). The page
 * tells its worker which call it is about to run. If the page then falls silent, the worker commits a record of that call.
 */
export class CallWatchdog {
  /** Null between calls. */
  #runId: string | null = null;
  /** What the worker was last told. */
  #phase: CallPhase | 'idle' = 'idle';
  #cancelTimer: (() => void) | null = null;

  constructor(private readonly context: MemberContext) {}

  /** Whether the call has blocked another executor. A dialog can open while a call waits, so that must happen twice. */
  hasBlocked(runId: string): boolean {
    const page = this.context.seam.page();
    const records = this.#records.filter((record) => record.runId === runId && record.page !== page);
    return records.length > 1 || records[0]?.phase === 'running';
  }

  beginCall(runId: string): void {
    this.#runId = runId;
    this.report('running');
  }

  /** Another call usually follows at once, so this saves a message. Otherwise, `report` or `disarm` must follow in this task. */
  endCall(): void {
    this.#runId = null;
  }

  /** Call this when the batch starts or stops waiting for the worker. */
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
    // A timer can fire during a call only if the action has yielded, for example to await `fetch`.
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
