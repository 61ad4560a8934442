import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import { controls } from '../../common/look/controls.ts';
import { Resized } from '../../common/resized.ts';
import {
  SLICES,
  type RunChart,
  type ChartLane,
  type FaultPeriod,
  type SliceState,
} from '../../../harness/engine/run-chart.ts';
import * as text from '../../texts/tests.ts';
import { faultName } from './words.ts';

/** A label's preferred position and its width, in pixels. */
export interface WantedLabel {
  readonly left: number;
  readonly width: number;
}

interface PlacedLabel extends WantedLabel {
  readonly row: number;
}

const MAX_ROWS = 3;
const GAP = 6;

/** Puts each label in the first row with space, or gives null if there is none. Labels must be sorted left to right. */
export function placeLabels(labels: readonly WantedLabel[], pictureWidth: number): (PlacedLabel | null)[] {
  const freeFrom = Array<number>(MAX_ROWS).fill(0);
  return labels.map(({ left: wanted, width }) => {
    const left = Math.min(wanted, pictureWidth - width);
    const row = freeFrom.findIndex((free) => free <= left);
    if (row < 0) return null;
    freeFrom[row] = left + width + GAP;
    return { left, width, row };
  });
}

/** A mark in a member's lane. `from` and `to` are indexes of the chart's time slices. */
export interface LaneMark {
  readonly state: Exclude<SliceState, 'idle'>;
  readonly from: number;
  to: number;
}

/** One mark per slice with a response. Consecutive waiting slices merge into one mark. */
export function marksOf(slices: readonly SliceState[]): LaneMark[] {
  const marks: LaneMark[] = [];
  for (const [at, state] of slices.entries()) {
    const last = marks.at(-1);
    if (last !== undefined && state === 'waiting' && slices[at - 1] === 'waiting') last.to += 1;
    else if (state !== 'idle') marks.push({ state, from: at, to: at + 1 });
  }
  return marks;
}

const NAMES_PX = 40;
const ROW_PX = 20;
/** The estimated width of a character. Labels that overflow end with an ellipsis. */
const CHARACTER_PX = 7.2;

/** Reports the time that the user selected, in milliseconds on the history's clock. */
export class MomentEvent extends CustomEvent<number> {
  constructor(atMs: number) {
    super('moment', { detail: atMs });
  }
}

/** Draws a run: a lane of requests for each member, in front of a band for each fault. */
@customElement('tabraft-run-picture')
export class RunPicture extends LitElement {
  @property({ attribute: false }) chart: RunChart | null = null;
  @property({ attribute: false }) momentMs: number | null = null;
  @state() private width = 0;

  constructor() {
    super();
    // Wait a frame: labels change the height, and a ResizeObserver callback must not resize its own element.
    new Resized(this, () => requestAnimationFrame(() => (this.width = this.clientWidth - NAMES_PX)));
  }

  static override readonly styles = [
    controls,
    css`
      :host {
        padding-inline-start: ${NAMES_PX}px;
        font-size: 12px;
        color: var(--ink-soft);
      }
      .names,
      .lanes,
      .lane {
        position: relative;
      }
      .names span,
      .lane > *,
      .band,
      .cursor,
      input {
        position: absolute;
      }
      .names span {
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
        line-height: ${ROW_PX}px;
        color: var(--ink);
      }
      /* A label that was moved to the left stays above its band. */
      .names [data-moved] {
        text-align: end;
      }
      .band {
        inset-block: 0;
        border-inline-start: 1px solid var(--bad);
        background: color-mix(in srgb, var(--bad) 14%, transparent);
      }
      .band.foreign {
        border-color: var(--doubt);
        background: repeating-linear-gradient(
          135deg,
          color-mix(in srgb, var(--doubt) 25%, transparent) 0 2px,
          transparent 2px 8px
        );
      }
      .names .foreign {
        color: var(--doubt);
      }
      .lane {
        block-size: 40px;
      }
      .lane span {
        inset-inline-start: -${NAMES_PX}px;
        inline-size: ${NAMES_PX}px;
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
        line-height: 40px;
      }
      .lane div {
        inset-block: 13px;
        border-radius: 3px;
        forced-color-adjust: none;
      }
      .answered {
        background: var(--good);
      }
      .waiting {
        border: 1px solid var(--line-strong);
        background: var(--surface);
      }
      .cursor {
        inset-block: 0;
        border-inline-start: 2px solid var(--ink);
      }
      /* An invisible slider lets the pointer and the keyboard choose a moment. */
      input {
        inset: 0;
        inline-size: 100%;
        block-size: 100%;
        margin: 0;
        opacity: 0;
        cursor: pointer;
      }
      .lanes:has(:focus-visible) {
        outline: 2px solid var(--focus);
        outline-offset: 2px;
      }
      .axis {
        display: grid;
        grid-template-columns: max-content 1fr max-content;
        gap: var(--gap-2);
        margin-block-start: var(--gap-1);
        text-align: center;
      }
      ol:not(.hidden-text) {
        columns: 8.5rem;
        margin-block-start: var(--gap-2);
        list-style: decimal inside;
      }
    `,
  ];

