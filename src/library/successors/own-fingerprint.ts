import type { Fingerprint } from '../contract/fingerprint.ts';
import { nullIfGone } from '../../tab/supervisor/operation-calls.ts';
import type { SurvivorDeps } from './surviving-run.ts';

const POLL_MS = 500;
const MAX_PAUSE_MS = 30_000;
/**
 * The pause is at least this many times as long as the last fingerprint took, so that a large room hashes less often.
 */
const PAUSE_FACTOR = 10;

/**
 * The fingerprint by which this tab's side of a fork is ranked. It is kept up to date only while another side is open.
 */
export class OwnFingerprint {
  /** Null: no other side is open. */
  #watch: { last: Fingerprint | 'pending'; cancel?: () => void } | null = null;

  constructor(private readonly deps: SurvivorDeps) {}

  /** Undefined: this side is ranked without a fingerprint. */
  get current(): Fingerprint | 'pending' | undefined {
    if (this.deps.run.status?.hasQuorum !== true || this.#hasOlderTab) return undefined;
    return this.#watch?.last ?? 'pending';
  }

  /** A fresh fingerprint for an announcement. Null: the node has ended. */
  async take(): Promise<Fingerprint | undefined | null> {
    return this.#hasOlderTab ? undefined : this.deps.run.node.fingerprint().catch(nullIfGone);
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

  /**
   * Whether a connected member runs 0.6.0 or older, and so ranks sides by generation alone. The fingerprint is then
   * withheld, or each side could be told to join the other.
   */
  get #hasOlderTab(): boolean {
    const { mesh, run } = this.deps;
    const isMember = (memberId: string | null): boolean =>
      run.status?.members.some(({ id }) => id === memberId) === true;
    return mesh
      .peers()
      .some(
        ({ page, memberId, state }) =>
          state === 'connected' && isMember(memberId) && !mesh.reads(page, 'fingerprint'),
      );
  }
}
