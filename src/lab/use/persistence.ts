import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import type { PersistenceView } from '../model/view.ts';
import * as text from '../texts/use.ts';

/** Shows whether the browser may evict this tab's replica, and lets the user request persistent storage. */
@customElement('tabraft-keeping')
export class PersistenceNotice extends LitElement {
  @property({ attribute: false }) keeping: PersistenceView = { state: 'unknown', isDeletedUnused: false };

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        gap: var(--gap-2);
      }
      .state {
        display: flex;
        flex-wrap: wrap;
        align-items: center;
        gap: var(--gap-2) var(--gap-4);
      }
      .state > p {
        flex: 1 1 16rem;
      }
    `,
  ];

  override render(): unknown {
    const { state, isDeletedUnused } = this.keeping;
    return html`
      ${state === 'unknown' ? nothing : this.#renderState(state)}
      ${
        isDeletedUnused
          ? html`<p class="small"><span class="doubt">${icon('warning')}</span> ${text.safari}</p>`
          : nothing
      }
    `;
  }

  #renderState(state: Exclude<PersistenceView['state'], 'unknown'>): unknown {
    if (state === 'kept')
      return html`<p class="small soft" role="status">
        <span class="good">${icon('ok')}</span> ${text.kept}
      </p>`;
    return html`<div class="state">
      <p class="small soft" role="status">
        ${
          state === 'refused'
            ? html`<span class="doubt">${icon('failed')}</span> ${text.refused}`
            : text.atRisk
        }
      </p>
      <wa-button
        appearance="outlined"
        size="s"
        @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'keep-data' }))}
        >${state === 'refused' ? text.askAgain : text.ask}</wa-button
      >
    </div>`;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-keeping': PersistenceNotice;
  }
}
