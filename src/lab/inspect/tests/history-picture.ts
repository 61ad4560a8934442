import * as text from '../../texts/tests.ts';
import { LitElement, css, html, nothing, unsafeCSS, type PropertyValues } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { unsafeHTML } from 'lit/directives/unsafe-html.js';
import type { HistoryOperation } from '../../../instruments/check/history/history.ts';
import type { CheckResult, KeyResult } from '../../../instruments/check/linearizability.ts';
import { drawKey, ordersOf, PICTURE_STYLE } from '../../../instruments/check/picture.ts';
import type { TraceStory } from '../../../instruments/trace/story/telling.ts';
import { timeLabel } from '../../common/time-labels.ts';
import { controls } from '../../common/look/controls.ts';
import { RevealEvent, SearchForEvent, WhyEvent } from '../../common/reveal.ts';

const MARKS = { linearizable: '✓', 'not linearizable': '✗', unknown: '?' } as const;
interface Chosen {
  readonly operation: HistoryOperation;
  readonly why: string;
}

/** Draws the checker's result for each key: operations as bars, and their linearization as a line. */
@customElement('tabraft-history-picture')
export class HistoryPicture extends LitElement {
  @property({ attribute: false }) check: CheckResult | null = null;
  /** Whether traces can reveal an operation's outcome. False for ABD registers, which have no log. */
  @property({ attribute: false }) isTold = true;
  /** The page time that corresponds to time zero in the history, so that labels match the timeline. */
  @property({ type: Number }) begin = 0;
  /** The history time to scroll to. If null, the picture scrolls to the error, or else to the start. */
  @property({ attribute: false }) momentMs: number | null = null;
  @state() private key: string | null = null;
  @state() private order = 0;
  /** Explains the position of the bar under the pointer. */
  @state() private pointed: string | null = null;
  @state() private chosen: Chosen | null = null;
  /** Whether traces are being fetched from all tabs, which can take seconds. */
  @state() private isAsking = false;
  @state() private story: TraceStory | null = null;

  static override readonly styles = [
    controls,
    unsafeCSS(PICTURE_STYLE),
    css`
      :host {
        --ground: var(--surface);
        --text: var(--ink);
        --soft: var(--ink-soft);
        --placed: light-dark(#dbe9fb, #1e3a5f);
        --open: light-dark(#eceff3, #2b3037);
        --info: light-dark(#f6ecd2, #4a3d1a);
        --error: light-dark(#f9d3d3, #5c2020);
        --mark: var(--calm);
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-2);
      }
      .field {
        flex: 1 1 12rem;
      }
      .picture {
        background: var(--sunken);
        overscroll-behavior-x: contain;
      }
      .why {
        min-block-size: 3em;
        overflow-wrap: anywhere;
      }
    `,
  ];

  override willUpdate(changed: PropertyValues): void {
    if (!changed.has('check') && !changed.has('momentMs')) return;
    const withProblem = this.#keys.find(({ verdict }) => verdict !== 'linearizable');
    this.key = (this.#atMoment(this.#keys) ?? withProblem ?? this.#keys[0])?.key ?? null;
    this.order = 0;
    this.#forget();
  }

  override updated(changed: PropertyValues): void {
    if (!['check', 'key', 'order', 'momentMs'].some((name) => changed.has(name))) return;
    const centre = this.#centre;
    const selector = centre === null ? '[data-error]' : `[data-operation="${centre.id}"]`;
    const first = this.renderRoot.querySelector<SVGElement>(selector) ?? this.#bars[0];
    // The bars share a single tab stop.
    for (const bar of this.#bars) bar.setAttribute('tabindex', bar === first ? '0' : '-1');
    const picture = this.renderRoot.querySelector('.picture');
    const rect = first?.querySelector('rect');
    if (picture && rect) picture.scrollLeft = rect.x.baseVal.value - picture.clientWidth / 2;
  }

  override render(): unknown {
    const shown = this.#shown;
    if (shown === undefined) return html`<p class="small soft">${text.nothing}</p>`;
    const orders = ordersOf(shown);
    return html`
      <div class="row">
        <label class="field">
          <span class="label">${text.key}</span>
          <select aria-label=${text.keyShown} @change=${this.#chooseKey}>
            ${this.#keys.map(
              ({ key, verdict, operations }) =>
                html`<option value=${key} ?selected=${key === this.key}>
                  ${MARKS[verdict]} ${text.counted(key, operations.length)}
                </option>`,
            )}
          </select>
        </label>
        ${orders.length < 2 ? '' : this.#renderOrders(orders.length)}
      </div>
      <div
        class="picture"
        @pointerover=${({ target }: Event) => (this.pointed = barOf(target)?.dataset['why'] ?? null)}
        @pointerleave=${() => (this.pointed = null)}
        @focusin=${this.#choose}
        @click=${this.#choose}
        @keydown=${this.#move}
      >
        ${unsafeHTML(drawKey(shown, orders[this.order] ?? [], (time) => timeLabel(this.begin + time / 1e6, 1), this.#centre))}
      </div>
      <p class="why small" role="status" aria-label=${text.pointedAt}>
        ${this.pointed ?? this.chosen?.why ?? html`<span class="soft">${text.hint}</span>`}
      </p>
      <div class="row">
        <wa-button
          appearance="outlined"
          size="s"
          @click=${() => this.dispatchEvent(new SearchForEvent(shown.key))}
          >${text.recorded}</wa-button
        >
        <wa-button
          appearance="outlined"
          size="s"
          ?disabled=${!this.#isOpen || this.isAsking}
          @click=${this.#ask}
          >${text.why}</wa-button
        >
      </div>
      ${this.isAsking ? html`<p class="small soft" role="status">${text.asking}</p>` : nothing}
      ${this.story === null ? nothing : this.#renderStory(this.story)}
    `;
  }

  #renderOrders(count: number): unknown {
    return html`<label class="field">
      <span class="label">${text.orders}</span>
      <select
        aria-label=${text.orderShown}
        @change=${({ target }: Event) => (this.order = Number((target as HTMLSelectElement).value))}
      >
        ${Array.from(
          { length: count },
          (_, at) => html`<option value=${at} ?selected=${at === this.order}>${text.order(at + 1)}</option>`,
        )}
      </select>
    </label>`;
  }

  #atMoment(keys: readonly KeyResult[]): FoundOperation | null {
    return this.momentMs === null ? null : nearestOperation(keys, this.momentMs);
  }

