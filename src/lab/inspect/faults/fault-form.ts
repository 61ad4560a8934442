import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, type PropertyValues } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { FaultKind, FaultRule } from '../../model/api.ts';
import { FAULT_KINDS, FAULTS, isBlocking } from '../../../shared/config/fault-rule.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { faultSentence } from '../../texts/model.ts';
import { TabMemory } from '../../common/tab-memory.ts';
import * as actions from '../../texts/actions.ts';
import * as text from '../../texts/faults.ts';

/** Styles for the panel's rows and collapsible sections. */
export const styles = css`
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--gap-3);
    min-block-size: 3.5rem;
    padding-block: var(--gap-1);
    border-block-start: 1px solid var(--line);
    font-size: 0.875rem;
    overflow-wrap: anywhere;
  }
  summary {
    padding-block: var(--gap-2);
    border-radius: var(--radius-small);
    color: var(--ink-soft);
    font-size: 0.875rem;
    font-weight: 650;
  }
  details[open] {
    padding-block-end: var(--gap-4);
  }
`;

/** The delay range that the form suggests. */
function suggestedMs(kind: FaultKind): readonly [number, number] {
  return isBlocking(kind) ? [0, 0] : (FAULTS[kind].defaultDelayMs ?? [50, 200]);
}

/** A form that adds or edits a fault rule, with a preview of its effect. */
@customElement('tabraft-fault-form')
export class FaultForm extends LitElement {
  @property({ attribute: false }) names: string[] = [];
  @property({ attribute: false }) usedIds: string[] = [];
  /** The message types to offer. */
  @property({ attribute: false }) types: readonly string[] = [];
  /** The rule to edit, or null if the form creates a new rule. */
  @property({ attribute: false }) edited: FaultRule | null = null;
  @state() private kind: FaultKind = 'drop';
  @state() private from: readonly string[] = [];
  @state() private to: readonly string[] = [];
  @state() private isOpen = false;
  @state() private messages: readonly string[] = [];
  @state() private percent = 100;
  @state() private minMs = 50;
  @state() private maxMs = 200;

