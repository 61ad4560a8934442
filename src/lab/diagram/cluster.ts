import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { isBuiltIn } from '../../harness/cluster/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { controls } from '../common/look/controls.ts';
import type { Moments } from '../playback/moments.ts';
import type { Playback } from '../playback/playback.ts';
import { TabMemory } from '../common/tab-memory.ts';
import type { PageView, Said } from '../model/view.ts';
import './stage/stage.ts';
import { canHeal } from './stage/can-heal.ts';
import * as text from '../texts/diagram.ts';

const DETAILS_KEY = STORAGE_KEYS.labDetails.key();

/** The page's cluster diagram (the stage), with its playback controls and Details toggle. */
@customElement('tabraft-cluster')
export class ClusterPanel extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The lesson sentence that is currently shown. */
  @property({ attribute: false }) said: Said | null = null;
  readonly #memory = new TabMemory(this, 'cluster', () => ({ isOpen: this.isOpen }));
  /** Whether the member list is expanded. */
  @state() private isOpen: boolean = this.#memory.before.isOpen ?? false;
  @state() showsDetails = wereDetailsShown();

  static override readonly styles = [
    controls,
    css`
      section {
        display: flex;
        flex-direction: column;
        gap: var(--gap-1);
        min-block-size: 100%;
        padding: clamp(0.75rem, 1.6vw, 2rem) clamp(0.75rem, 2.2vw, 3rem) var(--gap-2);
        border: 0;
        background: none;
      }
      tabraft-stage {
        flex: 1;
      }
      .bar {
        display: grid;
        grid-template-columns: minmax(0, 1fr) auto;
        align-items: start;
        gap: var(--gap-2);
        min-block-size: var(--control);
      }
      .switch {
        grid-column: 2;
        block-size: var(--control);
        padding-inline: var(--gap-2);
        border: 0;
        border-radius: var(--radius-small);
        background: none;
        color: var(--ink-soft);
        font: inherit;
        font-size: 0.875rem;
        cursor: pointer;
      }
      .switch:hover,
      .switch[aria-pressed='true'] {
        background: color-mix(in oklab, var(--ink) 9%, transparent);
        color: var(--ink);
      }
      summary {
        inline-size: fit-content;
        padding-block: var(--gap-1);
        font-size: 0.875rem;
      }
      tabraft-members {
        padding-block: var(--gap-3);
      }
    `,
  ];

  override render(): unknown {
    const { view, showsDetails } = this;
    if (view === null) return null;
    const { simulated, status } = view;
    return html`
      <section aria-labelledby="heading">
        <h2 id="heading" class="hidden-text">${text.cluster}</h2>
        <tabraft-stage
          .view=${view}
          .showsDetails=${showsDetails}
          .algorithm=${this.algorithm}
          .self=${simulated ? null : status.memberId}
          .seats=${simulated ? 0 : view.targetVoters}
          .playback=${this.playback}
          .moments=${this.moments}
          .sentence=${this.said?.sentence ?? ''}
          .shows=${this.said?.shows}
          .saidIn=${this.said?.picture ?? null}
        ></tabraft-stage>
        <div class="bar">
          ${this.#timeBar(view)}
          <button
            class="switch"
            aria-pressed=${showsDetails ? 'true' : 'false'}
            @click=${this.#toggleDetails}
          >
            ${text.details}
          </button>
        </div>
        ${showsDetails && simulated?.module === undefined ? this.#members(view) : nothing}
      </section>
    `;
  }

  #timeBar(view: PageView): unknown {
    const { simulated, live, canReloadAll } = view;
    if (simulated)
      return html`<tabraft-time-bar
        .view=${simulated}
        .playback=${this.playback}
        .showsDetails=${this.showsDetails}
      ></tabraft-time-bar>`;
    return html`<tabraft-playback-bar
      .playback=${this.playback}
      .events=${live.events}
      .canReloadAll=${canReloadAll === true && !canHeal(view, false)}
      .first=${this.moments?.first ?? null}
      .showsDetails=${this.showsDetails}
    ></tabraft-playback-bar>`;
  }

  #members(view: PageView): unknown {
    return html`<details .open=${this.isOpen} @toggle=${this.#onToggle}>
      <summary>${isBuiltIn(this.algorithm) ? text.members : text.raftMembers}</summary>
      ${this.isOpen ? html`<tabraft-members .view=${view}></tabraft-members>` : nothing}
    </details>`;
  }

  readonly #onToggle = (event: Event): void => {
    this.isOpen = (event.currentTarget as HTMLDetailsElement).open;
  };

  readonly #toggleDetails = (): void => {
    this.showsDetails = !this.showsDetails;
    try {
      localStorage.setItem(DETAILS_KEY, String(this.showsDetails));
    } catch {
      // Storage is unavailable, so the setting lasts only until a reload.
    }
  };
}

function wereDetailsShown(): boolean {
  try {
    return localStorage.getItem(DETAILS_KEY) === 'true';
  } catch {
    return false;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-cluster': ClusterPanel;
  }
}