  get #centre(): HistoryOperation | null {
    return this.#atMoment(this.#keys.filter(({ key }) => key === this.key))?.operation ?? null;
  }

  get #shown(): KeyResult | undefined {
    return this.#keys.find(({ key }) => key === this.key);
  }

  get #keys(): readonly KeyResult[] {
    return this.check?.keys ?? [];
  }

  get #bars(): readonly SVGElement[] {
    return [...this.renderRoot.querySelectorAll<SVGElement>('.bar')];
  }

  readonly #chooseKey = ({ target }: Event): void => {
    this.key = (target as HTMLSelectElement).value;
    this.order = 0;
    this.#forget();
  };

  readonly #choose = ({ target }: Event): void => {
    const bar = barOf(target);
    const { operation: id = '', why = '' } = bar?.dataset ?? {};
    const operation = this.#shown?.operations.find((one) => String(one.id) === id);
    if (operation === undefined || operation === this.chosen?.operation) return;
    this.#forget();
    this.chosen = { operation, why };
  };

  #forget(): void {
    this.chosen = null;
    this.isAsking = false;
    this.story = null;
  }

  /** Whether the selected operation is a write with an unknown outcome that traces can explain. */
  get #isOpen(): boolean {
    const operation = this.chosen?.operation;
    return this.isTold && operation?.outcome === 'info' && operation.f !== 'get';
  }

  readonly #ask = (): void => {
    const operation = this.chosen?.operation;
    if (operation === undefined) return;
    const respond = (story: TraceStory | null): void => {
      if (this.chosen?.operation !== operation) return;
      this.isAsking = false;
      this.story = story;
    };
    this.isAsking = true;
    this.dispatchEvent(new WhyEvent({ operation, answer: respond }));
  };

  #renderStory({ sentences, event }: TraceStory): unknown {
    return html`<p class="small" role="status" aria-label=${text.story}>${sentences.join(' ')}</p>
      ${
        event === null
          ? ''
          : html`<div class="row">
              <wa-button
                appearance="outlined"
                size="s"
                @click=${() => this.dispatchEvent(new RevealEvent(event))}
                >${text.showInTimeline}</wa-button
              >
            </div>`
      }`;
  }

  readonly #move = (event: KeyboardEvent): void => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    const bars = this.#bars;
    const at = bars.findIndex((bar) => bar.matches(':focus'));
    const next = step === undefined || at < 0 ? undefined : bars[at + step];
    if (next === undefined) return;
    event.preventDefault();
    bars[at]?.setAttribute('tabindex', '-1');
    next.setAttribute('tabindex', '0');
    next.focus();
  };
}

function barOf(target: EventTarget | null): SVGElement | null {
  return target instanceof Element ? target.closest<SVGElement>('.bar') : null;
}

interface FoundOperation {
  readonly key: string;
  readonly operation: HistoryOperation;
}

/** The operation that was invoked closest to history time `atMs`, or null if there are no operations. */
function nearestOperation(keys: readonly KeyResult[], atMs: number): FoundOperation | null {
  const distance = ({ callTime }: HistoryOperation): number => Math.abs(callTime / 1e6 - atMs);
  let nearest: FoundOperation | null = null;
  for (const { key, operations } of keys)
    for (const operation of operations)
      if (nearest === null || distance(operation) < distance(nearest.operation)) nearest = { key, operation };
  return nearest;
}
