import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { pictureOf, type QrCode } from './qr-code.ts';
import * as text from '../texts/invite.ts';

const CONFIRMATION_MS = 4000;
type Copied = 'no' | 'copied' | 'refused';

/** Displays a pairing code for another device, both as a QR code and as text to copy or type. */
@customElement('tabraft-shown-code')
export class CodeDisplay extends LitElement {
  @property({ attribute: false }) kind: 'offer' | 'answer' = 'offer';
  @property({ attribute: false }) text = '';
  @property({ attribute: false }) picture: QrCode | null = null;
  @state() private copied: Copied = 'no';

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-3);
      }
      .code {
        inline-size: min(100%, 22rem, 100dvh - 12rem);
        min-inline-size: min(100%, 14rem);
        aspect-ratio: 1;
        margin-inline: auto;
        forced-color-adjust: none;
      }
      .code svg {
        display: block;
        inline-size: 100%;
        block-size: 100%;
        border-radius: var(--radius-small);
      }
      textarea {
        inline-size: 100%;
        min-block-size: 4.5rem;
        padding: var(--gap-2);
        border: 1px solid transparent;
        border-radius: var(--radius-small);
        background: var(--sunken);
        color: inherit;
        font: 0.875rem/1.4 var(--mono);
        overflow-wrap: anywhere;
        resize: vertical;
      }
    `,
  ];

  override render(): unknown {
    const isLink = this.kind === 'offer';
    return html`
      ${this.#renderPicture()}
      <textarea
        rows="3"
        readonly
        aria-label=${text.asText}
        .value=${isLink ? this.text : this.text.replace(/.{5}(?=.)/g, '$& ')}
        @focus=${selectAll}
      ></textarea>
      <div class="row">
        <wa-button appearance="outlined" @click=${this.#copy}
          >${icon('link', 'start')}${isLink ? text.copyLink : text.copyCode}</wa-button
        >
        <span class="small" role="status">${COPIED[this.copied]}</span>
      </div>
    `;
  }

  #renderPicture(): unknown {
    if (this.picture === null) return nothing;
    return html`<div class="code">${pictureOf(this.picture, text.picture)}</div>`;
  }

  readonly #copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(this.text);
      this.copied = 'copied';
      setTimeout(() => (this.copied = 'no'), CONFIRMATION_MS);
    } catch {
      this.copied = 'refused';
    }
  };
}

const COPIED: Readonly<Record<Copied, unknown>> = {
  no: nothing,
  copied: html`<span class="good">${text.copied}</span>`,
  refused: text.refused,
};

function selectAll({ target }: Event): void {
  if (target instanceof HTMLTextAreaElement) target.select();
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-shown-code': CodeDisplay;
  }
}
