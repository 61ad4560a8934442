import { VERSION_KEY, type ClusterError, type Mirror } from '../../addon.ts';
import type { ActionContext } from '../context.ts';

/**
 * Determines when a view stops being stale: a quorum must have confirmed, after the view opened, that the mirror is up
 * to date.
 *
 * Confirmations are numbered in rounds. Round 0 is the initial confirmation of the mirror's own watch. Each later round
 * opens a probe, which is a temporary watch of one key. The round finishes when a quorum has confirmed the probe and
 * the mirror has reached the probe's revision. Only one probe runs at a time.
 */
export class MirrorConfirmation {
  #probe: Mirror | null = null;
  #finishedRound = 0;
  /** The round that the newest view needs. */
  #neededRound = 0;
  /**
   * True from the start of a round until the next microtask. Views that open in this interval can share the round,
   * because the page cannot have learned of a newer write yet.
   */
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

  /**
   * Requests confirmation for a newly opened view, and returns the number of the round that it must wait for. This is
   * normally a new round, because one that is already in flight may miss the latest writes.
   */
  request(): number {
    const nextRound = this.#finishedRound + (this.#probe === null ? 1 : 2);
    if (!this.#hasJustBegun) this.#neededRound = Math.max(this.#neededRound, nextRound);
    this.#probeIfNeeded();
    return this.#neededRound;
  }

  /** Ends the probe if it is confirmed and the mirror has caught up with it. Call this after each mirror message. */
  review(): void {
    const probe = this.#probe;
    if (probe?.standing === 'confirmed' && this.context.mirror.revision >= probe.revision)
      void probe.watch.return();
  }

  /**
   * Starts a probe if one is needed, and requests a mirror update if the mirror is behind the probe. Call this each
   * second, because a restarted node may have answered the previous request with an older revision.
   */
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
