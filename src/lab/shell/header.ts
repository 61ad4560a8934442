import { LitElement, css, html, nothing, svg } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/controls.ts';
import './theme-switch.ts';
import { isAway, stateOf, type PageView } from '../view.ts';
import { SIMULATED_VIEWS, viewOf, VIEWS } from './views.ts';
import * as text from './texts/header.ts';

/** Asks the page to show another place. */
export class GoToEvent extends CustomEvent<string> {
  constructor(id: string) {
    super('tabraft-go-to', { detail: id, bubbles: true, composed: true });
  }
}

/** The bar at the top of the page. On a narrow screen, the views are at the bottom, where a thumb reaches them. */
@customElement('tabraft-header')
export class Header extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** The id of the place that shows. */
  @property({ attribute: false }) here = '';

  static override readonly styles = [
    controls,
    css`
      .bar {
        display: flex;
        align-items: center;
        gap: var(--gap-4);
        block-size: var(--header);
        padding-inline: var(--gap-4);
        border-block-end: 1px solid var(--line);
        background: var(--surface);
      }
      .brand {
        display: flex;
        align-items: center;
        gap: 0.5rem;
        margin: 0;
        font: 650 0.9375rem/1 var(--mono);
        letter-spacing: -0.01em;
      }
      .brand svg {
        inline-size: 1.5rem;
        block-size: 1.5rem;
        fill: none;
        stroke: var(--accent);
        stroke-width: 2;
        stroke-linejoin: round;
      }
      nav {
        display: flex;
        gap: var(--gap-1);
      }
      .kinds {
        display: flex;
        border: 1px solid var(--line);
        border-radius: var(--radius-small);
      }
      .end {
        margin-inline-start: auto;
      }
      /* The header must fit into one row. */
      @media (max-width: 28rem) {
        .brand {
          gap: 0;
          font-size: 0;
        }
      }
      @media (max-width: 40rem) {
        /* It is for a large screen. */
        .present,
        .count {
          display: none;
        }
        nav {
          position: fixed;
          inset-inline: 0;
          inset-block-end: 0;
          z-index: 3;
          justify-content: space-around;
          padding: var(--gap-1) var(--gap-2) max(var(--gap-1), env(safe-area-inset-bottom));
          border-block-start: 1px solid var(--line);
          background: var(--ground);
        }
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    return html`<div class="bar">
      ${BRAND} ${view === null ? nothing : this.#nav(view)}
      <div class="row end">
        ${view === null ? nothing : this.#kinds(view)}
        ${
          view === null || view.simulated
            ? nothing
            : html`<wa-button
                class="present"
                appearance="outlined"
                size="s"
                @click=${() => this.dispatchEvent(new Event('present'))}
                >${text.present}</wa-button
              >`
        }
        <tabraft-theme-switch></tabraft-theme-switch>
      </div>
    </div>`;
  }

  #kinds({ simulated, ...view }: PageView): unknown {
    const act = (kind: 'simulate' | 'show-real') => () => this.dispatchEvent(new ActionEvent({ kind }));
    return html`${simulated ? nothing : html`<span class="small soft number count">${tabsText(view)}</span>`}
      <div class="kinds" role="group" aria-label=${text.kind}>
        ${choice(text.real, !simulated, act('show-real'))}
        ${choice(text.simulated, !!simulated, act('simulate'))}
      </div>`;
  }

  #nav({ simulated }: PageView): unknown {
    const views = simulated ? SIMULATED_VIEWS : VIEWS;
    const current = viewOf(this.here, views);
    return html`<nav aria-label=${text.views}>
      ${views.map((view) => choice(view.label, view === current, () => this.dispatchEvent(new GoToEvent(view.places[0].id))))}
    </nav>`;
  }
}

function choice(label: string, isShown: boolean, onClick: () => void): unknown {
  return html`<wa-button
    variant=${isShown ? 'brand' : 'neutral'}
    appearance=${isShown ? 'accent' : 'plain'}
    size="s"
    @click=${onClick}
    >${label}${isShown ? html`<span class="hidden-text">${text.shown}</span>` : nothing}</wa-button
  >`;
}

/** Three tabs, tied together. */
const BRAND = html`<h1 class="brand">
  ${svg`<svg viewBox="0 0 24 24" aria-hidden="true">
    <path d="M2.5 4.5h5v15h-5zM9.5 4.5h5v15h-5zM16.5 4.5h5v15h-5zM1 9h22M1 15h22" />
  </svg>`}
  tabraft
</h1>`;

function tabsText({ status, nodes, targetVoters }: PageView): string {
  const open = status.members.filter(({ name }) => !isAway(stateOf(nodes, name))).length;
  return text.openTabs(open, Math.max(targetVoters, status.members.length));
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-header': Header;
  }
  interface HTMLElementEventMap {
    'tabraft-go-to': GoToEvent;
  }
}
