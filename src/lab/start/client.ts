import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import { TRAITS } from '../../harness/cluster/algorithms.ts';
import { repeat } from '../common/look/repeat.ts';
import type { Algorithm } from '../model/api.ts';
import { ActionEvent } from '../common/action.ts';
import { endOf } from '../common/entry-label.ts';
import { controls } from '../common/look/controls.ts';
import { plainInputs } from '../common/look/plain-inputs.ts';
import { methodForm } from '../use/load-method-form.ts';
import { algorithmOfOperation, type PageOperation, type OperationRecord } from '../model/operation.ts';
import { storeOfRead, TONES } from '../use/outcome.ts';
import { TabMemory } from '../common/tab-memory.ts';
import { formatMs } from '../texts/format.ts';
import { meanings } from '../texts/common.ts';
import { longValueOf, wholeValue, wholeValueStyles } from '../common/whole-value.ts';
import { describeOperation } from '../texts/use.ts';
import * as form from '../texts/use.ts';
import { startStyles } from './styles.ts';
import * as text from '../texts/start.ts';

const SHOWN_CALLS = 3;
/** How many characters of a read's call and value fit on one line. */
const LINE_ROOM = 24;
/** The maximum displayed length of a key, which leaves space for its value on the same line. */
const KEY_ROOM = 9;
const FIRST_KEY = 'x';
const FIRST_VALUE = 'hello';

/** A form with Put and Get buttons, and a list of this tab's latest calls. */
@customElement('tabraft-client')
export class ClientPanel extends LitElement {
  /** The user's operations, newest first. */
  @property({ attribute: false }) records: readonly OperationRecord[] = [];
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  /** A module's workload, whose methods replace Put and Get. */
  @property({ attribute: false }) workload: string | null = null;
  @property({ attribute: false }) hasLeader = true;
  @property({ attribute: false }) heading = text.client;
  @query('.key') private readonly keyField?: HTMLInputElement;
  @query('.value') private readonly valueField?: HTMLInputElement;

  readonly #memory = new TabMemory(this, 'client', () => this.#typed);

  static override readonly styles = [
    controls,
    startStyles,
    plainInputs,
    wholeValueStyles,
    css`
      form:not([hidden]) {
        display: grid;
        grid-template-columns: minmax(0, 1fr) minmax(0, 2fr) auto auto;
        gap: 0.375rem;
      }
      /* Reserves space for three calls, so that the tour stays in place. */
      .calls {
        min-block-size: 3lh;
        line-height: 1.5rem;
      }
      li {
        display: flex;
        justify-content: space-between;
        gap: var(--gap-3);
        block-size: 1lh;
        white-space: nowrap;
        animation: arrive 200ms ease-out;
      }
      .call {
        overflow: hidden;
        text-overflow: ellipsis;
        font-family: var(--mono);
      }
      .reason {
        display: -webkit-box;
        overflow: hidden;
        -webkit-box-orient: vertical;
        -webkit-line-clamp: 2;
      }
      strong {
        font-weight: 600;
      }
      @keyframes arrive {
        from {
          translate: 0 -0.375rem;
        }
      }
    `,
  ];

  get #typed(): { key: string; value: string } {
    return { key: this.keyField?.value ?? FIRST_KEY, value: this.valueField?.value ?? FIRST_VALUE };
  }

  override render(): unknown {
    const { key = FIRST_KEY, value = FIRST_VALUE } = this.#memory.before;
    const [record] = this.records;
    const newest = record?.result?.outcome;
    const long =
      record === undefined
        ? null
        : longValueOf(newest, Math.max(0, LINE_ROOM - briefly(record.operation).length));
    // An error message or a long value replaces the older calls.
    const reason = newest === undefined || newest.outcome === 'ok' ? null : newest.reason;
    const store = record === undefined || long !== null ? null : storeOfRead(record);
    const lines = store === null ? SHOWN_CALLS : SHOWN_CALLS - 1;
    const shown = this.records.slice(0, reason === null && long === null ? lines : 1);
    return html`<section aria-labelledby="heading">
      <h2 id="heading">${this.heading}</h2>
      ${methodForm(this.workload)}
      <form
        ?hidden=${this.workload !== null}
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        @submit=${this.#submit}
      >
        <input class="key" aria-label=${form.key} placeholder=${form.key} required value=${key} />
        <input class="value" aria-label=${form.value} placeholder=${form.value} value=${value} />
        <wa-button type="submit" variant="brand" value="put">${form.put}</wa-button>
        <wa-button type="submit" appearance="outlined" value="get">${form.get}</wa-button>
        <!-- Enter submits a form with two fields only through a native button. -->
        <button hidden value="put"></button>
      </form>
      <div class="calls small" role="log" aria-label=${text.calls}>
        ${
          shown.length === 0
            ? html`<p class="soft">${this.workload === null ? text.noCalls : text.noMethodCalls}</p>`
            : html`<ol>
                ${repeat(
                  shown,
                  ({ id }) => id,
                  (one) => callRow(one, long === null, this.hasLeader),
                )}
              </ol>`
        }
        ${reason === null ? nothing : html`<p class="reason soft" title=${reason}>${reason}</p>`}
        ${store === null ? nothing : html`<p class="soft">${store}</p>`} ${wholeValue(long)}
      </div>
    </section>`;
  }

  /** Runs the chosen operation. `event.submitter` is a native button to which `wa-button` has copied its value. */
  readonly #submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const { key, value } = this.#typed;
    const isGet = event.submitter instanceof HTMLButtonElement && event.submitter.value === 'get';
    const operation: PageOperation = isGet
      ? { kind: 'get', algorithm: this.algorithm, key, consistency: 'linearizable' }
      : { kind: 'put', algorithm: this.algorithm, key, value };
    this.dispatchEvent(new ActionEvent({ kind: 'operation', operation }));
  };
}

function callRow({ operation, result }: OperationRecord, showsValue: boolean, hasLeader: boolean): unknown {
  const needsLeader = !hasLeader && TRAITS[algorithmOfOperation(operation)].hasLeader;
  const outcome = result?.outcome;
  const found = showsValue && outcome !== undefined ? text.returned(outcome) : nothing;
  return html`<li aria-atomic="true">
    <span class="call" title=${describeOperation(operation)}>${briefly(operation)} ${found}</span>
    ${result === null ? html`<span class="soft">${needsLeader ? text.waitsForLeader : text.waits}</span>` : resultView(result)}
  </li>`;
}

function briefly(operation: PageOperation): string {
  return describeOperation(
    'key' in operation ? { ...operation, key: endOf(operation.key, KEY_ROOM) } : operation,
  );
}

function resultView({ outcome, durationMs }: NonNullable<OperationRecord['result']>): unknown {
  const word = outcome.outcome;
  const meaning = outcome.outcome === 'ok' ? meanings.ok : `${meanings[word]}. ${outcome.reason}`;
  return html`<span class="number ${TONES[word]}" title=${meaning}
    ><strong>${word}</strong> · ${formatMs(durationMs)}</span
  >`;
}
