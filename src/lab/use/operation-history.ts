import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import { controls } from '../common/look/controls.ts';
import { timeOfDay } from '../common/time-labels.ts';
import type { OperationRecord } from '../model/operation.ts';
import { describeOperation } from '../texts/use.ts';
import * as text from '../texts/use.ts';
import { outcomeView, whyView } from './outcome.ts';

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

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-operation-history': OperationHistory;
  }
}
