import { css, html, nothing, LitElement, type TemplateResult } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { ActionEvent } from '../../common/action.ts';
import { icon } from '../../common/look/icons.ts';
import { marksOf, type Banner, type BannerOffer } from './banners.ts';
import * as words from '../../texts/banners.ts';
import { controls } from '../../common/look/controls.ts';
import type { PageView } from '../../model/view.ts';
import { popoverStyles } from '../../common/look/popover-styles.ts';

const TONES = { info: 'calm', warning: 'doubt', error: 'bad' } as const;

export const bannerStyles = css`
  .banner {
    display: grid;
    gap: var(--gap-1);
    font-size: 0.875rem;
    overflow-wrap: anywhere;
  }
  .banner strong {
    font-weight: 600;
  }
  .banner strong .icon {
    margin-inline-end: 0.375rem;
  }
  .banner summary {
    inline-size: fit-content;
    line-height: 1.5rem;
  }
`;

/** Renders a banner's title, text and buttons, with the details collapsed. */
export function bannerView({ level, title, text, more, action, otherwise }: Banner): TemplateResult {
  return html`<div class="banner">
    <strong class=${TONES[level]}>${icon(level)}${title}</strong>
    <p>${text}</p>
    ${
      more === undefined
        ? nothing
        : html`<details>
            <summary class="soft">${words.more}</summary>
            <p>${more}</p>
          </details>`
    }
    ${
      action === null
        ? nothing
        : html`<div class="row">
            ${button(action)} ${otherwise === undefined ? nothing : button(otherwise)}
          </div>`
    }
  </div>`;
}

function button({ label, action }: BannerOffer): TemplateResult {
  const ask = ({ currentTarget }: Event): void => {
    currentTarget?.dispatchEvent(new ActionEvent(action));
  };
  return html`<wa-button appearance="outlined" size="s" @click=${ask}>${label}</wa-button>`;
}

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
