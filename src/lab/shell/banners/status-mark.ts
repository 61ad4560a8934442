import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { icon } from '../../common/look/icons.ts';
import type { PageView } from '../../model/view.ts';
import { bannerStyles, bannerView } from './banner-view.ts';
import { marksOf } from './banners.ts';
import { popoverStyles } from '../../common/look/popover-styles.ts';

/** A header indicator for notable but harmless states, with a popover that explains them. */
@customElement('tabraft-status-mark')
export class StatusMark extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;

  static override readonly styles = [
    controls,
    popoverStyles,
    bannerStyles,
    css`
      button {
        display: flex;
        align-items: center;
        gap: 0.375rem;
        block-size: var(--control);
        padding: 0 var(--gap-2);
        border: 0;
        border-radius: var(--radius-small);
        background: none;
        color: var(--ink-soft);
        font: 0.8125rem var(--font);
        white-space: nowrap;
        cursor: pointer;
      }
      button:hover {
        background: var(--sunken);
      }
      button .icon {
        font-size: 1rem;
        color: var(--doubt);
      }
      [popover]:popover-open {
        display: grid;
        gap: var(--gap-4);
        padding: var(--gap-4);
      }
      @media (max-width: 63.99rem) {
        button span {
          display: none;
        }
      }
    `,
  ];

  override render(): unknown {
    const marks = this.view === null ? [] : marksOf(this.view);
    if (marks.length === 0) return nothing;
    const titles = marks.map(({ title }) => title);
    return html`
      <button popovertarget="marks" aria-label=${titles.join('. ')}>
        ${icon('info')}<span>${titles[0]}</span>
      </button>
      <div id="marks" popover>${marks.map(bannerView)}</div>
    `;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-status-mark': StatusMark;
  }
}
