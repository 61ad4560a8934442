import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { messageOf } from '../../core/common/error-text.ts';
import type { Entered, ShownCode, OpenPairing } from '../model/pairing.ts';
import { ActionEvent } from '../common/action.ts';
import './code-scanner.ts';
import type { ScannedEvent } from './code-scanner.ts';
import { controls } from '../common/look/controls.ts';
import { largeDialog } from '../common/look/dialog-styles.ts';
import { icon } from '../common/look/icons.ts';
import { opensHereOnly, drawQrCode, pictureOf, type QrCode } from './qr-code.ts';
import { PROBLEMS } from '../texts/invite.ts';
import * as text from '../texts/invite.ts';
import * as actions from '../texts/actions.ts';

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

/** A code on the screen. An offer is shown as a link, so that a phone's camera opens the page with it. */
interface Shown {
  readonly kind: 'offer' | 'answer';
  readonly code: ShownCode;
  readonly text: string;
  readonly picture: QrCode;
}

type Step =
  | { readonly kind: 'preparing' }
  | { readonly kind: 'showing'; readonly shown: Shown }
  | { readonly kind: 'ended' }
  | { readonly kind: 'connected' }
  /** There is no code to show. */
  | { readonly kind: 'impossible'; readonly reason: string };

/** Connects another device without a signaling server. Each device shows a code for the other to scan or paste. */
@customElement('tabraft-pairing-dialog')
export class PairingDialog extends LitElement {
  @property({ attribute: false }) link = '';
  @property({ attribute: false }) pairing: OpenPairing | null = null;
  @state() private step: Step = { kind: 'preparing' };
  @state() private isScanning = false;
  @state() private isChecking = false;
  @state() private problem: string | null = null;
  /** The link fragment to follow, if the other device's code belongs to a different cluster. */
  @state() private elsewhere: string | null = null;
  @query('dialog') private readonly dialog?: HTMLDialogElement;
  @query('#entry') private readonly field?: HTMLTextAreaElement;

  static override readonly styles = [
    controls,
    largeDialog,
    css`
      .part {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-3);
      }
      .part + .part {
        padding-block-start: var(--gap-3);
        border-block-start: 1px solid var(--line);
      }
      textarea {
        inline-size: 100%;
        min-block-size: 4.5rem;
        padding: var(--gap-2);
        border: 1px solid var(--line-strong);
        border-radius: var(--radius-small);
        background: var(--surface);
        color: inherit;
        font: 1rem/1.4 var(--mono);
        resize: vertical;
      }
    `,
  ];

  /** `carried`: the link that opened this page, if it contains the other device's code. */
  async show(carried: string | null = null): Promise<void> {
    this.step = { kind: 'preparing' };
    this.#forgetEntry();
    await this.updateComplete;
    this.dialog?.showModal();
    if (carried === null) await this.#offer();
    else await this.#enter(carried);
  }

  override render(): unknown {
    return html`
      <dialog aria-labelledby="title" @close=${this.#onClose}>
        <div class="content">
          <header>
            <h2 id="title">${text.title}</h2>
            <form method="dialog">
              <wa-button type="submit" appearance="outlined" autofocus>${actions.close}</wa-button>
            </form>
          </header>
          ${this.#renderStep()}
        </div>
      </dialog>
    `;
  }

