import { LitElement, css, html, nothing, svg } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../common/controls.ts';
import './theme-switch.ts';
import { isAway, stateOf, type PageView } from '../view.ts';
import { viewOf, VIEWS } from './views.ts';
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
        flex-wrap: wrap;
        align-items: center;
        gap: var(--gap-2) var(--gap-4);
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
      .end {
        margin-inline-start: auto;
      }
      @media (max-width: 40rem) {
        /* It is for a large screen. */
        .present {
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
      ${BRAND} ${view === null ? nothing : this.#nav()}
      <div class="row end">
        ${view === null ? nothing : html`<span class="small soft number">${tabsText(view)}</span>`}
        ${
          view === null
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

  #nav(): unknown {
    const current = viewOf(this.here);
    return html`<nav aria-label=${text.views}>
      ${VIEWS.map(
        (view) =>
          html`<wa-button
            variant=${view === current ? 'brand' : 'neutral'}
            appearance=${view === current ? 'accent' : 'plain'}
            size="s"
            @click=${() => this.dispatchEvent(new GoToEvent(view.places[0].id))}
            >${view.label}${view === current ? html`<span class="hidden-text">${text.shown}</span>` : nothing}</wa-button
          >`,
      )}
    </nav>`;
  }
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
