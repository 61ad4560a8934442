import type WaButton from '@awesome.me/webawesome/dist/components/button/button.js';
import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { isBuiltIn, TRAITS } from '../../harness/cluster/algorithms.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import type { PageOperation, OperationRecord } from '../model/operation.ts';
import type { Algorithm } from './operation.ts';
import { methodForm } from './load-method-form.ts';
import { latestOutcome } from './outcome.ts';
import { TabMemory } from '../common/tab-memory.ts';
import { SHOWN_CHARACTERS } from '../texts/format.ts';
import { longValueOf, wholeValue, wholeValueStyles } from '../common/whole-value.ts';
import * as text from '../texts/use.ts';

/** A text field for a value that may also be absent. The form reads `value`: a string or null. */
@customElement('tabraft-value-field')
class ValueField extends LitElement {
  static override readonly shadowRootOptions = { ...LitElement.shadowRootOptions, delegatesFocus: true };

  @property({ attribute: false }) label = '';
  /** The accessible name of the checkbox for null. It contains its visible word, "absent". */
  @property({ attribute: false }) absentLabel = '';
  @state() private text = '';
  @state() private isAbsent = false;

  static override readonly styles = [
    controls,
    css`
      .field {
        grid-template-columns: minmax(0, 1fr);
      }
      .field > * {
        grid-area: 1 / 1;
      }
      wa-input::part(label) {
        min-block-size: 1.6rem;
        align-items: center;
      }
      /* Overlays the end of the label's line. */
      .check {
        z-index: 1;
        align-self: start;
        justify-self: end;
      }
    `,
  ];

  get value(): string | null {
    return this.isAbsent ? null : this.text;
  }

  set value(value: string | null) {
    this.isAbsent = value === null;
    this.text = value ?? '';
  }

  override render(): unknown {
    return html`
      <div class="field">
        <label class="check">
          <input
            type="checkbox"
            aria-label=${this.absentLabel}
            .checked=${this.isAbsent}
            @change=${this.#toggle}
          />
          ${text.absent}
        </label>
        <wa-input
          label=${this.label}
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
          .value=${this.text}
          ?disabled=${this.isAbsent}
          placeholder=${this.isAbsent ? text.absent : ''}
          @input=${this.#edit}
          @keydown=${this.#submitOnEnter}
        ></wa-input>
      </div>
    `;
  }

  readonly #toggle = (event: Event): void => {
    this.isAbsent = (event.currentTarget as HTMLInputElement).checked;
  };

  readonly #edit = (event: Event): void => {
    this.text = (event.currentTarget as WaInput).value ?? '';
  };

  /** Forwards Enter as an event, because a field in a shadow root is not part of the outer form. */
  readonly #submitOnEnter = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || event.isComposing) return;
    this.dispatchEvent(new CustomEvent('enter'));
  };
}

type Kind = 'get' | 'put' | 'put-cut-off' | 'put-ephemeral' | 'cas' | 'delete';

/** A form for single-key operations. Incoming data never overwrites the user's input. */
@customElement('tabraft-key-value-form')
export class KeyValueForm extends LitElement {
  @property({ attribute: false }) latest: OperationRecord | null = null;
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @property({ attribute: false }) hasCas = true;
  /** A module's workload, whose methods replace the form. */
  @property({ attribute: false }) workload: string | null = null;

