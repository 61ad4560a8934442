import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import type { LabInstruction } from '../model/api.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import type { OperationRecord } from '../model/operation.ts';
import { latestOutcome } from './outcome.ts';
import { TabMemory } from '../common/tab-memory.ts';
import * as text from '../texts/use.ts';

interface Row {
  id: number;
  op: LabInstruction['op'];
  key: string;
  text: string;
  isAbsent: boolean;
}

/** A list of ASSERT and SET rows that is applied as a whole or not at all. */
@customElement('tabraft-transaction-form')
export class TransactionForm extends LitElement {
  @property({ attribute: false }) latest: OperationRecord | null = null;
  readonly #memory = new TabMemory(this, 'transaction', () => ({ rows: this.rows }));
  @state() private rows: readonly Row[] = this.#memory.before.rows ?? [
    emptyRow(1, 'ASSERT'),
    emptyRow(2, 'SET'),
  ];
  #nextId = 1 + Math.max(0, ...this.rows.map(({ id }) => id));

  static override readonly styles = [
    controls,
    css`
      form {
        display: grid;
        gap: var(--gap-2);
      }
      li {
        display: grid;
        grid-template-columns: 6.5rem minmax(0, 1fr) auto;
        gap: var(--gap-2);
        align-items: center;
        padding-block-end: var(--gap-2);
        border-block-end: 1px solid var(--line);
      }
      ol {
        display: grid;
        gap: var(--gap-2);
      }
      .remove {
        --wa-form-control-padding-inline: 0;
        inline-size: var(--control);
        grid-column: 3;
        grid-row: 1;
      }
      .value {
        grid-column: 1 / 3;
      }
    `,
  ];

  override render(): unknown {
    return html`
      <form @submit=${this.#submit} aria-label=${text.transaction}>
        <ol>
          ${repeat(
            this.rows,
            ({ id }) => id,
            (row, index) => this.#renderRow(row, index + 1),
          )}
        </ol>
        <div class="row">
          <wa-button appearance="plain" data-repeatable @click=${this.#addRow}
            >${icon('add', 'start')}${text.addRow}</wa-button
          >
          <wa-button type="submit" appearance="outlined" ?disabled=${this.rows.length === 0}
            >${text.run}</wa-button
          >
        </div>
      </form>
      ${latestOutcome(this.latest, text.hint)}
    `;
  }

  #renderRow(row: Row, number: number): unknown {
    const edit = (change: Partial<Row>): void => this.#edit(row.id, change);
    return html`<li>
      <select
        aria-label=${text.instructionOf(number)}
        .value=${row.op}
        @change=${(event: Event) => edit({ op: valueOf(event) as Row['op'] })}
      >
        <option value="ASSERT">ASSERT</option>
        <option value="SET">SET</option>
      </select>
      <wa-input
        class="unlabelled"
        required
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        placeholder=${text.rowKey}
        label=${text.keyOf(number)}
        .value=${row.key}
        @input=${(event: Event) => edit({ key: valueOf(event) })}
      ></wa-input>
      <wa-input
        class="unlabelled value"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        label=${text.valueOf(number)}
        placeholder=${row.isAbsent ? text.absent : text.rowValue}
        .value=${row.isAbsent ? '' : row.text}
        ?disabled=${row.isAbsent}
        @input=${(event: Event) => edit({ text: valueOf(event) })}
      ></wa-input>
      <label class="check">
        <input
          type="checkbox"
          aria-label=${text.absentOf(number)}
          .checked=${row.isAbsent}
          @change=${(event: Event) => edit({ isAbsent: (event.currentTarget as HTMLInputElement).checked })}
        />
        ${text.absent}
      </label>
      <wa-button
        class="remove"
        appearance="plain"
        title=${text.deleteRow(number)}
        @click=${() => this.#removeRow(row.id)}
        >${icon('failed')}<span class="hidden-text">${text.deleteRow(number)}</span></wa-button
      >
    </li>`;
  }

  #edit(id: number, change: Partial<Row>): void {
    this.rows = this.rows.map((row) => (row.id === id ? { ...row, ...change } : row));
  }

  readonly #addRow = async (): Promise<void> => {
    this.rows = [...this.rows, emptyRow(this.#nextId, 'SET')];
    this.#nextId += 1;
    await this.updateComplete;
    const field = this.renderRoot.querySelector<WaInput>('li:last-child wa-input');
    await field?.updateComplete;
    field?.focus();
  };

  /** The focused button is removed with its row, so move focus. Otherwise it would jump to the top of the page. */
  #removeRow(id: number): void {
    this.rows = this.rows.filter((row) => row.id !== id);
    this.renderRoot.querySelector<HTMLElement>('form .row wa-button')?.focus();
  }

  readonly #submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const instructions = this.rows.map(({ op, key, text: value, isAbsent }) => ({
      op,
      key,
      val: isAbsent ? null : value,
    }));
    this.dispatchEvent(
      new ActionEvent({ kind: 'operation', operation: { kind: 'transaction', instructions } }),
    );
  };
}

function emptyRow(id: number, op: Row['op']): Row {
  return { id, op, key: '', text: '', isAbsent: false };
}

function valueOf(event: Event): string {
  return (event.currentTarget as HTMLSelectElement | WaInput).value ?? '';
}
