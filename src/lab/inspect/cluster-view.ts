import { LitElement } from 'lit';
import { property } from 'lit/decorators.js';
import { isCalm } from '../common/look/reduced-motion.ts';
import type { PageView } from '../model/view.ts';
import { clusterAt, type ShownCluster } from '../playback/cluster-at.ts';
import type { Moments } from '../playback/moments.ts';
import type { Playback } from '../playback/playback.ts';

/** How often a panel is redrawn while the past is playing. */
const REDRAW_MS = 100;

/** A panel that describes the same moment as the stage. */
export abstract class ClusterView extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ type: Boolean }) override hidden = false;

  #unsubscribe: (() => void) | undefined;
  #redraw: ReturnType<typeof setTimeout> | undefined;

  protected abstract renderCluster(cluster: ShownCluster): unknown;

  override render(): unknown {
    return this.view && this.renderCluster(clusterAt(this.view, this.moments, this.playback));
  }

  override connectedCallback(): void {
    super.connectedCallback();
    this.requestUpdate();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#stopFollowing();
  }

  override updated(): void {
    this.#stopFollowing();
    if (this.hidden || !this.isConnected) return;
    this.#unsubscribe = this.playback?.subscribe(() => this.requestUpdate());
    if (this.playback?.mode === 'playing' && !isCalm())
      this.#redraw = setTimeout(() => this.requestUpdate(), REDRAW_MS);
  }

  #stopFollowing(): void {
    this.#unsubscribe?.();
    clearTimeout(this.#redraw);
  }
}
