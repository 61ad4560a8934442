import '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { controls } from '../common/look/controls.ts';
import { steerButton } from './steer.ts';
import * as text from '../texts/simulated.ts';

/** Offers a link to the simulation's current state. */
@customElement('tabraft-share-link')
export class ShareLink extends LitElement {
  /** The link to share, or null unless the simulation is paused. */
  @property({ attribute: false }) link: string | null = null;
  /** The result of the last attempt to copy the link. */
  @state() private copied: { readonly link: string; readonly text: string } | null = null;

  static override readonly styles = [
    controls,
    css`
      .link wa-input {
        flex: 1 1 12rem;
      }
    `,
  ];

  override render(): unknown {
    const { link } = this;
    if (link === null) return html`<div class="row">${steerButton(text.pauseToShare, { do: 'pause' })}</div>`;
    const copy = async (): Promise<void> => {
      try {
        await navigator.clipboard.writeText(link);
        this.copied = { link, text: text.copied };
      } catch {
        // The browser refused, or the page is not secure and has no clipboard.
        this.copied = { link, text: text.notCopied };
      }
    };
    return html`<div class="row link">
      <wa-input class="unlabelled" size="s" readonly label=${text.link} .value=${link}></wa-input>
      <wa-button appearance="outlined" size="s" @click=${copy}>${text.copy}</wa-button>
      <span class="small soft" role="status">${this.copied?.link === link ? this.copied.text : ''}</span>
    </div>`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-share-link': ShareLink;
  }
}
