import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import type { ClassView } from '../model/classroom.ts';
import * as text from '../texts/invite.ts';
import { ActionEvent, type Action } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import './qr-dialog.ts';
import type { QrDialog } from './qr-dialog.ts';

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

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-class-panel': ClassPanel;
  }
}
