import '@awesome.me/webawesome/dist/components/input/input.js';
import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { messageOf } from '../../core/common/error-text.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon, type IconName } from '../common/look/icons.ts';
import type { OpenPairing } from '../model/pairing.ts';
import { opensHereOnly } from './qr-code.ts';
import type { PairingDialog } from './pairing-dialog.ts';
import './qr-dialog.ts';
import type { QrDialog } from './qr-dialog.ts';
import * as text from '../texts/invite.ts';
import * as views from '../texts/views.ts';
import type { ClassView } from '../model/classroom.ts';

const CONFIRMATION_MS = 4000;
type Copied = 'no' | 'copied' | 'selected';

const LOOKS: Readonly<Record<Copied, { icon: IconName | null; tone: string; text: string | null }>> = {
  no: { icon: null, tone: 'soft', text: null },
  copied: { icon: 'ok', tone: 'good', text: text.linkCopied },
  selected: {
    icon: 'warning',
    tone: 'doubt',
    text: text.selected,
  },
};

/** The panel for inviting another tab, browser or person to the cluster. */
@customElement('tabraft-join')
export class Join extends LitElement {
  @property({ attribute: false }) link = '';
  @property({ attribute: false }) pairing: OpenPairing | null = null;
  /** The link by which this page was opened, if it carries another device's code. */
  @property({ attribute: false }) carriedLink: string | null = null;
  /** Whether to offer forced recovery, because the quorum is lost and may not return. */
  @property({ type: Boolean }) canStartAnew = false;
  @state() private copied: Copied = 'no';
  @state() private problem: string | null = null;
  @query('wa-input') private readonly field?: WaInput;
  @query('tabraft-qr-dialog') private readonly qrDialog?: QrDialog;
  @query('tabraft-pairing-dialog') private readonly pairingDialog?: PairingDialog;
  #timer: ReturnType<typeof setTimeout> | undefined;

  static override readonly styles = [
    controls,
    css`
      .link {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-2);
      }
      wa-input::part(input) {
        font-family: var(--mono);
        /* At some smaller sizes, underscores are cut off. */
        font-size: 1em;
      }
      .copied {
        min-block-size: 1.4em;
      }
      .ends {
        justify-content: space-between;
      }
      .command {
        display: block;
        margin-block: var(--gap-1);
        padding: var(--gap-1) var(--gap-2);
        border-radius: var(--radius-small);
        background: var(--sunken);
        overflow-wrap: anywhere;
        user-select: all;
      }
    `,
  ];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    clearTimeout(this.#timer);
  }

  override firstUpdated(): void {
    if (this.carriedLink !== null) void this.#connectDevice(this.carriedLink);
  }