  #renderStep(): unknown {
    const { step } = this;
    switch (step.kind) {
      case 'preparing':
        return html`<p role="status">${text.preparing}</p>
          ${this.#renderProblem()}`;
      case 'impossible':
        return html`<p role="alert"><span class="bad">${icon('error')}</span> ${step.reason}</p>
          ${this.#renderAgain()}`;
      case 'ended':
        return html`<p role="alert"><span class="doubt">${icon('warning')}</span> ${text.ended}</p>
          ${this.#renderProblem()} ${this.#renderAgain()}`;
      case 'connected':
        return html`<p role="status"><span class="good">${icon('ok')}</span> ${text.connected}</p>`;
      case 'showing':
        return step.shown.kind === 'offer' ? this.#renderOffer(step.shown) : this.#renderAnswer(step.shown);
    }
  }

  #renderAgain(): unknown {
    return html`<div class="row">
      <wa-button variant="brand" @click=${this.#startOver}>${text.newCode}</wa-button>
    </div>`;
  }

  #renderOffer(shown: Shown): unknown {
    return html`
      <div class="part">
        <h3>${text.showFirst}</h3>
        ${this.#renderCode(shown)}
        <p class="small soft">${text.scanThere(opensHereOnly(shown.text), timeOf(shown.code))}</p>
      </div>
      <div class="part">
        <h3>${text.takeSecond}</h3>
        ${this.#renderEntry()}
      </div>
    `;
  }

  #renderAnswer(shown: Shown): unknown {
    return html`
      <div class="part">
        <h3>${text.showBack}</h3>
        ${this.#renderCode(shown)}
        <p class="small soft" role="status">${text.scanBack(timeOf(shown.code))}</p>
      </div>
    `;
  }

  #renderCode(shown: Shown): unknown {
    return html`<tabraft-shown-code
      .kind=${shown.kind}
      .text=${shown.text}
      .picture=${shown.picture}
    ></tabraft-shown-code>`;
  }

  #renderEntry(): unknown {
    return html`
      ${
        this.isScanning
          ? html`<tabraft-code-scanner @tabraft-scanned=${this.#onScanned}></tabraft-code-scanner>`
          : nothing
      }
      <form class="part" @submit=${this.#onSubmit}>
        <label class="label" for="entry">${text.code}</label>
        <textarea
          id="entry"
          rows="3"
          autocomplete="off"
          autocapitalize="characters"
          spellcheck="false"
          aria-describedby="problem"
          @input=${this.#onInput}
        ></textarea>
        ${this.#renderProblem()}
        <div class="row">
          <wa-button type="submit" variant="brand" ?disabled=${this.isChecking}
            >${this.isChecking ? text.connecting : text.connect}</wa-button
          >
          <wa-button appearance="outlined" @click=${() => (this.isScanning = !this.isScanning)}
            >${icon('qr', 'start')}${this.isScanning ? text.stopCamera : text.scan}</wa-button
          >
        </div>
      </form>
    `;
  }

  #renderProblem(): unknown {
    return html`<div id="problem" role="alert">
      ${this.problem === null ? nothing : html`<p class="small"><span class="bad">${icon('error')}</span> ${this.problem}</p>`}
      ${
        this.elsewhere === null
          ? nothing
          : html`<p class="small"><span class="doubt">${icon('warning')}</span> ${text.elsewhere}</p>
              <wa-button variant="brand" @click=${this.#follow}>${text.joinThat}</wa-button>`
      }
    </div>`;
  }

  readonly #startOver = (): void => {
    this.#forgetEntry();
    void this.#offer();
  };

  #forgetEntry(): void {
    this.problem = null;
    this.elsewhere = null;
    this.isScanning = false;
    if (this.field) this.field.value = '';
  }

  async #offer(): Promise<void> {
    this.step = { kind: 'preparing' };
    try {
      const code = await (await this.#open()).offer();
      if (code === null) this.step = { kind: 'impossible', reason: PROBLEMS.offline };
      else await this.#showCode('offer', code);
    } catch (error) {
      this.step = { kind: 'impossible', reason: text.noCode(messageOf(error)) };
    }
  }

  async #showCode(kind: Shown['kind'], code: ShownCode): Promise<void> {
    const content = kind === 'offer' ? `${this.link}&pair=${code.text}` : code.text;
    const shown: Shown = { kind, code, text: content, picture: await drawQrCode(content) };
    this.step = { kind: 'showing', shown };
    const isConnected = await code.connected;
    // Ignore the result if another code is shown by now.
    if (this.#shows(shown)) this.step = { kind: isConnected ? 'connected' : 'ended' };
  }

  #shows(shown: Shown): boolean {
    return this.step.kind === 'showing' && this.step.shown === shown;
  }

  async #open(): ReturnType<OpenPairing> {
    if (this.pairing === null) throw new Error(text.impossible);
    return this.pairing();
  }

  async #enter(code: string): Promise<void> {
    if (this.isChecking || code.trim() === '') return;
    this.isChecking = true;
    this.problem = null;
    this.elsewhere = null;
    try {
      this.#onEntered(await (await this.#open()).enter(code));
    } catch (error) {
      this.problem = text.unusable(messageOf(error));
    } finally {
      this.isChecking = false;
    }
  }

  #onEntered(entered: Entered): void {
    switch (entered.kind) {
      case 'connected':
        this.step = { kind: 'connected' };
        return;
      case 'answer':
        void this.#showCode('answer', entered.code);
        return;
      case 'elsewhere':
        this.elsewhere = entered.fragment;
        return;
      case 'refused':
        this.problem = PROBLEMS[entered.problem];
        // Show this device's own code if none is shown yet, as when the rejected code came from the page's URL.
        if (this.step.kind !== 'showing') void this.#offer();
    }
  }

  readonly #follow = (): void => {
    if (this.elsewhere !== null)
      this.dispatchEvent(new ActionEvent({ kind: 'follow-link', fragment: this.elsewhere }));
  };

  readonly #onScanned = ({ detail: code }: ScannedEvent): void => {
    this.isScanning = false;
    if (this.field) this.field.value = code;
    void this.#enter(code);
  };

  /** A pasted code is complete, so submit it immediately. */
  readonly #onInput = (event: InputEvent): void => {
    if (event.inputType === 'insertFromPaste') void this.#enter(this.field?.value ?? '');
  };

  readonly #onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    void this.#enter(this.field?.value ?? '');
  };

  readonly #onClose = (): void => {
    this.isScanning = false;
  };
}

function timeOf({ endsAtMs }: ShownCode): string {
  return new Date(endsAtMs).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' });
}
