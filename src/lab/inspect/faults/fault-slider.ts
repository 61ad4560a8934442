import { LitElement, css, html } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { commandFor, type SliderKind } from './all-links.ts';
import * as text from '../../texts/faults.ts';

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

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-fault-slider': FaultSlider;
  }
}
