import { VERSION_KEY, type ClusterError, type Mirror } from '../../addon.ts';
import type { ActionContext } from '../common/context.ts';

/**
 * Tells whether a majority has confirmed the mirror since a view opened. Round 0 is the mirror's own confirmation. Each
 * later round is a probe: a short watch of one key, whose confirmed revision the mirror has to reach. One probe runs at a time.
 */
export class MirrorConfirmation {
  #probe: Mirror | null = null;
  #finishedRound = 0;
  /** The round that the newest view needs. */
  #neededRound = 0;
  /** True until the microtask after a round starts. Until then, the page cannot have learned of a later write. */
  #hasJustBegun = false;

  constructor(
    private readonly context: ActionContext,
    private readonly onConfirmed: () => void,
  ) {
    this.#noteBeginning();
  }

  isConfirmed(round: number): boolean {
    return round <= this.#finishedRound && this.context.mirror.standing === 'confirmed';
  }

  /** Returns the round that confirms a view which opens now. A round in flight may have missed the last writes. */
  request(): number {
    const nextRound = this.#finishedRound + (this.#probe === null ? 1 : 2);
    if (!this.#hasJustBegun) this.#neededRound = Math.max(this.#neededRound, nextRound);
    this.#probeIfNeeded();
    return this.#neededRound;
  }

  /** Call this after each message of the mirror. */
  review(): void {
    const probe = this.#probe;
    if (probe?.standing === 'confirmed' && this.context.mirror.revision >= probe.revision)
      void probe.watch.return();
  }

  /** Call this each second. A node that has restarted may have responded with an older revision. */
  retry(): void {
    const { mirror } = this.context;
    this.#probeIfNeeded();
    if (this.#probe?.standing === 'confirmed' && mirror.revision < this.#probe.revision) mirror.watch.ask();
    else this.review();
  }

  #probeIfNeeded(): void {
    if (this.#probe !== null || this.#neededRound === this.#finishedRound) return;
    this.#noteBeginning();
    this.#probe = this.context.seam.mirror(
      { key: VERSION_KEY, standing: 'unconfirmed' },
      {
        onMessage: (): undefined => {
          this.retry();
        },
        onEnd: (error) => this.#onProbeEnd(error),
      },
    );
  }

  #noteBeginning(): void {
    this.#hasJustBegun = true;
    void Promise.resolve().then(() => (this.#hasJustBegun = false));
  }

  #onProbeEnd(error: ClusterError | null): void {
    if (this.context.seam.failure() !== null) return;
    this.#probe = null;
    // A probe fails if a guest has reached its watch limit. `retry` starts another probe later.
    if (error !== null) return;
    this.#finishedRound += 1;
    this.#probeIfNeeded();
    this.onConfirmed();
  }
}
