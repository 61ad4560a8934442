import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { GoToEvent } from '../../common/go-to.ts';
import type { Section } from './section.ts';
import * as text from '../../texts/shell.ts';

/** Navigation between the sections of a view. */
@customElement('tabraft-section-nav')
export class SectionNav extends LitElement {
  @property({ attribute: false }) places: readonly Section[] = [];
  /** The id of the visible section. */
  @property({ attribute: false }) here = '';

  static override readonly styles = [
    controls,
    css`
      ul {
        display: flex;
        flex-wrap: wrap;
        gap: var(--gap-1) 2px;
      }
      button {
        block-size: calc(var(--control) - 0.25rem);
        padding: 0 0.625rem;
        border: 0;
        border-radius: var(--radius-small);
        background: none;
        color: var(--ink-soft);
        font: 500 0.875rem var(--font);
        cursor: pointer;
      }
      button:hover {
        color: var(--ink);
      }
      [aria-current] button {
        background: var(--sunken);
        box-shadow: inset 0 0 0 1px var(--line-strong);
        color: var(--ink);
      }
      @media (width < 30rem) {
        ul {
          column-gap: 0;
        }
        button {
          padding-inline: 0.3125rem;
          font-size: 0.8125rem;
        }
      }
      @media (forced-colors: active) {
        [aria-current] button {
          text-decoration: underline;
        }
      }
    `,
  ];

  override render(): unknown {
    return html`<nav aria-label=${text.places}>
      <ul>
        ${this.places.map(
          ({ id, label }) =>
            html`<li aria-current=${id === this.here ? 'true' : nothing}>
              <button @click=${() => this.dispatchEvent(new GoToEvent(id))}>${label}</button>
            </li>`,
        )}
      </ul>
    </nav>`;
  }
}
