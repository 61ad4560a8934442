import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/controls.ts';
import type { Moments } from '../common/playback/moments.ts';
import type { Playback } from '../common/playback/playback.ts';
import './ring/ring.ts';
import { TabMemory } from '../common/tab-memory.ts';
import { isHeldByLesson, isOfLesson } from '../learn/lessons/rule-prefix.ts';
import type { PageView, Said } from '../view.ts';
import * as actions from '../common/texts/actions.ts';
import * as text from './texts/cluster.ts';

/** The picture of the cluster, the way back to health, and all else about the members, folded. */
@customElement('tabraft-cluster')
export class Cluster extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The sentence of a lesson that the reader looks at. */
  @property({ attribute: false }) said: Said | null = null;
  readonly #memory = new TabMemory(this, 'cluster', () => ({ isOpen: this.isOpen }));
  @state() private isOpen: boolean = this.#memory.before.isOpen ?? false;

  static override readonly styles = [
    controls,
    css`
      /* Nothing moves when it is loaded. */
      tabraft-playback-bar:not(:defined) {
        display: block;
        min-block-size: 6.4rem;
      }
      /* ABD has no roles. */
      section:has(> tabraft-ring[abd]) {
        --role: hidden;
      }
      tabraft-members {
        padding-block-start: var(--gap-4);
      }
      @media (max-width: 40rem) {
        /* The picture must leave room for what stands below it. */
        section:not([data-open]) tabraft-playback-bar {
          display: none;
        }
        /* A lesson or a challenge needs the room. */
        section[data-task]:not([data-open]) :is(slot, details),
        section[data-task] header:not(:has(wa-button)) {
          display: none;
        }
        section {
          padding: var(--gap-2) var(--gap-3);
          gap: var(--gap-2);
        }
      }
    `,
  ];

  /** On a small screen, the page must not hold on to a picture that is as long as this. */
  override updated(): void {
    const { status, live } = this.view ?? {};
    const isLong = this.isOpen || (status?.members.length ?? 0) > 3 || live?.marks !== undefined;
    this.toggleAttribute('unfolded', isLong);
  }

  override render(): unknown {
    const { view } = this;
    if (view === null) return null;
    return html`
      <section
        aria-labelledby="heading"
        ?data-open=${this.isOpen}
        ?data-task=${this.said !== null || (view.simulated?.grade ?? null) !== null}
      >
        <header>
          <h2 id="heading" class="hidden-text">${text.cluster}</h2>
          <slot name="own"></slot>
          ${
            isBroken(view)
              ? html`<wa-button
                  variant="brand"
                  size="s"
                  @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'clear-all-rules' }))}
                  >${actions.heal}</wa-button
                >`
              : nothing
          }
        </header>
        <tabraft-ring
          .view=${view}
          .playback=${this.playback}
          .moments=${this.moments}
          .sentence=${this.said?.sentence ?? ''}
          .saidIn=${this.said?.picture ?? null}
        ></tabraft-ring>
        ${
          view.simulated
            ? html`<tabraft-time-bar .view=${view.simulated} .playback=${this.playback}></tabraft-time-bar>`
            : html`<tabraft-playback-bar
                .playback=${this.playback}
                .events=${view.live.events}
                .first=${this.moments?.first ?? null}
              ></tabraft-playback-bar>`
        }
        <details .open=${this.isOpen} @toggle=${this.#onToggle}>
          <summary>${text.members}</summary>
          ${this.isOpen ? html`<tabraft-members .view=${view}></tabraft-members>` : nothing}
        </details>
      </section>
    `;
  }

  readonly #onToggle = (event: Event): void => {
    this.isOpen = (event.currentTarget as HTMLDetailsElement).open;
  };
}

/** Whether there is something to heal. A lesson heals what it has broken itself. */
function isBroken(view: PageView): boolean {
  const { rules, nodes } = view;
  if (isHeldByLesson(view)) return rules.some((rule) => !isOfLesson(rule));
  return rules.length > 0 || nodes.some(({ state }) => state === 'paused' || state === 'stopped');
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-cluster': Cluster;
  }
}
