import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from 'lit/directives/repeat.js';
import { ActionEvent } from '../common/action.ts';
import type { Banner } from './banner.ts';
import { bannersOf } from './banners.ts';
import * as words from './texts/banners.ts';
import type { PageView } from '../view.ts';
import { controls } from '../common/controls.ts';
import { icon } from '../common/icons.ts';

const VARIANTS = { info: 'brand', warning: 'warning', error: 'danger' } as const;

/** The states that need an explanation, one box each: a sentence and its buttons, with the rest folded. */
@customElement('tabraft-banner-list')
export class BannerList extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  /** What the page shows beside the picture. */
  @property({ attribute: false }) place = '';
  #banners: readonly Banner[] = [];
  /** The keys of the banners that the person has closed. Each is forgotten when its state ends. */
  #closed: readonly string[] = [];

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        gap: var(--gap-3);
      }
      :host([hidden]) {
        display: none;
      }
      wa-callout {
        --tone: var(--wa-color-on-quiet);
        padding: var(--gap-3) var(--gap-4);
        border-inline-start: 4px solid var(--tone);
        box-shadow: 0 6px 24px rgb(0 0 0 / 22%);
      }
      wa-callout > .icon {
        inline-size: 1.4rem;
        block-size: 1.4rem;
        margin-inline-end: var(--gap-4);
      }
      .banner {
        display: flex;
        flex-wrap: wrap;
        align-items: center;
        justify-content: space-between;
        gap: var(--gap-2) var(--gap-4);
      }
      .banner:has(.close) {
        position: relative;
        padding-inline-end: calc(var(--control) + var(--gap-2));
      }
      .close {
        position: absolute;
        inset-block-start: 0;
        inset-inline-end: 0;
      }
      .text {
        flex: 1 1 20rem;
        max-inline-size: 85ch;
      }
      @media (max-width: 40rem) {
        wa-callout {
          padding: var(--gap-2) var(--gap-3);
        }
        /* Two buttons need the whole width to stand side by side. */
        wa-callout::part(icon) {
          display: none;
        }
      }
      summary {
        inline-size: fit-content;
        color: var(--tone);
      }
      strong {
        font-weight: 650;
        color: var(--tone);
      }
    `,
  ];

  override willUpdate(): void {
    const banners = this.view === null ? [] : bannersOf(this.view, this.place);
    this.#closed = this.#closed.filter((key) => banners.map(keyOf).includes(key));
    this.#banners = banners.filter((banner) => !this.#closed.includes(keyOf(banner)));
    this.hidden = this.#banners.length === 0;
  }

  override render(): unknown {
    return repeat(
      this.#banners,
      ({ id }) => id,
      (banner) => this.#renderBanner(banner),
    );
  }

  #renderBanner(banner: Banner): unknown {
    const { level, title, text, more, action, otherwise = null, isClosable = action === null } = banner;
    return html`
      <wa-callout variant=${VARIANTS[level]}>
        ${icon(level, 'icon')}
        <div class="banner">
          <div class="text">
            <strong>${title}</strong>
            <p>${text}</p>
            ${
              more === undefined
                ? nothing
                : html`<details>
                    <summary>${words.more}</summary>
                    <p>${more}</p>
                  </details>`
            }
          </div>
          ${action === null ? nothing : html`<div class="row">${this.#button(action)} ${this.#button(otherwise)}</div>`}
          ${isClosable ? this.#closeButton(banner) : nothing}
        </div>
      </wa-callout>
    `;
  }

  #closeButton(banner: Banner): unknown {
    const close = (): void => {
      this.#closed = [...this.#closed, keyOf(banner)];
      this.requestUpdate();
    };
    return html`<wa-button class="close" appearance="plain" size="s" @click=${close}
      >${icon('failed')}<span class="hidden-text">${words.hide}</span></wa-button
    >`;
  }

  #button(offer: Banner['action']): unknown {
    if (offer === null) return nothing;
    return html`<wa-button
      appearance="outlined"
      @click=${() => this.dispatchEvent(new ActionEvent(offer.action))}
      >${offer.label}</wa-button
    >`;
  }
}

/** One id can stand for states of different gravity, such as little space and none. Their titles differ. */
function keyOf({ id, title }: Banner): string {
  return `${id} ${title}`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-banner-list': BannerList;
  }
}
