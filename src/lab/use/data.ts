import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import '@awesome.me/webawesome/dist/components/input/input.js';
import { hasLog, isBuiltIn } from '../../harness/cluster/algorithms.ts';
import type { Algorithm } from '../model/api.ts';
import { controls } from '../common/look/controls.ts';
import { algorithmOfOperation, type OperationRecord } from '../model/operation.ts';
import type { PersistenceView } from '../model/view.ts';
import './key-value-form.ts';
import type { StatesView } from './local-states.ts';
import type { LocksView } from './lock-requests.ts';
import './locks.ts';
import './states-table.ts';
import './transaction-form.ts';
import { describeOperation } from '../texts/use.ts';
import * as text from '../texts/use.ts';
import * as views from '../texts/views.ts';
import { repeat } from '../common/look/repeat.ts';
import { timeOfDay } from '../common/time-labels.ts';
import { outcomeView, whyView } from './outcome.ts';
import { ActionEvent } from '../common/action.ts';
import { icon } from '../common/look/icons.ts';

/** The last operations of this tab's user, the newest first. */
@customElement('tabraft-operation-history')
export class OperationHistory extends LitElement {
  @property({ attribute: false }) records: readonly OperationRecord[] = [];

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        align-content: start;
        gap: var(--gap-2);
      }
      .scroller {
        max-block-size: 15rem;
        padding: var(--gap-1) var(--gap-3);
      }
      li {
        padding-block: var(--gap-1);
        overflow-wrap: anywhere;
      }
      li + li {
        border-block-start: 1px solid var(--line);
      }
      .what {
        display: flex;
        justify-content: space-between;
        gap: var(--gap-3);
      }
      .what .number {
        flex: none;
      }
      wa-button[aria-disabled='true'] {
        margin-inline-end: var(--gap-2);
        opacity: 0.5;
      }
      .outcome > * {
        margin-inline-end: var(--gap-2);
      }
    `,
  ];

  override render(): unknown {
    return html`
      <h3 id="heading">${text.lastOperations}</h3>
      <div class="scroller small" role="region" aria-labelledby="heading" tabindex="0">
        ${this.records.length === 0 ? html`<p class="soft">${text.nothingYet}</p>` : null}
        <ol>
          ${repeat(this.records, ({ id }) => id, recordRow)}
        </ol>
      </div>
    `;
  }
}

function recordRow(record: OperationRecord): unknown {
  return html`<li>
    <div class="what">
      <span class="mono">${describeOperation(record.operation)}</span>
      <span class="soft number">${timeOfDay(record.startedAt)}</span>
    </div>
    <div class="outcome">${outcomeView(record)}</div>
    ${whyView(record)}
  </li>`;
}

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

/** The Data section: key-value operations, their outcomes, and this tab's replica. */
@customElement('tabraft-data')
export class Data extends LitElement {
  /** The user's operations, newest first. */
  @property({ attribute: false }) records: readonly OperationRecord[] = [];
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @property({ attribute: false }) hasCas = true;
  @property({ attribute: false }) workload: string | null = null;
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
    const isOfModule = !isBuiltIn(this.algorithm);
    const records = this.records.filter(
      ({ operation }) => algorithmOfOperation(operation) === this.algorithm,
    );
    const latestOf = (isTransaction: boolean): OperationRecord | null =>
      records.find(({ operation }) => (operation.kind === 'transaction') === isTransaction) ?? null;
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
          .workload=${this.workload}
          .latest=${latestOf(false)}
        ></tabraft-key-value-form>
        <div class="views">
          <tabraft-states-table
            ?hidden=${lacksLog && !isOfModule}
            .isOfModule=${isOfModule}
            .states=${this.states}
          ></tabraft-states-table>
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

/** The Use view, loaded on demand. */