  readonly #memory = new TabMemory(this, 'fault', () => {
    const { kind, from, to, isOpen, messages, percent, minMs, maxMs } = this;
    return { kind, from, to, isOpen, messages, percent, minMs, maxMs };
  });

  constructor() {
    super();
    Object.assign(this, this.#memory.before);
  }

  static override readonly styles = [
    controls,
    styles,
    css`
      form {
        display: grid;
        grid-template-columns: repeat(3, minmax(0, 1fr));
        gap: var(--gap-3);
        padding-block-start: var(--gap-2);
      }
      .wide {
        grid-column: 1 / -1;
      }
      fieldset {
        margin: 0;
        min-inline-size: 0;
        padding: var(--gap-1) var(--gap-3) var(--gap-2);
        border: 1px solid var(--line);
        border-radius: var(--radius-small);
      }
      /* As wide as the longest message type. */
      .types {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(13.5rem, 1fr));
        overflow-wrap: anywhere;
      }
    `,
  ];

  override willUpdate(changed: PropertyValues<this>): void {
    const { edited } = this;
    if (!changed.has('edited') || edited === null) return;
    this.kind = edited.kind;
    this.from = [edited.from ?? []].flat();
    this.to = [edited.to ?? []].flat();
    this.messages = edited.messages ?? [];
    // Round away the error of the multiplication: 100 * 0.07 is 7.000000000000001.
    this.percent = Number((100 * (edited.probability ?? 1)).toPrecision(12));
    [this.minMs, this.maxMs] = edited.delayMs ?? suggestedMs(edited.kind);
    this.isOpen = true;
  }

  override render(): unknown {
    const { edited } = this;
    return html`
      <details
        .open=${this.isOpen}
        @toggle=${(event: Event) => (this.isOpen = (event.currentTarget as HTMLDetailsElement).open)}
      >
        <summary>${edited === null ? text.addOrEdit : text.editRule(edited.id)}</summary>
        <slot></slot>
        <form @submit=${this.#submit}>
          <div class="field">
            <label class="label" for="kind">${text.kind}</label>
            <select
              id="kind"
              .value=${this.kind}
              @change=${(event: Event) => this.#choose(valueOf(event) as FaultKind)}
            >
              ${FAULT_KINDS.map((kind) => html`<option value=${kind} ?selected=${kind === this.kind}>${kind}</option>`)}
            </select>
          </div>
          ${this.#renderNumber(text.chance, this.percent, 1, 100, (value) => (this.percent = value))}
          ${isBlocking(this.kind) ? null : this.#renderBounds()}
          ${this.#renderChoices(text.from, this.names, this.from, (names) => (this.from = names))}
          ${this.#renderChoices(text.to, this.names, this.to, (names) => (this.to = names))}
          ${this.#renderTypes()}
          <p class="wide small soft">${text.preview(faultSentence(this.#rule()))}</p>
          <div class="row wide">
            <wa-button type="submit" appearance="outlined"
              >${edited === null ? text.add : text.change}</wa-button
            >
            ${
              edited === null
                ? null
                : html`<wa-button appearance="outlined" @click=${() => this.#done()}
                    >${actions.cancel}</wa-button
                  >`
            }
          </div>
        </form>
      </details>
    `;
  }

  #renderBounds(): unknown {
    return html`
      ${this.#renderNumber(text.atLeast, this.minMs, 0, 60_000, (value) => (this.minMs = value))}
      ${this.#renderNumber(text.atMost, this.maxMs, this.minMs, 60_000, (value) => (this.maxMs = value))}
    `;
  }

  #renderNumber(
    label: string,
    value: number,
    min: number,
    max: number,
    change: (value: number) => void,
  ): unknown {
    return html`<wa-input
      label=${label}
      type="number"
      required
      step="1"
      min=${min}
      max=${max}
      .value=${String(value)}
      @change=${(event: Event) => change(Number(valueOf(event)))}
    ></wa-input>`;
  }

  #renderTypes(): unknown {
    return this.#renderChoices(
      text.messages,
      // Keep a selected type that is no longer offered, so that the user can deselect it.
      [...new Set([...this.types, ...this.messages])],
      this.messages,
      (types) => (this.messages = types),
    );
  }

  #renderChoices(
    legend: string,
    choices: readonly string[],
    chosen: readonly string[],
    choose: (chosen: readonly string[]) => void,
  ): unknown {
    const toggled = (choice: string): readonly string[] =>
      chosen.includes(choice) ? chosen.filter((other) => other !== choice) : [...chosen, choice];
    return html`<fieldset class="wide">
      <legend class="label">${legend}</legend>
      <div class="types">
        ${choices.map(
          (choice) =>
            html`<label class="check">
              <input
                type="checkbox"
                .checked=${chosen.includes(choice)}
                @change=${() => choose(toggled(choice))}
              />
              ${choice}
            </label>`,
        )}
      </div>
    </fieldset>`;
  }

  #choose(kind: FaultKind): void {
    this.kind = kind;
    [this.minMs, this.maxMs] = suggestedMs(kind);
  }

  #rule(): FaultRule {
    const { kind, messages, percent, minMs, maxMs } = this;
    // Ignore selected members that have left, because their checkboxes are gone.
    const [from, to] = [this.from, this.to].map((names) => names.filter((name) => this.names.includes(name)));
    return {
      id: this.edited?.id ?? this.#freeId(),
      kind,
      ...(from === undefined || from.length === 0 ? {} : { from: one(from) }),
      ...(to === undefined || to.length === 0 ? {} : { to: one(to) }),
      ...(messages.length === 0 ? {} : { messages: [...messages] }),
      ...(percent === 100 ? {} : { probability: percent / 100 }),
      ...(isBlocking(kind) ? {} : { delayMs: [minMs, maxMs] }),
    };
  }

  #freeId(): string {
    let number = 1;
    while (this.usedIds.includes(`${this.kind}-${number}`)) number += 1;
    return `${this.kind}-${number}`;
  }

  /** Validates explicitly, because `wa-input` does not notice when another field changes its bounds. */
  readonly #submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const fields = [...this.renderRoot.querySelectorAll('wa-input')];
    if (!fields.every((field) => field.reportValidity())) return;
    this.dispatchEvent(new ActionEvent({ kind: 'set-rule', rule: this.#rule() }));
    this.#done();
  };

  #done(): void {
    this.dispatchEvent(new CustomEvent('done'));
  }
}

/** Unwraps a single name, so that the rule looks the way a user would write it. */
function one(names: string[]): string | string[] {
  const [first = '', ...more] = names;
  return more.length === 0 ? first : names;
}

function valueOf(event: Event): string {
  return (event.currentTarget as HTMLSelectElement | WaInput).value ?? '';
}
