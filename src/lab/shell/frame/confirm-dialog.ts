import { LitElement, css, html } from 'lit';
import { customElement, query, state } from 'lit/decorators.js';
import type { Confirmation } from '../../texts/confirmation.ts';
import { controls } from '../../common/look/controls.ts';
import { dialogFrame } from '../../common/look/dialog-styles.ts';
import * as actions from '../../texts/actions.ts';

/** Confirms an action that is hard to undo. Focus starts on Cancel, and is restored when the dialog closes. */
@customElement('tabraft-confirm-dialog')
export class ConfirmDialog extends LitElement {
  @state() private question: Confirmation | null = null;
  @query('dialog') private readonly dialog?: HTMLDialogElement;
  #respond: ((isConfirmed: boolean) => void) | null = null;

  static override readonly styles = [
    controls,
    dialogFrame,
    css`
      dialog {
        inline-size: min(30rem, calc(100vw - 2rem));
        padding: var(--gap-5);
      }
      p {
        margin-block: var(--gap-3) var(--gap-5);
      }
      .row {
        justify-content: end;
      }
    `,
  ];

  /** Resolves to false if the user cancels or presses Escape, or if another question replaces this one. */
  async ask(question: Confirmation): Promise<boolean> {
    this.#respond?.(false);
    this.question = question;
    await this.updateComplete;
    this.dialog?.showModal();
    return new Promise((resolve) => {
      this.#respond = resolve;
    });
  }

  override render(): unknown {
    return html`
      <dialog aria-labelledby="title" aria-describedby="text" @close=${this.#onClose}>
        <h2 id="title">${this.question?.title}</h2>
        <p id="text">${this.question?.text}</p>
        <form method="dialog" class="row">
          <wa-button type="submit" appearance="outlined" value="no" autofocus>${actions.cancel}</wa-button>
          <wa-button type="submit" variant="danger" appearance="outlined" value="yes"
            >${this.question?.confirmLabel}</wa-button
          >
        </form>
      </dialog>
    `;
  }

  readonly #onClose = (): void => {
    this.#respond?.(this.dialog?.returnValue === 'yes');
    this.#respond = null;
    if (this.dialog) this.dialog.returnValue = '';
  };
}