  override render(): unknown {
    const { chart } = this;
    if (chart === null) return nothing;
    const names = chart.faults.map(nameOf);
    // If the names do not fit, number the bands and list the names below.
    const isNumbered = this.#place(chart, names).includes(null);
    return html`
      ${this.#renderLabels(chart, isNumbered ? names.map((_, at) => String(at + 1)) : names)}
      <div class="lanes">
        ${chart.faults.map((fault) => band(chart, fault))} ${chart.lanes.map(lane)}
        ${this.#renderSlider(chart)}
      </div>
      <p class="axis" aria-hidden="true">
        <span>${text.seconds(0)}</span><span>${text.legend}</span>
        <span>${text.seconds(chart.toMs - chart.fromMs)}</span>
      </p>
      <ol class=${isNumbered ? '' : 'hidden-text'} aria-label=${text.faultList} ?hidden=${names.length === 0}>
        ${names.map((name) => html`<li>${name}</li>`)}
      </ol>
    `;
  }

  #place(chart: RunChart, labels: readonly string[]): (PlacedLabel | null)[] {
    const wanted = chart.faults.map(({ fromMs }, at) => ({
      left: this.width * fractionOf(chart, fromMs),
      width: CHARACTER_PX * (labels[at]?.length ?? 0) + 2,
    }));
    return placeLabels(wanted, this.width);
  }

  #renderLabels(chart: RunChart, labels: readonly string[]): unknown {
    const places = this.#place(chart, labels);
    const rows = 1 + Math.max(-1, ...places.map((place) => place?.row ?? -1));
    return html`<div class="names" aria-hidden="true" style="height: ${rows * ROW_PX}px">
      ${places.map((place, at) =>
        place === null
          ? nothing
          : html`<span
              class=${chart.faults[at]?.isOfTest === true ? '' : 'foreign'}
              ?data-moved=${place.left === this.width - place.width}
              style="left: ${place.left}px; width: ${place.width}px; bottom: ${place.row * ROW_PX}px"
              >${labels[at]}</span
            >`,
      )}
    </div>`;
  }

  #renderSlider(chart: RunChart): unknown {
    const atMs = this.momentMs ?? chart.fromMs;
    const fraction = fractionOf(chart, atMs);
    const slice = Math.floor(SLICES * fraction);
    const faults = chart.faults.filter(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs).map(nameOf);
    const answering = chart.lanes
      .filter(({ slices }) => slices[slice] === 'answered')
      .map(({ member }) => member);
    const choose = ({ target }: Event): void => {
      const middle = ((target as HTMLInputElement).valueAsNumber + 0.5) / SLICES;
      this.dispatchEvent(new MomentEvent(chart.fromMs + middle * (chart.toMs - chart.fromMs)));
    };
    return html`<div class="cursor" ?hidden=${this.momentMs === null} style="left: ${100 * fraction}%"></div>
      <input
        type="range"
        max=${SLICES - 1}
        .value=${String(slice)}
        aria-label=${text.moment}
        aria-valuetext=${text.atMoment(text.seconds(atMs - chart.fromMs), faults, answering)}
        @change=${choose}
        @click=${choose}
      />`;
  }
}

function fractionOf({ fromMs, toMs }: RunChart, atMs: number): number {
  return (atMs - fromMs) / (toMs - fromMs);
}

function nameOf(fault: FaultPeriod): string {
  return fault.isOfTest ? faultName(fault) : text.notOfTest(faultName(fault));
}

function band(chart: RunChart, { fromMs, toMs, isOfTest }: FaultPeriod): unknown {
  const left = 100 * fractionOf(chart, fromMs);
  const right = 100 - 100 * fractionOf(chart, toMs);
  return html`<div class="band ${isOfTest ? '' : 'foreign'}" style="left: ${left}%; right: ${right}%"></div>`;
}

function lane({ member, slices }: ChartLane): unknown {
  const percent = (length: number): number => (100 * length) / SLICES;
  return html`<div class="lane" aria-hidden="true">
    <span>${text.lane(member)}</span>
    ${marksOf(slices).map(
      (mark) =>
        html`<div
          class=${mark.state}
          style="left: ${percent(mark.from + 0.2)}%; width: ${percent(mark.to - mark.from - 0.4)}%"
        ></div>`,
    )}
  </div>`;
}