  override render(): unknown {
    const look = LOOKS[this.copied];
    const isHereOnly = opensHereOnly(this.link);
    return html`
      <section aria-labelledby="heading">
        <header>
          <h2 id="heading">${views.join}</h2>
          <span class="small soft">${text.everyTab}</span>
        </header>
        <div class="link">
          <wa-input label=${text.joinLink} readonly .value=${this.link} @focus=${this.#select}></wa-input>
          <div class="row">
            <wa-button appearance="outlined" @click=${this.#copy}
              >${icon('link', 'start')}${text.copyLink}</wa-button
            >
            <wa-button appearance="outlined" @click=${() => void this.qrDialog?.show(this.link)}
              >${icon('qr', 'start')}${text.qrCode}</wa-button
            >
            <wa-button appearance="outlined" @click=${() => void this.#connectDevice(null)}
              >${icon('reachable', 'start')}${text.withoutServer}</wa-button
            >
          </div>
          <p class="copied small ${look.tone}" role="status" aria-label=${text.copying}>
            ${look.icon === null ? null : icon(look.icon)} ${look.text ?? text.reach(isHereOnly)}
          </p>
        </div>
        ${
          this.problem === null
            ? null
            : html`<p role="alert" class="small">
                <span class="bad">${icon('error')}</span> ${this.problem}
              </p>`
        }
        ${isHereOnly ? HERE_ONLY : null}
        <p class="small soft">${text.trust}</p>
        <div class="row ends">
          <wa-button variant="brand" @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'open-tab' }))}
            >${icon('add', 'start')}${text.openTab}</wa-button
          >
          <wa-button
            appearance="outlined"
            @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'new-cluster' }))}
            >${text.newCluster}</wa-button
          >
          ${
            this.canStartAnew
              ? html`<wa-button
                  appearance="outlined"
                  @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'start-anew' }))}
                  >${text.startAnew}</wa-button
                >`
              : null
          }
        </div>
      </section>
      <slot name="class"></slot>
      <tabraft-qr-dialog></tabraft-qr-dialog>
      <tabraft-pairing-dialog .link=${this.link} .pairing=${this.pairing}></tabraft-pairing-dialog>
    `;
  }

  /** Opens the pairing dialog. `carried` is a link that contains the other device's code, if there is one. */
  async #connectDevice(carried: string | null): Promise<void> {
    this.problem = null;
    try {
      await import('./pairing-dialog.ts');
      await this.pairingDialog?.show(carried);
    } catch (error) {
      this.problem = text.noDialog(messageOf(error));
    }
  }

  readonly #select = (): void => this.field?.select();

  readonly #copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(this.link);
      this.copied = 'copied';
    } catch {
      // Clipboard access was denied, or the page is not secure. Select the link, so that the user can copy it.
      this.field?.focus();
      this.field?.select();
      this.copied = 'selected';
      return;
    }
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => (this.copied = 'no'), CONFIRMATION_MS);
  };
}

const HERE_ONLY = html`<p class="small">
  <span class="doubt">${icon('warning')}</span>
  ${text.hereOnly((line) => html`<code class="command mono">${line}</code>`)}
</p>`;

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-join': Join;
  }
}

/** Controls for hosting a class, in which others get a read-only view of this page. */
@customElement('tabraft-class-panel')
export class ClassPanel extends LitElement {
  /** The open class, or null if there is none. */
  @property({ attribute: false }) view: ClassView | null = null;
  @query('tabraft-qr-dialog') private readonly dialog?: QrDialog;

  static override readonly styles = [
    controls,
    css`
      :host {
        margin-block-start: var(--gap-4);
      }
      .link {
        overflow-wrap: anywhere;
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    return html`<section aria-labelledby="heading">
        <header>
          <h2 id="heading">${text.heading}</h2>
          ${view === null ? nothing : html`<span class="small soft number" role="status">${text.followers(view.followers)}</span>`}
        </header>
        <p class="small soft">${text.about}</p>
        ${view === null ? this.#button(text.open, { kind: 'open-class' }) : this.#open(view)}
      </section>
      <tabraft-qr-dialog follows></tabraft-qr-dialog>`;
  }

  #open({ link, followers }: ClassView): unknown {
    return html`<p class="link small mono">${link}</p>
      <div class="row">
        <wa-button appearance="outlined" @click=${() => void this.dialog?.show(link)}
          >${icon('qr', 'start')}${text.classCode}</wa-button
        >
        <wa-button
          appearance="outlined"
          ?disabled=${followers === 0}
          @click=${() => this.#ask({ kind: 'form-groups' })}
          >${text.groups}</wa-button
        >
        ${this.#button(text.end, { kind: 'close-class' })}
      </div>
      <p class="small soft">${text.aboutGroups}</p>`;
  }

  #button(label: string, action: Action): unknown {
    return html`<div class="row">
      <wa-button appearance="outlined" @click=${() => this.#ask(action)}>${label}</wa-button>
    </div>`;
  }

  #ask(action: Action): void {
    this.dispatchEvent(new ActionEvent(action));
  }
}

/** The Invite view, loaded on demand. */
