import { VERSION_KEY, type Mirror } from '../../cluster/addon.ts';
import type { ActionContext } from '../common/context.ts';

/**
 * Tells whether a majority has confirmed the mirror. The mirror's own confirmation may be hours older than a view. So a
 * later view gets a probe: a short watch of one key, whose confirmed revision the mirror has to reach.
 */
export class MirrorConfirmation {
  #probe: Mirror | null = null;

  constructor(
    private readonly context: ActionContext,
    private readonly onConfirmed: () => void,
  ) {}

  get isConfirmed(): boolean {
    return this.#probe === null && this.context.mirror.standing === 'confirmed';
  }

  /** A view has opened. It shares a confirmation that is under way. */
  renew(): void {
    if (!this.isConfirmed) return;
    this.#probe = this.context.seam.mirror(
      { key: VERSION_KEY, standing: 'unconfirmed' },
      {
        onMessage: (): undefined => {
          this.retry();
        },
        onEnd: () => this.#onProbeEnd(),
      },
    );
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
    if (this.#probe?.standing === 'confirmed' && mirror.revision < this.#probe.revision) mirror.watch.ask();
    else this.review();
  }

  /** A guest at its limit of watches gets no probe. The mirror's own confirmation then counts. */
  #onProbeEnd(): void {
    if (this.context.seam.failure() !== null) return;
    this.#probe = null;
    this.onConfirmed();
  }
}
