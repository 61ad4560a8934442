import '@awesome.me/webawesome/dist/components/input/input.js';
import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { labelsOf, type LabelOf } from '../../common/entry-label.ts';
import { timeLabel } from '../../common/time-labels.ts';
import type { Span } from '../../model/api.ts';
import type { EventGap, Notice } from '../../model/view.ts';
import type { Crash } from '../../playback/moments.ts';
import { Names } from '../../../instruments/trace/events/describe.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { TRACE_FORMATS, type TraceFormatName } from '../../../instruments/trace/merging/formats.ts';
import { controls } from '../../common/look/controls.ts';
import { label } from '../../common/look/label.ts';
import { Palette } from '../../common/look/palette.ts';
import type { Landmark } from '../../model/findings.ts';
import { causeOf, eventDetails } from './event-details.ts';
import type { ReadEntry } from '../logs/entry.ts';
import { answerStyles, panelAnswer } from '../../common/panel-answer.ts';
import { wholeValueStyles } from '../../common/whole-value.ts';
import { messageTypesOf } from '../../model/module-events.ts';
import './event-log.ts';
import type { ChooseEvent } from './event-log.ts';
import { filters, toggled } from './filters.ts';
import {
  LANDMARKS,
  MAIN_GROUPS,
  groupOf,
  isEvent,
  withNotices,
  type Group,
  type Filter,
  type Row,
} from './rows.ts';
import { legend } from './marks.ts';
import {
  timelineModel,
  summaryOf,
  type FirstRoles,
  type TimelineMembers,
  type TimelineModel,
} from './model.ts';
import { Layout, paint, type Painted } from './paint.ts';
import { Pointing, neighbour, nextLandmark } from './pointing.ts';
import { centred, pan, spanOf, spanText, zoom } from './scale.ts';
import { styles } from './styles.ts';
import * as text from '../../texts/timeline.ts';

/** The width that is shown until the user chooses another. */
const FOLLOWED_MS = 20_000;
const MODEL_PERIOD_MS = 200;
/** How often the timeline's text is updated while it moves. */
const WORDS_PERIOD_MS = 200;
/** How often the message count below the timeline is updated. */
const COUNT_PERIOD_MS = 300;
/** The only export format that has the fields which the monitor checks. */
const DEFAULT_FORMAT: TraceFormatName = 'jsonl';
const ZOOM_STEP = 1.6;
const PAN_STEP = 0.15;
/** The maximum distance at which the pointer selects an event, in pixels. */
const REACH = 14;

/** Requests an export of a time range. */
export class ExportRangeEvent extends CustomEvent<{ span: Span; format: TraceFormatName }> {
  constructor(span: Span, format: TraceFormatName) {
    super('tabraft-export-range', { detail: { span, format }, bubbles: true, composed: true });
  }
}

/** Asks the page to move playback to this time. */
export class SeekEvent extends CustomEvent<number> {
  constructor(at: number) {
    super('tabraft-seek', { detail: at, bubbles: true, composed: true });
  }
}

/**
 * A space-time diagram (Lamport 1978), with a horizontal lane for each node and arrows for messages. It must not depend
 * on the lab page, because the trace monitor's standalone HTML report uses it too.
 */
@customElement('tabraft-timeline')
export class Timeline extends LitElement {
  /** The events to draw, sorted by time. */
  @property({ attribute: false }) events: readonly TraceEvent[] = [];
  @property({ attribute: false }) gaps: readonly EventGap[] = [];
  @property({ attribute: false }) crashes: readonly Crash[] = [];
  @property({ attribute: false }) firstRoles: FirstRoles = new Map();
  @property({ attribute: false }) members: TimelineMembers = new Map();
  /** The members that have no running node now. */
  @property({ attribute: false }) away: ReadonlySet<string> = new Set();
  /** The playback position, or null without playback. The timeline follows it until the user navigates away. */
  @property({ attribute: false }) cursor: number | null = null;
  /** Reads a log entry. Null if no log is available. */
  @property({ attribute: false }) read: ReadEntry | null = null;
  /** What this tab observed besides the nodes' events. Only the event list shows it. */
  @property({ attribute: false }) notices: readonly Notice[] = [];
  @property({ attribute: false }) labelOf: LabelOf = labelsOf();
  /** A search query supplied by another component. */
  @property({ attribute: false }) wanted = '';
  /** Whether the events are those of a user's module. */
  @property({ attribute: false }) isOfModule = false;
  @state() private query = '';
  @state() private groups: ReadonlySet<Group> = new Set(MAIN_GROUPS);
  @state() private leftOut: ReadonlySet<string> = new Set();
  @state() private chosen: TraceEvent | null = null;
  /** The time span that the user chose. While the timeline follows the cursor, only the span's length is used. */
  @state() private shown: Span | null = null;
  @state() private range: Span | null = null;
  @state() private isFollowing = true;
  @state() private painted: Painted = { arrows: 0, skipped: 0 };
  @query('canvas') private readonly canvas!: HTMLCanvasElement | null;
  @query('.export select') private readonly formatField?: HTMLSelectElement;

