import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { MESSAGE_TYPES } from '../../../core/message.ts';
import { repeat } from '../../common/look/repeat.ts';
import type { FaultRule } from '../../model/api.ts';
import { PRESETS, type Preset } from '../../../instruments/proxy/presets.ts';
import { ActionEvent } from '../../common/action.ts';
import type { PageCommand } from '../../model/commands.ts';
import { controls } from '../../common/look/controls.ts';
import './active-faults.ts';
import './fault-form.ts';
import { styles } from './fault-form.ts';
import { faultSentence } from '../../texts/model.ts';
import { label } from '../../common/look/label.ts';
import './link-matrix.ts';
import '../../common/node-faults.ts';
import './presets.ts';
import type { PageView } from '../../model/view.ts';
import * as actions from '../../texts/actions.ts';
import * as text from '../../texts/faults.ts';
import * as views from '../../texts/views.ts';

/** Each slider owns one rule for all links. Its amount is in milliseconds for `delay`, and in percent for `drop`. */
type SliderKind = 'delay' | 'drop';

function idOf(kind: SliderKind): string {
  return `all-links:${kind}`;
}

export function commandFor(kind: SliderKind, amount: number): PageCommand {
  const id = idOf(kind);
  if (amount === 0) return { kind: 'clear-rule', id };
  const rule: FaultRule =
    kind === 'delay' ? { id, kind, delayMs: [amount, amount] } : { id, kind, probability: amount / 100 };
  return { kind: 'set-rule', rule };
}

/** The slider's value. Zero if its rule is absent, or was edited and no longer covers all messages. */
export function amountOf(kind: SliderKind, rules: readonly FaultRule[]): number {
  const rule = rules.find(({ id }) => id === idOf(kind));
  if (rule?.kind !== kind || (rule.from ?? rule.to ?? rule.messages) !== undefined) return 0;
  return kind === 'delay' ? (rule.delayMs?.[1] ?? 0) : Math.round(100 * (rule.probability ?? 1));
}

const SCALES = {
  delay: { name: text.delay, max: 1000, step: 10, format: text.milliseconds },
  drop: { name: text.drop, max: 100, step: 1, format: text.percent },
};