  readonly #memory = new TabMemory(this, 'key-value', () => ({
    key: this.key?.value ?? '',
    value: this.valueField?.value ?? null,
    expected: this.expectedField?.value ?? null,
    consistency: this.consistency?.value ?? '',
  }));

  @query('#key') private readonly key?: WaInput;
  @query('#value') private readonly valueField?: ValueField;
  @query('#expected') private readonly expectedField?: ValueField;
  @query('#consistency') private readonly consistency?: HTMLSelectElement;

  static override readonly styles = [
    controls,
    wholeValueStyles,
    css`
      form:not([hidden]) {
        display: grid;
        grid-template-columns: repeat(2, minmax(0, 1fr));
        gap: var(--gap-3);
        align-items: end;
      }
      wa-input::part(label) {
        min-block-size: 1.6rem;
        align-items: center;
      }
      .buttons {
        grid-column: 1 / -1;
      }
      .more {
        display: grid;
        gap: var(--gap-3);
        padding-block-start: var(--gap-3);
      }
      .read {
        display: flex;
      }
      .read wa-button::part(button) {
        border-start-end-radius: 0;
        border-end-end-radius: 0;
      }
      .read select {
        inline-size: auto;
        border-color: var(--wa-color-neutral-border-loud);
        border-inline-start: none;
        border-start-start-radius: 0;
        border-end-start-radius: 0;
      }
      @media (max-width: 40rem) {
        .key,
        #value {
          grid-column: 1 / -1;
        }
      }
    `,
  ];

  override render(): unknown {
    const { hasLog } = TRAITS[this.algorithm];
    const { key = '', value = '', expected = '', consistency } = this.#memory.before;
    return html`
      ${methodForm(this.workload)}
      <form ?hidden=${this.workload !== null} @submit=${this.#submit}>
        <wa-input
          id="key"
          class="key"
          label=${text.key}
          required
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
          .value=${key}
        ></wa-input>
        <tabraft-value-field
          id="value"
          .label=${text.value}
          .absentLabel=${text.setAbsent}
          .value=${value}
          @enter=${() => this.#enter('put')}
        ></tabraft-value-field>
        <div class="row buttons">
          <div class="read">
            <wa-button type="submit" appearance="outlined" value="get">${text.get}</wa-button>
            <select id="consistency" aria-label=${text.consistency} ?disabled=${!hasLog}>
              <option value="linearizable">${text.linearizable}</option>
              <option value="local" ?selected=${consistency === 'local'}>
                ${hasLog ? text.local : text.linearizable}
              </option>
            </select>
          </div>
          <wa-button type="submit" variant="brand" value="put">${text.put}</wa-button>
          <wa-button type="submit" variant="danger" appearance="outlined" value="delete"
            >${text.remove}</wa-button
          >
          <wa-button type="submit" appearance="outlined" value="put-cut-off">${text.putCutOff}</wa-button>
        </div>
        <details class="buttons">
          <summary>${text.moreOfRaft}</summary>
          <div class="more">
            <tabraft-value-field
              id="expected"
              .label=${text.expected}
              .absentLabel=${text.expectAbsent}
              .value=${expected}
              @enter=${() => this.#enter('cas')}
            ></tabraft-value-field>
            <div class="row">
              <wa-button type="submit" appearance="outlined" value="cas" ?disabled=${!this.hasCas}
                >${text.compareAndSet}</wa-button
              >
              <wa-button type="submit" appearance="outlined" value="put-ephemeral" ?disabled=${!hasLog}
                >${text.putEphemeral}</wa-button
              >
            </div>
            <p class="small soft">${text.aboutEphemeral}</p>
          </div>
        </details>
      </form>
      ${latestOutcome(this.latest, this.workload === null ? text.hints[this.algorithm] : text.aboutWorkload(this.workload))}
      ${wholeValue(longValueOf(this.latest?.result?.outcome, SHOWN_CHARACTERS))}
    `;
  }

  #enter(kind: Kind): void {
    this.renderRoot.querySelector<WaButton>(`wa-button[value="${kind}"]`)?.click();
  }

  /** Runs the chosen operation. `event.submitter` is a native button to which `wa-button` has copied its value. */
  readonly #submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const kind = event.submitter instanceof HTMLButtonElement ? event.submitter.value : 'get';
    this.dispatchEvent(new ActionEvent({ kind: 'operation', operation: this.#operation(kind as Kind) }));
  };

  #operation(kind: Kind): PageOperation {
    const key = this.key?.value ?? '';
    const value = this.valueField?.value ?? null;
    const { algorithm } = this;
    switch (kind) {
      case 'get':
        return {
          kind,
          algorithm,
          key,
          consistency:
            TRAITS[algorithm].hasLog && this.consistency?.value === 'local' ? 'local' : 'linearizable',
        };
      case 'put':
        return { kind, algorithm, key, value };
      case 'put-ephemeral':
        return { kind: 'put', algorithm, key, value, isEphemeral: value !== null };
      case 'put-cut-off':
        return { kind: 'put', algorithm, key, value, isCutOff: true };
      case 'cas':
        return {
          kind,
          ...(!isBuiltIn(algorithm) && { algorithm }),
          key,
          expected: this.expectedField?.value ?? null,
          value,
        };
      case 'delete':
        return { kind, algorithm, key };
    }
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-key-value-form': KeyValueForm;
  }
}
