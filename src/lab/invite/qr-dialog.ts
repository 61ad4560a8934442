import { LitElement, css, html } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { messageOf } from '../../core/common/error-text.ts';
import { controls } from '../common/look/controls.ts';
import { largeDialog } from '../common/look/dialog-styles.ts';
import { icon } from '../common/look/icons.ts';
import { opensHereOnly, drawQrCode, pictureOf, type QrCode } from './qr-code.ts';
import * as actions from '../texts/actions.ts';
import * as text from '../texts/invite.ts';

/** Shows a link as a QR code that scans from a distance: as large as possible, and dark on light in both themes. */
@customElement('tabraft-qr-dialog')
export class QrDialog extends LitElement {
  /** Whether the link is for following a class rather than joining the cluster. */
  @property({ type: Boolean }) follows = false;
  @state() private link = '';
  @state() private code: QrCode | null = null;
  @state() private problem: string | null = null;
  @query('dialog') private readonly dialog?: HTMLDialogElement;

  static override readonly styles = [
    controls,
    largeDialog,
    css`
      .code {
        display: grid;
        place-items: center;
        inline-size: min(100%, 100dvh - 17rem);
        min-inline-size: min(100%, 12rem);
        aspect-ratio: 1;
        margin-inline: auto;
        border-radius: var(--radius-small);
        background: #fff;
        color: #000;
        forced-color-adjust: none;
      }
      .code svg {
        inline-size: 100%;
        block-size: 100%;
        border-radius: inherit;
      }
      .link {
        overflow-wrap: anywhere;
        text-align: center;
      }
    `,
  ];

  async show(link: string): Promise<void> {
    this.link = link;
    this.code = null;
    this.problem = null;
    await this.updateComplete;
    this.dialog?.showModal();
    try {
      const code = await drawQrCode(link);
      // Discard the code if another link was requested in the meantime.
      if (this.link === link) this.code = code;
    } catch (error) {
      this.problem = messageOf(error);
    }
  }

  override render(): unknown {
    return html`
      <dialog aria-labelledby="title" @click=${this.#onClick}>
        <div class="content">
          <header>
            <h2 id="title">${this.follows ? text.follow : text.join}</h2>
            <form method="dialog">
              <wa-button type="submit" appearance="outlined" autofocus>${actions.close}</wa-button>
            </form>
          </header>
          ${opensHereOnly(this.link) ? HERE_ONLY : null} ${this.#renderCode()}
          <p class="link small mono">${this.link}</p>
          <p class="small soft">${text.scanThis} ${this.follows ? text.whoFollows : text.whoJoins}</p>
        </div>
      </dialog>
    `;
  }

  #renderCode(): unknown {
    const { code, problem } = this;
    if (problem !== null) {
      return html`<p role="alert"><span class="bad">${icon('error')}</span> ${text.noQrCode(problem)}</p>`;
    }
    if (code === null) return html`<div class="code" role="status">${text.drawing}</div>`;
    return html`<div class="code">${pictureOf(code, text.codeOf(this.link, this.follows))}</div>`;
  }

  /**
   * Closes the dialog on a backdrop click. Checks the coordinates, because clicks on the backdrop and on the dialog's
   * padding have the same target.
   */
  readonly #onClick = ({ target, clientX, clientY }: MouseEvent): void => {
    const { dialog } = this;
    if (dialog === undefined || target !== dialog) return;
    const { left, right, top, bottom } = dialog.getBoundingClientRect();
    const isInside = clientX >= left && clientX <= right && clientY >= top && clientY <= bottom;
    if (!isInside) dialog.close();
  };
}

const HERE_ONLY = html`<p class="doubt small">${icon('warning')} ${text.qrIsHereOnly}</p>`;
