import { LitElement, css, html, nothing, type PropertyValues } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../common/controls.ts';
import { GoToEvent } from './header.ts';
import type { Place } from './views.ts';
import * as text from './texts/section-nav.ts';

/** Leads to the places of a view that has several. */
@customElement('tabraft-section-nav')
export class SectionNav extends LitElement {
  @property({ attribute: false }) places: readonly Place[] = [];
  /** The id of the place that shows. */
  @property({ attribute: false }) here = '';

  static override readonly styles = [
    controls,
    css`
      ul {
        display: flex;
        gap: var(--gap-1);
        overflow-x: auto;
        scrollbar-width: none;
        padding: 2px 1.5rem 2px 2px;
        /* More sections are to the right. */
        mask-image: linear-gradient(to left, transparent, #000 1.5rem);
      }
      li {
        border-block-end: 2px solid transparent;
      }
      li.here {
        border-color: var(--accent);
      }
      @media (max-width: 40rem) {
        wa-button::part(base) {
          padding-inline: var(--gap-1);
        }
      }
    `,
  ];

  /** On a narrow screen the bar is wider than the window, so it scrolls to its mark. */
  override updated(changed: PropertyValues<this>): void {
    if (!changed.has('here')) return;
    const list = this.renderRoot.querySelector('ul');
    const mark = this.renderRoot.querySelector<HTMLElement>('li.here');
    if (list !== null && mark !== null)
      list.scrollTo({ left: mark.offsetLeft - list.offsetLeft - 24, behavior: 'instant' });
  }

  override render(): unknown {
    return html`<nav aria-label=${text.places}>
      <ul>
        ${this.places.map(
          ({ id, label }) =>
            html`<li
              class=${id === this.here ? 'here' : ''}
              aria-current=${id === this.here ? 'true' : nothing}
            >
              <wa-button appearance="plain" size="s" @click=${() => this.dispatchEvent(new GoToEvent(id))}
                >${label}</wa-button
              >
            </li>`,
        )}
      </ul>
    </nav>`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-section-nav': SectionNav;
  }
}
