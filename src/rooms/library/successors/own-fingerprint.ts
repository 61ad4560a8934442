import type { Fingerprint } from '../contract/fingerprint.ts';
import { nullIfGone } from '../../../tab/supervisor/operation-calls.ts';
import type { SurvivorDeps } from './surviving-run.ts';

const POLL_MS = 500;
const MAX_PAUSE_MS = 30_000;
/**
 * The polling interval as a multiple of the time that the last fingerprint took to compute, so that large rooms are
 * hashed less often. The interval is clamped between `POLL_MS` and `MAX_PAUSE_MS`.
 */
const PAUSE_FACTOR = 10;

/**
 * Maintains the fingerprint of this tab's replica: a summary of its data, used to decide which side of a fork should
 * join the other. It is refreshed only while another side is open.
 */
export class OwnFingerprint {
  /** The latest fingerprint, and the function that cancels the next refresh. Null while polling is off. */
  #watch: { last: Fingerprint | 'pending'; cancel?: () => void } | null = null;

  constructor(private readonly deps: SurvivorDeps) {}

  /**
   * The latest fingerprint, or `pending` until one is computed. Undefined if this side has no quorum, in which case it
   * is ranked without a fingerprint.
   */
  get current(): Fingerprint | 'pending' | undefined {
    if (this.deps.run.status?.hasQuorum !== true) return undefined;
    return this.#watch?.last ?? 'pending';
  }

  /** Computes a fresh fingerprint for an announcement. Returns null if the node has stopped. */
  async take(): Promise<Fingerprint | null> {
    return this.deps.run.node.fingerprint().catch(nullIfGone);
  }

  setWatching(isWatching: boolean): void {
    if (isWatching === (this.#watch !== null)) return;
    this.#watch?.cancel?.();
    this.#watch = isWatching ? { last: 'pending' } : null;
    if (isWatching) void this.refresh();
  }

  /** Updates `current` now, and schedules the next update. */
  async refresh(): Promise<void> {
    const { clock, run, onChange } = this.deps;
    const watch = this.#watch;
    if (watch === null) return;
    const startedAt = clock.now();
    const fingerprint = await run.node.fingerprint().catch(nullIfGone);
    if (fingerprint === null || watch !== this.#watch) return;
    const hasChanged = JSON.stringify(fingerprint) !== JSON.stringify(watch.last);
    watch.last = fingerprint;
    const pauseMs = Math.min(Math.max(POLL_MS, PAUSE_FACTOR * (clock.now() - startedAt)), MAX_PAUSE_MS);
    watch.cancel?.();
    watch.cancel = clock.after(pauseMs, () => void this.refresh());
    if (hasChanged) onChange();
  }
}