  /** The groups that the user has shown or hidden. */
  readonly #decided = new Set<Group>();
  #rows: readonly Row[] = [];
  #modelled: readonly TraceEvent[] | null = null;
  #modelledAt = Number.NEGATIVE_INFINITY;
  #modelledMembers = '';
  #counted: Painted | null = null;
  #model: TimelineModel = timelineModel([], new Map());
  #names = new Names();
  #frame: number | null = null;
  /** The cursor in the picture, and the width of the picture in pixels. */
  #at: number | null = null;
  #width = 0;
  #saidAt = Number.NEGATIVE_INFINITY;
  readonly #palette = new Palette(this, () => this.#repaint());
  readonly #resized = new ResizeObserver((entries) => {
    this.#width = entries.at(-1)?.contentRect.width ?? 0;
    this.#repaint();
  });
  readonly #pointing = new Pointing({
    layout: () => this.#layout(),
    onPan: (byMs) => this.#show(pan(this.#shown, byMs, this.#model.whole)),
    onZoom: (factor, at) => this.#show(zoom(this.#shown, factor, at, this.#model.whole)),
    onRange: (range) => (this.range = range),
    onTap: (x, y) => this.#tap(x, y),
  });

  static override readonly styles = [controls, answerStyles, wholeValueStyles, styles];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#resized.disconnect();
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
    this.#frame = null;
  }

  override firstUpdated(): void {
    if (this.canvas === null) return;
    this.#resized.observe(this.canvas);
    // Register the listener explicitly as non-passive, so that it can prevent the page from scrolling.
    this.canvas.addEventListener('wheel', (event) => this.#pointing.onWheel(event), { passive: false });
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    this.#renewModel();
    this.#adoptTypes();
    if (changed.has('isOfModule')) this.chosen = null;
    if (changed.has('cursor')) this.#at = this.cursor;
    if (changed.has('events') || changed.has('notices')) this.#rows = withNotices(this.events, this.notices);
    if (changed.has('wanted') && this.wanted !== '') this.query = this.wanted;
  }

  override updated(changed: Map<PropertyKey, unknown>): void {
    // Focus the search field, because the control that requested the search is in a panel that is now hidden.
    if (changed.has('wanted') && this.wanted !== '') this.renderRoot.querySelector('wa-input')?.focus();
    this.#saidAt = performance.now();
    this.#repaint();
  }

  /** Called on every frame. Repaints the canvas immediately, but throttles text updates. */
  moveTo(cursor: number): void {
    if (performance.now() - this.#saidAt >= WORDS_PERIOD_MS) this.cursor = cursor;
    const pixelMs = spanOf(this.#shown) / this.#width;
    if (this.#at !== null && Math.abs(cursor - this.#at) < pixelMs) return;
    this.#at = cursor;
    this.#paint();
  }

  /**
   * Rebuilds the model at most every `MODEL_PERIOD_MS`, because live events arrive many times a second. A new member
   * gets its lane immediately, because adding it later would shift the content below under the user's pointer.
   */
  #renewModel(): void {
    const now = performance.now();
    const members = [...this.members, ...this.away, this.crashes.at(-1)?.at, this.isOfModule].join();
    const isDue = this.events !== this.#modelled && now - this.#modelledAt >= MODEL_PERIOD_MS;
    if (!isDue && members === this.#modelledMembers) return;
    this.#modelled = this.events;
    this.#modelledAt = now;
    this.#modelledMembers = members;
    for (const event of this.events) this.#names.add(event);
    this.#model = timelineModel(
      this.events,
      this.firstRoles,
      this.cursor ?? undefined,
      this.members,
      this.away,
      this.gaps,
      this.crashes,
    );
  }

  /** Shows the module's message types, except those that repeat constantly, until the user decides otherwise. */
  #adoptTypes(): void {
    for (const [type, isConstant] of messageTypesOf(this.events)) {
      const group = `custom:${type}` as const;
      if (this.#decided.has(group) || this.groups.has(group) !== isConstant) continue;
      this.groups = toggled(this.groups, group);
    }
  }

  #setGroups(groups: ReadonlySet<Group>): void {
    for (const group of [...groups, ...this.groups])
      if (groups.has(group) !== this.groups.has(group)) this.#decided.add(group);
    this.groups = groups;
  }

  /** Selects an event and scrolls to it. Returns false if it is not in `events`. */
  reveal(node: string, seq: number): boolean {
    const event = this.events.find((other) => other.node === node && other.seq === seq);
    if (event === undefined) return false;
    this.#choose(event);
    return true;
  }

  override render(): unknown {
    const { lanes } = this.#model;
    const types = [...messageTypesOf(this.events).keys()].sort();
    return html`
      ${this.#answer()}
      <div class="row tools" data-repeatable role="toolbar" aria-label=${text.timeline}>
        <wa-button appearance="plain" size="s" @click=${() => this.#zoomBy(1 / ZOOM_STEP)}
          >${label('+', text.zoomIn)}</wa-button
        >
        <wa-button appearance="plain" size="s" @click=${() => this.#zoomBy(ZOOM_STEP)}
          >${label('−', text.zoomOut)}</wa-button
        >
        <wa-button appearance="plain" size="s" @click=${() => this.#panBy(-PAN_STEP * 3)}
          >${label('←', text.earlier)}</wa-button
        >
        <wa-button appearance="plain" size="s" @click=${() => this.#panBy(PAN_STEP * 3)}
          >${label('→', text.later)}</wa-button
        >
        <wa-button appearance="plain" size="s" @click=${() => this.#show(null)}>${text.all}</wa-button>
        ${
          this.cursor === null
            ? nothing
            : html`<wa-button
                appearance=${this.isFollowing ? 'filled' : 'plain'}
                size="s"
                @click=${() => this.#follow()}
                >${label(text.follow, this.isFollowing ? text.followOn : text.follow)}</wa-button
              >`
        }
        ${this.#jump('election')} ${this.#jump('error')}
      </div>
      ${filters(lanes, this.#filter, { isOfModule: this.isOfModule, types }, (filter) => {
        this.#setGroups(filter.groups);
        this.leftOut = filter.leftOut;
      })}
      <div class="picture" style="--lanes: ${Math.max(1, lanes.length - this.leftOut.size)}">
        <canvas
          tabindex="0"
          role="application"
          aria-roledescription=${text.diagram}
          aria-label=${text.diagramOf(lanes.map(({ name }) => name))}
          aria-describedby="chosen"
          @keydown=${(event: KeyboardEvent) => this.#onKey(event)}
          @pointerdown=${(event: PointerEvent) => this.#pointing.onDown(event)}
          @pointermove=${(event: PointerEvent) => this.#pointing.onMove(event)}
          @pointerup=${(event: PointerEvent) => this.#pointing.onUp(event)}
          @pointercancel=${(event: PointerEvent) => this.#pointing.onUp(event)}
        ></canvas>
      </div>
      <div class="chosen" id="chosen" aria-live="polite">${this.#details()}</div>
      <tabraft-event-log
        .events=${this.#rows}
        .isOfModule=${this.isOfModule}
        .query=${this.query.trim()}
        .labelOf=${this.labelOf}
        .groups=${this.groups}
        .leftOut=${this.leftOut}
        .chosen=${this.chosen}
        .cursor=${this.cursor}
        @tabraft-choose=${({ detail }: ChooseEvent) => this.#chooseRow(detail)}
      >
        <wa-input
          class="unlabelled"
          type="search"
          label=${text.search}
          placeholder=${text.examples}
          autocomplete="off"
          .value=${this.query}
          @input=${({ currentTarget }: Event) => (this.query = (currentTarget as WaInput).value ?? '')}
        ></wa-input>
      </tabraft-event-log>
      <details ?open=${this.range !== null}>
        <summary>${text.exporting}</summary>
        ${this.#exportRow()}
        <p class="small soft number counts">${this.#countsText()}</p>
      </details>
    `;
  }

  /** Summarizes the visible range. If the range has a gap, warns instead, because a summary could miss an election. */
  #answer(): unknown {
    if (this.events.length === 0) return panelAnswer(text.nothingYet);
    const shown = this.#shown;
    const isShown = ({ memberId, from, to }: EventGap): boolean =>
      !this.leftOut.has(memberId) && Math.max(from, shown.from) < Math.min(to, shown.to);
    if (this.gaps.some(isShown)) return panelAnswer(text.incomplete, text.whyIncomplete);
    return panelAnswer(
      text.summary(summaryOf(this.events, shown, this.#filter), spanText(spanOf(shown)), this.isOfModule),
    );
  }

  /** Returns one string. With several text nodes, a longer number would cause a layout shift. */
  #countsText(): string {
    const { arrows, skipped } = this.painted;
    const { from } = this.#shown;
    return text.drawn(timeLabel(from, 0.001), spanText(spanOf(this.#shown)), arrows, skipped);
  }

  #jump(landmark: Landmark): unknown {
    const isNone = !this.events.some(LANDMARKS[landmark]);
    return html`<span class="pair ${isNone ? 'unused' : ''}" data-repeatable>
      <wa-button appearance="plain" size="s" @click=${() => this.#jumpTo(landmark, -1)}
        >${label('‹', text.previous(landmark))}</wa-button
      >
      <wa-button appearance="plain" size="s" @click=${() => this.#jumpTo(landmark, 1)}
        >${label(`${landmark} ›`, text.next(landmark))}</wa-button
      >
    </span>`;
  }

  #details(): unknown {
    const { chosen } = this;
    if (chosen === null)
      return html`${legend(this.isOfModule)}
        <p class="small soft">${text.choose}</p>`;
    const cause = causeOf(chosen, this.events);
    return html`${eventDetails(chosen, this.events, this.#names.of, this.read)}
      <div class="row">
        ${
          cause === null
            ? nothing
            : html`<wa-button appearance="outlined" size="s" @click=${() => this.#choose(cause)}
                >${text.whereSent}</wa-button
              >`
        }
        ${
          this.cursor === null
            ? nothing
            : html`<wa-button
                appearance="outlined"
                size="s"
                @click=${() => this.dispatchEvent(new SeekEvent(chosen.time))}
                >${text.showMoment}</wa-button
              >`
        }
        <wa-button appearance="outlined" size="s" @click=${() => this.#mark('from', chosen.time)}
          >${text.rangeFrom}</wa-button
        >
        <wa-button appearance="outlined" size="s" @click=${() => this.#mark('to', chosen.time)}
          >${text.rangeTo}</wa-button
        >
        <wa-button appearance="plain" size="s" @click=${() => (this.chosen = null)}>${text.letGo}</wa-button>
      </div>`;
  }

  #exportRow(): unknown {
    return html`<div class="row export">
      <label class="format"
        ><span class="hidden-text">${text.format}</span>
        <select>
          ${TRACE_FORMATS.map((name) => html`<option ?selected=${name === DEFAULT_FORMAT}>${name}</option>`)}
        </select></label
      >
      <wa-button
        appearance="outlined"
        size="s"
        ?disabled=${this.#model.lanes.length === 0}
        @click=${() => this.dispatchEvent(new ExportRangeEvent(this.range ?? this.#shown, this.#format))}
        >${this.range === null ? text.exportShown : text.exportRange}</wa-button
      >
      ${
        this.range === null
          ? nothing
          : html`<span class="small soft number">${spanText(spanOf(this.range))}</span>
              <wa-button appearance="plain" size="s" @click=${() => (this.range = null)}
                >${text.clearRange}</wa-button
              >`
      }
    </div>`;
  }

  get #format(): TraceFormatName {
    return TRACE_FORMATS.find((name) => name === this.formatField?.value) ?? DEFAULT_FORMAT;
  }

  get #filter(): Filter {
    return { groups: this.groups, leftOut: this.leftOut };
  }

  get #shown(): Span {
    return this.isFollowing && this.#at !== null
      ? this.#atCursor(this.#at)
      : (this.shown ?? this.#model.whole);
  }

  #layout(): Layout | null {
    const { groups, leftOut: hidden, chosen, range } = this;
    if (this.#width === 0) return null;
    const picture = {
      model: this.#model,
      shown: this.#shown,
      groups,
      hidden,
      chosen,
      cursor: this.#at,
      range,
    };
    return new Layout(picture, this.#width);
  }

  #repaint(): void {
    this.#frame ??= requestAnimationFrame(() => this.#paint());
  }

  #paint(): void {
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
    this.#frame = null;
    const layout = this.#layout();
    if (this.canvas === null || layout === null) return;
    const painted = paint(this.canvas, layout, this.#palette.of);
    if (painted.arrows !== this.painted.arrows || painted.skipped !== this.painted.skipped)
      this.#count(painted);
  }

  /** Shows the first count immediately, and throttles later ones. */
  #count(painted: Painted): void {
    const isWaiting = this.#counted !== null;
    this.#counted = painted;
    if (isWaiting) return;
    const show = (): void => {
      this.painted = this.#counted ?? this.painted;
      this.#counted = null;
    };
    setTimeout(show, this.painted.arrows === 0 ? 0 : COUNT_PERIOD_MS);
  }

  /** Null shows all events, including those that arrive later. */
  #show(shown: Span | null): void {
    this.isFollowing = false;
    this.shown = shown;
  }

  #follow(): void {
    if (!this.isFollowing) this.shown ??= this.#model.whole;
    this.isFollowing = true;
  }

  /** A span of the current width, with the cursor near its right edge. */
  #atCursor(cursor: number): Span {
    const width = this.shown === null ? FOLLOWED_MS : spanOf(this.shown);
    const from = cursor - width * 0.9;
    return { from, to: from + width };
  }

  #zoomBy(factor: number): void {
    const { from, to } = this.#shown;
    const at = this.chosen?.time ?? (this.isFollowing && this.#at !== null ? this.#at : (from + to) / 2);
    const isFollowing = this.isFollowing;
    this.#show(zoom(this.#shown, factor, Math.min(Math.max(at, from), to), this.#model.whole));
    this.isFollowing = isFollowing;
  }

  #panBy(share: number): void {
    this.#show(pan(this.#shown, share * spanOf(this.#shown), this.#model.whole));
  }

  #tap(x: number, y: number): void {
    const event = this.#layout()?.eventAt(x, y, REACH) ?? null;
    if (event === null) this.chosen = null;
    else this.#choose(event);
  }

  /** A search result also rewinds the page. A notice only moves the diagram, because it is no moment of the cluster. */
  #chooseRow(row: Row): void {
    if (!isEvent(row)) {
      this.#show(centred(this.#shown, row.time, this.#model.whole));
      return;
    }
    this.#choose(row);
    if (this.query !== '') this.dispatchEvent(new SeekEvent(row.time));
  }

  #choose(event: TraceEvent): void {
    this.chosen = event;
    const { from, to } = this.#shown;
    const isSeen = event.time >= from && event.time <= to;
    this.#show(isSeen ? { from, to } : centred({ from, to }, event.time, this.#model.whole));
    this.#setGroups(new Set([...this.groups, groupOf(event)]));
    this.leftOut = new Set([...this.leftOut].filter((node) => node !== event.node));
  }

  #mark(edge: 'from' | 'to', at: number): void {
    const { from, to } = this.range ?? this.#shown;
    const range = edge === 'from' ? { from: at, to: Math.max(at, to) } : { from: Math.min(from, at), to: at };
    this.range = range;
  }

  #jumpTo(landmark: Landmark, direction: 1 | -1): void {
    const { from, to } = this.#shown;
    const start = direction === 1 ? from : to;
    const target = nextLandmark(this.events, landmark, direction, this.chosen, start, this.leftOut);
    if (target !== undefined) this.#choose(target);
  }

  #step(rows: number, direction: number): void {
    const time = Math.min(this.#shown.to, this.#at ?? Number.POSITIVE_INFINITY);
    const target = neighbour(this.#model.lanes, this.#filter, { rows, events: direction }, this.chosen, time);
    if (target !== undefined) this.#choose(target);
  }

  #onKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const act = this.#actOf(event);
    if (act === null) return;
    event.preventDefault();
    act();
  }

  #actOf({ key, shiftKey }: KeyboardEvent): (() => void) | null {
    const { chosen } = this;
    switch (key) {
      case 'ArrowLeft':
      case 'ArrowRight': {
        const direction = key === 'ArrowLeft' ? -1 : 1;
        return shiftKey ? () => this.#panBy(direction * PAN_STEP) : () => this.#step(0, direction);
      }
      case 'ArrowUp':
      case 'ArrowDown':
        return () => this.#step(key === 'ArrowUp' ? -1 : 1, 0);
      case '+':
      case '=':
        return () => this.#zoomBy(1 / ZOOM_STEP);
      case '-':
        return () => this.#zoomBy(ZOOM_STEP);
      case 'Home':
        return () => this.#show(pan(this.#shown, -spanOf(this.#model.whole), this.#model.whole));
      case 'End':
        return () => this.#show(pan(this.#shown, spanOf(this.#model.whole), this.#model.whole));
      case 'Escape':
        return chosen === null ? null : () => (this.chosen = null);
      case '[':
      case ']':
        return chosen === null ? null : () => this.#mark(key === '[' ? 'from' : 'to', chosen.time);
      default:
        return null;
    }
  }
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-timeline': Timeline;
  }
  interface HTMLElementEventMap {
    'tabraft-export-range': ExportRangeEvent;
    'tabraft-seek': SeekEvent;
  }
}
