import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { hasLog } from '../model/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { controls } from '../common/look/controls.ts';
import type { OperationRecord } from '../model/operation.ts';
import type { PersistenceView } from '../model/view.ts';
import './persistence.ts';
import './key-value-form.ts';
import type { StatesView } from './local-states.ts';
import type { LocksView } from './lock-requests.ts';
import './locks.ts';
import './operation-history.ts';
import './states-table.ts';
import './transaction-form.ts';
import * as text from '../texts/use.ts';
import * as views from '../texts/views.ts';

/** The Data section: key-value operations, their outcomes, and this tab's replica. */
@customElement('tabraft-data')
export class Data extends LitElement {
  /** The user's operations, newest first. */
  @property({ attribute: false }) records: readonly OperationRecord[] = [];
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @property({ attribute: false }) hasCas = true;
  @property({ attribute: false }) states: StatesView = { kind: 'empty' };
  /** The cluster's locks, or null if this kind of cluster does not support them. */
  @property({ attribute: false }) locks: LocksView | null = { rows: [], notice: null };
  @property({ attribute: false }) keeping: PersistenceView | null = null;

  static override readonly styles = [
    controls,
    css`
      details {
        border-block-start: 1px solid var(--line);
        padding-block-start: var(--gap-3);
      }
      details > :not(summary) {
        margin-block-start: var(--gap-3);
      }
      [hidden] {
        display: none;
      }
      .views {
        display: grid;
        grid-template-columns: repeat(auto-fit, minmax(min(100%, 19rem), 1fr));
        gap: var(--gap-4);
        border-block-start: 1px solid var(--line);
        padding-block-start: var(--gap-4);
      }
    `,
  ];

  override render(): unknown {
    const latestOf = (isTransaction: boolean): OperationRecord | null =>
      this.records.find(({ operation }) => (operation.kind === 'transaction') === isTransaction) ?? null;
    // The replica table, transactions and locks all depend on Raft's log.
    const lacksLog = !hasLog(this.algorithm);
    return html`
      <section aria-labelledby="heading">
        <header>
          <h2 id="heading">${views.data}</h2>
        </header>
        <tabraft-key-value-form
          .algorithm=${this.algorithm}
          .hasCas=${this.hasCas}
          .latest=${latestOf(false)}
        ></tabraft-key-value-form>
        <div class="views">
          <tabraft-states-table ?hidden=${lacksLog} .states=${this.states}></tabraft-states-table>
          <tabraft-operation-history .records=${this.records}></tabraft-operation-history>
        </div>
        <details ?hidden=${lacksLog}>
          <summary>${text.transaction}</summary>
          <tabraft-transaction-form .latest=${latestOf(true)}></tabraft-transaction-form>
        </details>
        <details ?hidden=${lacksLog || this.locks === null}>
          <summary>${text.locks}</summary>
          ${this.locks === null ? null : html`<tabraft-locks .locks=${this.locks}></tabraft-locks>`}
        </details>
        ${this.keeping === null ? null : html`<tabraft-keeping .keeping=${this.keeping}></tabraft-keeping>`}
      </section>
    `;
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-data': Data;
  }
}
