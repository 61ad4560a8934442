import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from '../../common/look/repeat.ts';
import { controls } from '../../common/look/controls.ts';
import { icon } from '../../common/look/icons.ts';
import type { PageView } from '../../model/view.ts';
import { bannersOf, type Banner } from './banners.ts';
import { bannerStyles, bannerView } from './banner-view.ts';
import * as words from '../../texts/banners.ts';

const VARIANTS = { info: 'brand', warning: 'warning', error: 'danger' } as const;
/** The delay before a transient state gets a banner. A join or an election usually finishes within this time. */
export const GRACE_MS = 3000;

/** The delay before showing the banner for a state that is usually transient. */
type GracePeriod =
  | { readonly kind: 'idle' }
  | { readonly kind: 'waiting'; readonly timer: ReturnType<typeof setTimeout> }
  | { readonly kind: 'over' };

/** Shows a banner for each state that needs an explanation. */
@customElement('tabraft-banner-list')
export class BannerList extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  #banners: readonly Banner[] = [];
  /** The keys of the banners that the user has closed. Each is removed when its state ends. */
  #closed: readonly string[] = [];
  #grace: GracePeriod = { kind: 'idle' };

  static override readonly styles = [
    controls,
    bannerStyles,
    css`
      :host {
        display: grid;
        gap: var(--gap-2);
      }
      :host([hidden]) {
        display: none;
      }
      wa-callout {
        position: relative;
        padding: var(--gap-3) var(--gap-4);
      }
      wa-callout:has(.close) strong {
        padding-inline-end: var(--gap-5);
      }
      .close {
        position: absolute;
        inset-block-start: var(--gap-1);
        inset-inline-end: var(--gap-1);
      }
    `,
  ];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#endWait();
  }

  override willUpdate(): void {
    const banners = this.view === null ? [] : bannersOf(this.view);
    if (banners.some(({ isPassing }) => isPassing)) this.#wait();
    else this.#endWait();
    this.#closed = this.#closed.filter((key) => banners.map(keyOf).includes(key));
    this.#banners = banners
      .filter(({ isPassing = false }) => !isPassing || this.#grace.kind === 'over')
      .filter((banner) => !this.#closed.includes(keyOf(banner)));
    this.hidden = this.#banners.length === 0;
  }

  #wait(): void {
    if (this.#grace.kind !== 'idle') return;
    const timer = setTimeout(() => {
      this.#grace = { kind: 'over' };
      this.requestUpdate();
    }, GRACE_MS);
    this.#grace = { kind: 'waiting', timer };
  }

  #endWait(): void {
    if (this.#grace.kind === 'waiting') clearTimeout(this.#grace.timer);
    this.#grace = { kind: 'idle' };
  }

  override render(): unknown {
    return repeat(
      this.#banners,
      ({ id }) => id,
      (banner) => this.#renderBanner(banner),
    );
  }

  #renderBanner(banner: Banner): unknown {
    const { level, action, isClosable = action === null } = banner;
    return html`<wa-callout variant=${VARIANTS[level]}>
      ${bannerView(banner)} ${isClosable ? this.#closeButton(banner) : nothing}
    </wa-callout>`;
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
}

/** Includes the title, because one id can cover states of different severity, such as low space and no space. */
function keyOf({ id, title }: Banner): string {
  return `${id} ${title}`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-banner-list': BannerList;
  }
}
