import { css, html, nothing, type TemplateResult } from 'lit';
import { ActionEvent } from '../../common/action.ts';
import { icon } from '../../common/look/icons.ts';
import type { Banner, BannerOffer } from './banner.ts';
import * as words from '../../texts/banners.ts';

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
