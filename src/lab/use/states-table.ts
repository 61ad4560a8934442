import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { controls } from '../common/look/controls.ts';
import { formatValue } from '../texts/format.ts';
import type { StatesView } from './local-states.ts';
import * as text from '../texts/use.ts';

/** Asks the page to show only the keys that contain the given string. */
export class FilterKeysEvent extends CustomEvent<string> {
  constructor(filter: string) {
    super('tabraft-filter-keys', { detail: filter, bubbles: true, composed: true });
  }
}

/** A table of the keys and values in this tab's replica. */
@customElement('tabraft-states-table')
export class StatesTable extends LitElement {
  @property({ attribute: false }) states: StatesView = { kind: 'empty' };
  /** Whether the rows are a module's stored values, which are JSON. */
  @property({ attribute: false }) isOfModule = false;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        align-content: start;
        gap: var(--gap-2);
      }
      .head {
        display: flex;
        flex-wrap: wrap;
        align-items: center;
        justify-content: space-between;
        gap: var(--gap-2) var(--gap-4);
      }
      .head wa-input {
        inline-size: 10rem;
      }
      /* The count has its own line, so that new keys cause no layout shift. */
      .count {
        display: block;
        min-block-size: 1lh;
      }
      .scroller {
        max-block-size: 15rem;
      }
      table {
        inline-size: 100%;
        table-layout: fixed;
        border-collapse: collapse;
      }
      th,
      td {
        text-align: start;
        vertical-align: top;
        padding: 0.25rem var(--gap-3);
        overflow-wrap: anywhere;
        font-weight: inherit;
      }
      tbody :is(th, td) {
        white-space: pre-wrap;
      }
      thead th {
        position: sticky;
        inset-block-start: 0;
        background: var(--ground);
        box-shadow: 0 1px var(--line);
        color: var(--ink-soft);
      }
      thead th:first-child {
        inline-size: 35%;
      }
      tbody tr + tr {
        border-block-start: 1px solid var(--line);
      }
      .nothing {
        padding: var(--gap-1) var(--gap-3);
      }
    `,
  ];

  override render(): unknown {
    const { states } = this;
    const { rows, matching, total } = states.kind === 'read' ? states : NOTHING;
    return html`
      <div class="head">
        <h3 id="heading">${this.isOfModule ? text.storage : text.copy}</h3>
        <wa-input
          class="unlabelled"
          type="search"
          label=${text.filter}
          placeholder=${text.filter}
          autocomplete="off"
          spellcheck="false"
          @input=${this.#onFilter}
        ></wa-input>
      </div>
      <p class="small soft">
        ${this.isOfModule ? text.aboutStorage : text.readLocally}
        <span class="count">${states.kind === 'read' ? text.count(rows.length, matching, total) : ''}</span>
      </p>
      <div class="scroller small" role="region" aria-labelledby="heading" tabindex="0">
        ${states.kind === 'failed' ? html`<p class="nothing bad">${text.failed(states.reason)}</p>` : nothing}
        ${
          states.kind !== 'failed' && rows.length === 0
            ? html`<p class="nothing soft">${this.#emptyText(total)}</p>`
            : nothing
        }
        ${rows.length === 0 ? nothing : tableOf(rows, this.isOfModule ? formatJson : formatValue)}
      </div>
    `;
  }

  #emptyText(total: number): string {
    if (this.states.kind !== 'read') return text.notRead;
    return total === 0 ? text.noKeys : text.noMatch;
  }

  readonly #onFilter = (event: Event): void => {
    this.dispatchEvent(new FilterKeysEvent((event.currentTarget as WaInput).value ?? ''));
  };
}

const NOTHING: StatesExcerpt = { rows: [], matching: 0, total: 0 };

function tableOf(rows: StatesExcerpt['rows'], format: (begin: string, length: number) => string): unknown {
  return html`<table>
    <thead>
      <tr>
        <th scope="col">${text.key}</th>
        <th scope="col">${text.value}</th>
      </tr>
    </thead>
    <tbody>
      ${repeat(
        rows,
        ({ key }) => key,
        ({ key, begin, length }) =>
          html`<tr>
            <th scope="row" class="mono">${shorten(key)}</th>
            <td class="mono">${format(begin, length)}</td>
          </tr>`,
      )}
    </tbody>
  </table>`;
}

function formatJson(begin: string, length: number): string {
  return length > begin.length ? text.shortened(begin, length) : begin;
}

/** Puts a key in quotes if it would be unclear without them. */
function shorten(key: string): string {
  if (key.trim() !== key || key === '') return formatValue(key);
  return key.length <= 80 ? key : text.shortened(key.slice(0, 80), key.length);
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-states-table': StatesTable;
  }
  interface HTMLElementEventMap {
    'tabraft-filter-keys': FilterKeysEvent;
  }
}