/** Delays or drops messages on all links. */
@customElement('tabraft-fault-slider')
export class FaultSlider extends LitElement {
  @property() kind: SliderKind = 'delay';
  /** The amount currently in effect. */
  @property({ attribute: false }) amount = 0;
  /** The amount that the user selected, kept until it takes effect. */
  @state() private wanted: number | null = null;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(3rem, auto) minmax(0, 1fr) 4.25rem;
        align-items: center;
        gap: var(--gap-2);
        font-size: 0.875rem;
      }
      input {
        block-size: var(--control);
        margin: 0;
        accent-color: var(--accent);
      }
      span {
        text-align: end;
      }
    `,
  ];

  override willUpdate(): void {
    if (this.wanted === this.amount) this.wanted = null;
  }

  override render(): unknown {
    const { name, max, step, format } = SCALES[this.kind];
    const shown = this.wanted ?? this.amount;
    return html`
      <label for="amount">${name}</label>
      <input
        id="amount"
        type="range"
        max=${max}
        step=${step}
        aria-valuetext=${format(shown)}
        .value=${String(shown)}
        @input=${(event: Event) => (this.wanted = amountIn(event))}
        @change=${(event: Event) => this.dispatchEvent(new ActionEvent(commandFor(this.kind, amountIn(event))))}
        @blur=${() => (this.wanted = null)}
      />
      <span class="number" aria-hidden="true">${format(shown)}</span>
    `;
  }
}

function amountIn(event: Event): number {
  return (event.currentTarget as HTMLInputElement).valueAsNumber;
}

const FOLDED_PRESETS = PRESETS.filter(({ name }) => name === 'majorities-ring' || name === 'swizzle');
const MAIN_PRESETS = PRESETS.filter((preset) => !FOLDED_PRESETS.includes(preset));

/** Shows the active faults, the common ways to add one, and collapsible sections with the other controls. */
@customElement('tabraft-faults')
export class FaultsPanel extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: 'hidden', type: Boolean }) isHidden = false;
  @state() private edited: FaultRule | null = null;
  /** The members selected as targets for presets. */
  @state() private ticked: readonly string[] = [];

  static override readonly styles = [
    controls,
    styles,
    css`
      h3 {
        color: var(--ink-soft);
      }
      .title {
        justify-content: space-between;
        margin-block-end: var(--gap-2);
      }
      .title .row {
        column-gap: var(--gap-3);
      }
      .check {
        gap: var(--gap-1);
      }
      details h3,
      dt {
        margin-block-start: var(--gap-3);
      }
    `,
  ];

  override shouldUpdate(): boolean {
    return !this.isHidden;
  }

  override render(): unknown {
    const { view } = this;
    if (view === null) return nothing;
    return html`
      <section aria-label=${views.faults}>
        <tabraft-active-faults .view=${view}></tabraft-active-faults>
        <div>
          <div class="row title">
            <h3>${text.breakNetwork}</h3>
            ${this.#renderTicks(view)}
          </div>
          ${this.#renderPresets(MAIN_PRESETS, view)}
        </div>
        <div role="group" aria-labelledby="all-links">
          <h3 id="all-links">${text.allLinks}</h3>
          <tabraft-fault-slider kind="delay" .amount=${amountOf('delay', view.rules)}></tabraft-fault-slider>
          <tabraft-fault-slider kind="drop" .amount=${amountOf('drop', view.rules)}></tabraft-fault-slider>
        </div>
        <div>${this.#renderFolds(view)}</div>
      </section>
    `;
  }

  #renderTicks({ nodes }: PageView): unknown {
    return html`<div class="row" role="group" aria-label=${text.presets}>
      <span class="label" aria-hidden="true">${text.aimAt}</span>
      ${nodes.map(
        ({ name }) =>
          html`<label class="check">
            <input
              type="checkbox"
              .checked=${this.ticked.includes(name)}
              @change=${() => this.#toggle(name)}
            />${name}
          </label>`,
      )}
    </div>`;
  }

  #toggle(name: string): void {
    const { ticked } = this;
    this.ticked = ticked.includes(name) ? ticked.filter((other) => other !== name) : [...ticked, name];
  }

  #renderPresets(presets: readonly Preset[], { nodes, rules }: PageView): unknown {
    const chosen = nodes.map(({ name }) => name).filter((name) => this.ticked.includes(name));
    return html`<tabraft-presets
      .presets=${presets}
      .nodes=${nodes}
      .rules=${rules}
      .chosen=${chosen}
    ></tabraft-presets>`;
  }

  #renderFolds(view: PageView): unknown {
    const { rules, links, nodes, simulated } = view;
    return html`
      <details>
        <summary>${text.more}</summary>
        ${this.#renderPresets(FOLDED_PRESETS, view)}
        <h3>${text.what}</h3>
        <dl class="small soft">
          ${PRESETS.map(
            ({ about, usage }) =>
              html`<dt class="mono">${usage}</dt>
                <dd>${about}</dd>`,
          )}
        </dl>
      </details>
      <details>
        <summary>${text.members}</summary>
        <tabraft-node-faults .nodes=${nodes}></tabraft-node-faults>
      </details>
      <details>
        <summary>${text.eachLink}</summary>
        <tabraft-link-matrix
          .rules=${rules}
          .links=${links}
          .nodes=${nodes}
          .isSimulated=${simulated !== undefined}
        ></tabraft-link-matrix>
      </details>
      <tabraft-fault-form
        .names=${nodes.map(({ name }) => name)}
        .types=${messageTypesIn(view)}
        .usedIds=${rules.map(({ id }) => id)}
        .edited=${this.edited}
        @done=${() => (this.edited = null)}
      >
        <ul>
          ${repeat(
            rules,
            ({ id }) => id,
            (rule) => this.#renderRule(rule),
          )}
        </ul>
      </tabraft-fault-form>
    `;
  }

  #renderRule(rule: FaultRule): unknown {
    return html`<li>
      <div>
        <span>${faultSentence(rule)}</span>
        <div class="small soft mono">${rule.id}</div>
      </div>
      <span class="row">
        <wa-button appearance="outlined" @click=${() => (this.edited = rule)}
          >${label(text.edit, text.editRule(rule.id))}</wa-button
        >
        <wa-button
          appearance="outlined"
          @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'clear-rule', id: rule.id }))}
          >${label(actions.heal, text.healRule(rule.id))}</wa-button
        >
      </span>
    </li>`;
  }
}

/** The message types that rules can select. Those of a user's module come first. */
function messageTypesIn({ algorithmFile, live }: PageView): string[] {
  const builtIn = MESSAGE_TYPES.filter((type) => type !== 'custom');
  if (algorithmFile === undefined) return builtIn;
  const handled = new Set(live.nodes.flatMap(({ detail }) => detail.custom?.types ?? []));
  return [
    'custom',
    ...[...handled].flatMap((type) => [`custom:${type}`, `custom:${type}Response`]),
    ...builtIn,
  ];
}
