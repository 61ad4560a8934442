import { VirtualizerController, type VirtualItem } from '@tanstack/lit-virtual';
import { LitElement, html, nothing, css } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { repeat } from '../../common/look/repeat.ts';
import { Names } from '../../../instruments/trace/events/describe.ts';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { controls } from '../../common/look/controls.ts';
import { VisibilityObserver, SELDOM_MS } from '../../common/visibility.ts';
import { labelsOf, type LabelOf } from '../../common/entry-label.ts';
import { icon } from '../../common/look/icons.ts';
import { label } from '../../common/look/label.ts';
import '../../common/look/library.ts';
import { Resized } from '../../common/resized.ts';
import { timeLabel } from '../../common/time-labels.ts';
import { deviceTime } from '../../model/page-time.ts';
import {
  relationTo,
  countNewer,
  isEvent,
  keyOf,
  placeAt,
  placeOf,
  rowsOf,
  type Group,
  type Relation,
  type Filter,
  type Row,
} from './rows.ts';
import { matcherOf, wordsOf } from './marks.ts';
import * as text from '../../texts/timeline.ts';

export const styles = css`
  :host {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap-2);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--gap-1) var(--gap-3);
  }
  .head > span {
    flex: 1 1 14rem;
  }
  .box {
    position: relative;
  }
  .scroller {
    block-size: 20rem;
    /* The component preserves the scroll position. Scroll anchoring would adjust it twice. */
    overflow-anchor: none;
    contain: strict;
  }
  .box:has(.empty) .scroller {
    block-size: 2rem;
  }
  .empty {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: center;
    pointer-events: none;
  }
  .rows {
    position: relative;
  }
  /* Transforms position the rows, so that removing the oldest ones needs no new layout. */
  .row {
    position: absolute;
    inset-inline: 0;
    inset-block-start: 0;
    display: grid;
    grid-template-columns: 6.6rem 2.2rem minmax(0, 1fr);
    gap: 0 var(--gap-2);
    padding: 0.2rem var(--gap-3) 0.2rem calc(var(--gap-3) - 3px);
    border-inline-start: 3px solid transparent;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  /* A node without a name, such as an observer, shows its long id. */
  .row strong {
    overflow: hidden;
    white-space: nowrap;
    text-overflow: ellipsis;
  }
  .row:hover {
    background: color-mix(in oklab, var(--sunken), var(--ink) 7%);
  }
  time,
  .concurrent,
  .relation {
    color: var(--ink-soft);
  }
  .relation {
    white-space: nowrap;
  }
  .notice .words {
    font-style: italic;
  }
  .row.self {
    border-color: var(--focus);
    background: color-mix(in oklab, var(--sunken), var(--focus) 12%);
    font-weight: 600;
  }
  .scroller:focus-visible {
    outline-offset: -2px;
  }
  .scroller:focus-visible .active {
    outline: 2px solid var(--focus);
    outline-offset: -4px;
  }
  @media (max-width: 40rem) {
    .row {
      grid-template-columns: auto minmax(0, 1fr);
    }
    .words {
      grid-column: 1 / -1;
    }
  }
`;

/** How often the list picks up new events. User input is handled immediately. */
const PERIOD_MS = 200;
/** The estimated row height (one line), used until the row is rendered and measured. */
const ROW_HEIGHT = 25;
const OVERSCAN = 12;
const SAME_HEIGHT = 0.05;
/** Limits the cache of row heights, which would otherwise fill up with rows that no longer exist. */
const MAX_HEIGHTS = 5000;
/** Within this many pixels of the bottom, the list counts as scrolled to the end. */
const END_REACH = ROW_HEIGHT / 2;
const PAGE_ROWS = 10;
/** The properties that change many times a second. */
const THROTTLED: ReadonlySet<PropertyKey> = new Set(['events', 'labelOf', 'cursor']);
const TONES = { warning: 'doubt', error: 'bad' } as const;

/** Asks the timeline to select this row. */
export class ChooseEvent extends CustomEvent<Row> {
  constructor(row: Row) {
    super('tabraft-choose', { detail: row, bubbles: true, composed: true });
  }
}

/**
 * Lists the timeline's events as text, newest last. The list follows the timeline's cursor. It pauses when the user
 * scrolls up, navigates or selects an event, and resumes on Follow or the End key.
 */
@customElement('tabraft-event-log')
export class EventLog extends LitElement {
  /** The timeline's events and this tab's notices, sorted by time. */
  @property({ attribute: false }) events: readonly Row[] = [];
  @property({ attribute: false }) groups: ReadonlySet<Group> = new Set();
  @property({ attribute: false }) leftOut: ReadonlySet<string> = new Set();
  @property({ attribute: false }) query = '';
  @property({ attribute: false }) isOfModule = false;
  @property({ attribute: false }) labelOf: LabelOf = labelsOf();
  @property({ attribute: false }) chosen: TraceEvent | null = null;
  /** The timeline's cursor. Null if the timeline shows a whole trace, so that there is nothing to follow. */
  @property({ attribute: false }) cursor: number | null = null;
  /** The events shown while the list is paused, or null while it follows new events. */
  @state() private held: readonly Row[] | null = null;
  /** The row with keyboard focus. */
  @state() private active: Row | null = null;
  @query('.scroller') private readonly scroller!: HTMLElement | null;

  /** The events from which the rows were made. */
  #source: readonly Row[] = [];
  #rows: readonly Row[] = [];
  readonly #names = new Names();
  #heldBefore: readonly Row[] | null = null;
  /** How many events have arrived since the list was paused. */
  #newer = 0;
  /** The row to scroll to on each update, until it is visible. */
  #wanted: Row | null = null;
  /** The first visible row when the filter changed. The list scrolls back to that row's time after filtering. */
  #firstSeen: Row | null = null;
  #scrollTop = 0;
  #renewal: ReturnType<typeof setTimeout> | null = null;
  #isDue = false;
  #renewedAt = Number.NEGATIVE_INFINITY;
  /** Whether updates were skipped while the list was not visible. */
  #isBehind = false;
  readonly #visibility = new VisibilityObserver(this, (isVisible) => this.#catchUp(isVisible));
  /** The last rendered rows. The virtualizer returns a new array whenever any of them changes. */
  #items: readonly VirtualItem[] = [];
  readonly #virtual = new VirtualizerController<HTMLElement, HTMLElement>(this, {
    count: 0,
    getScrollElement: () => this.scroller,
    estimateSize: () => ROW_HEIGHT,
    overscan: OVERSCAN,
    // Keep a few rows visible around the focused one.
    scrollPaddingStart: 2 * ROW_HEIGHT,
    scrollPaddingEnd: 2 * ROW_HEIGHT,
  });

  static override readonly styles = [controls, styles];

  constructor() {
    super();
    // Render again after a resize, which changes how rows wrap and therefore their heights.
    new Resized(this, () => {
      this.#items = [];
      // While the list was hidden, the virtualizer may have read an offset of 0. Showing it fires no scroll event.
      if (this.offsetHeight > 0) this.scroller?.dispatchEvent(new Event('scroll'));
      this.requestUpdate();
    });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    if (this.#renewal !== null) clearTimeout(this.#renewal);
    this.#renewal = null;
  }

  /**
   * Throttles updates, because events and the cursor change many times a second and rebuilding thousands of rows is
   * expensive. The list updates a few times a second, and rarely while not visible. This also skips the updates that
   * the virtualizer requests for scrolls that change nothing.
   */
  override shouldUpdate(changed: Map<PropertyKey, unknown>): boolean {
    if (!this.hasUpdated) return true;
    const keys = [...changed.keys()];
    if (keys.some((key) => THROTTLED.has(key))) this.#renewSoon();
    const isMoved = this.#virtual.getVirtualizer().getVirtualItems() !== this.#items;
    return this.#isDue || isMoved || keys.some((key) => !THROTTLED.has(key));
  }

  #renewSoon(): void {
    const isRecent = performance.now() - this.#renewedAt < SELDOM_MS;
    this.#isBehind = !this.#visibility.value && isRecent;
    if (this.#isBehind) return;
    this.#renewal ??= setTimeout(() => {
      this.#renewal = null;
      this.#isDue = true;
      this.requestUpdate();
    }, PERIOD_MS);
  }

  #catchUp(isVisible: boolean): void {
    if (!isVisible || !this.#isBehind) return;
    this.#isBehind = false;
    this.#isDue = true;
    this.requestUpdate();
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    const isOtherList = changed.has('query') || changed.has('isOfModule');
    const isFiltered = changed.has('groups') || changed.has('leftOut') || isOtherList;
    if (isOtherList) this.#follow();
    if (isFiltered) this.#firstSeen = this.#topRow();
    if (changed.has('chosen') && this.chosen !== null) this.#showChosen(this.chosen);
    if (this.cursor === null) this.held = this.events;
    const isNews = this.#isDue || !this.hasUpdated;
    if (isNews) this.#renewedAt = performance.now();
    this.#isDue = false;
    const isOther = isFiltered || this.held !== this.#heldBefore;
    this.#heldBefore = this.held;
    if (isOther || (isNews && this.held === null)) this.#renewRows();
    if (isOther || isNews) this.#newer = countNewer(this.events, this.held ?? this.events, this.#filter);
  }

  override updated(): void {
    const virtualizer = this.#virtual.getVirtualizer();
    for (const row of this.renderRoot.querySelectorAll<HTMLElement>('.row')) this.#measure(row);
    const wanted = this.#wanted;
    const firstSeen = this.#firstSeen;
    this.#wanted = null;
    this.#firstSeen = null;
    // Scroll directly. The virtualizer would take several frames, and override a user who scrolls up meanwhile.
    if (this.held === null) this.scroller?.scrollTo({ top: this.scroller.scrollHeight });
    else if (wanted !== null) this.#reveal(wanted);
    else if (firstSeen !== null)
      virtualizer.scrollToIndex(placeAt(this.#rows, firstSeen.time), { align: 'start' });
  }

  /**
   * Scrolls to a row, and tries again on the next update if it is not visible. Until the next frame, the virtualizer
   * applies row height corrections to its old offset, which can undo the scroll.
   */
  #reveal(wanted: Row): void {
    const virtualizer = this.#virtual.getVirtualizer();
    const place = placeOf(this.#rows, wanted);
    if (place < 0) return;
    virtualizer.scrollToIndex(place);
    const { range } = virtualizer;
    if (range === null || place < range.startIndex || place > range.endIndex) this.#wanted = wanted;
  }

  override render(): unknown {
    const virtualizer = this.#virtual.getVirtualizer();
    const items = virtualizer.getVirtualItems();
    this.#items = items;
    const active = this.active !== null && items.some(({ index }) => this.#rows[index] === this.active);
    return html`
      <div class="head">
        <h3 id="heading">${text.inWords}</h3>
        <span class="small soft number" aria-live=${this.query === '' ? 'off' : 'polite'}
          >${text.count(this.#rows.length, this.#newer)}</span
        >
        ${this.cursor === null ? nothing : this.#followButton()}
      </div>
      <slot></slot>
      <div class="box">
        <div
          class="scroller small"
          role="listbox"
          tabindex="0"
          aria-labelledby="heading"
          aria-activedescendant=${active && this.active !== null ? keyOf(this.active) : nothing}
          @scroll=${this.#onScroll}
          @keydown=${this.#onKey}
          @pointerdown=${this.#onPointerDown}
          @click=${this.#onClick}
        >
          <div class="rows" role="presentation" style="block-size: ${virtualizer.getTotalSize()}px">
            ${repeat(
              items,
              ({ key }) => key,
              ({ index, start }) => this.#row(index, start),
            )}
          </div>
        </div>
        ${this.#rows.length > 0 ? nothing : html`<p class="empty small soft">${this.query === '' ? text.noEvent : text.noMatch}</p>`}
      </div>
    `;
  }

  /** Measures a row exactly, before the next paint. An observer would report rounded sizes, and late. */
  #measure(row: HTMLElement): void {
    const virtualizer = this.#virtual.getVirtualizer();
    const { height } = row.getBoundingClientRect();
    // Skip hidden rows. Given a height of 0, the virtualizer would render every row in an attempt to fill the list.
    if (height === 0) return;
    const known = virtualizer.itemSizeCache.get(row.id);
    // Ignore rounding differences, which would cause an endless measuring loop.
    if (known === undefined || Math.abs(known - height) > SAME_HEIGHT)
      virtualizer.resizeItem(Number(row.dataset['index']), height);
  }

  #followButton(): unknown {
    const isFollowing = this.held === null;
    return html`<wa-button appearance=${isFollowing ? 'filled' : 'plain'} size="s" @click=${this.#follow}
      >${label(text.follow, isFollowing ? text.followInWordsOn : text.followInWords)}</wa-button
    >`;
  }

  #row(index: number, start: number): unknown {
    const event = this.#rows[index];
    if (event === undefined) return nothing;
    const relation = this.chosen === null || !isEvent(event) ? null : relationTo(this.chosen, event);
    return html`<div
      class="row ${isEvent(event) ? (relation ?? '') : 'notice'} ${event === this.active ? 'active' : ''}"
      role="option"
      id=${keyOf(event)}
      style="transform: translateY(${start}px)"
      data-index=${index}
      aria-selected=${relation === 'self'}
      aria-posinset=${index + 1}
      aria-setsize=${this.#rows.length}
    >
      <time class="number" datetime=${new Date(deviceTime(event.time)).toISOString()}
        >${timeLabel(event.time, 1)}</time
      >
      ${this.#subject(event)}
      <span class="words">${wordsOf(event, this.#names.of, this.labelOf)}${relationText(relation)}</span>
    </div>`;
  }

  /** An event's member, or a notice's level. */
  #subject(row: Row): unknown {
    if (isEvent(row))
      return html`<strong title=${this.#names.of(row.node)}>${this.#names.of(row.node)}</strong>`;
    if (row.level === 'info') return html`<span></span>`;
    return html`<span class=${TONES[row.level]}
      >${icon(row.level)}<span class="hidden-text">${row.level}</span></span
    >`;
  }

  get #filter(): Filter {
    const { groups, leftOut, query, labelOf } = this;
    return { groups, leftOut, matches: matcherOf(query, this.#names.of, labelOf) };
  }

  #renewRows(): void {
    this.#source = this.held ?? this.events;
    for (const row of this.#source) if (isEvent(row)) this.#names.add(row);
    // A search also covers the events after the cursor.
    const until = this.held === null && this.query === '' ? (this.cursor ?? undefined) : undefined;
    const rows = rowsOf(this.#source, this.#filter, until);
    this.#rows = rows;
    const virtualizer = this.#virtual.getVirtualizer();
    // Passing a new function tells the virtualizer that the rows' indexes have changed.
    const getItemKey = (index: number): string => {
      const row = rows[index];
      return row === undefined ? String(index) : keyOf(row);
    };
    virtualizer.setOptions({ ...virtualizer.options, count: rows.length, getItemKey });
    if (this.held === null && virtualizer.itemSizeCache.size > MAX_HEIGHTS) virtualizer.measure();
  }

  #showChosen(chosen: TraceEvent): void {
    this.#hold();
    if (placeOf(this.#source, chosen) < 0) this.held = this.events;
    this.active = chosen;
    this.#wanted = chosen;
  }

  /** Stops following the newest events, without moving anything. */
  #hold(): void {
    this.held ??= this.#source;
  }

  readonly #follow = (): void => {
    this.held = null;
    this.active = null;
  };

  #topRow(): Row | null {
    const virtualizer = this.#virtual.getVirtualizer();
    const item = virtualizer.getVirtualItemForOffset(virtualizer.scrollOffset ?? 0);
    return item === undefined ? null : (this.#rows[item.index] ?? null);
  }

  /**
   * Pauses the list when the user scrolls up from the end. New rows and height corrections cannot trigger this, because
   * they only scroll down or stay at the end.
   */
  readonly #onScroll = (): void => {
    const { scroller } = this;
    if (scroller === null) return;
    const { scrollTop, scrollHeight, clientHeight } = scroller;
    const isUp = scrollTop < this.#scrollTop;
    this.#scrollTop = scrollTop;
    if (isUp && scrollHeight - clientHeight - scrollTop > END_REACH) this.#hold();
  };

  /** Pauses the list, so that the row under the pointer does not move during a click. */
  readonly #onPointerDown = (): void => this.#hold();

  readonly #onClick = ({ target }: Event): void => {
    const row = target instanceof Element ? target.closest<HTMLElement>('.row') : null;
    this.#choose(this.#rows[Number(row?.dataset['index'] ?? -1)]);
  };

  #choose(event: Row | null | undefined): void {
    if (event !== null && event !== undefined) this.dispatchEvent(new ChooseEvent(event));
  }

  readonly #onKey = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const act = this.#actOf(event.key);
    if (act === null) return;
    event.preventDefault();
    act();
  };

  #actOf(key: string): (() => void) | null {
    switch (key) {
      case 'ArrowUp':
        return () => this.#walk(-1);
      case 'ArrowDown':
        return () => this.#walk(1);
      case 'PageUp':
        return () => this.#walk(-PAGE_ROWS);
      case 'PageDown':
        return () => this.#walk(PAGE_ROWS);
      case 'Home':
        return () => this.#walk(Number.NEGATIVE_INFINITY);
      case 'End':
        return this.cursor === null ? () => this.#walk(Number.POSITIVE_INFINITY) : this.#follow;
      case 'Enter':
      case ' ':
        return () => this.#choose(this.active);
      default:
        return null;
    }
  }

  /** Moves focus by `rows`. If no row has focus, it starts at the last visible row. */
  #walk(rows: number): void {
    this.#hold();
    const last = this.#rows.length - 1;
    const at = this.active === null ? -1 : placeOf(this.#rows, this.active);
    const start = Number.isFinite(rows) ? (this.#virtual.getVirtualizer().range?.endIndex ?? last) : rows;
    const target = this.#rows[Math.min(Math.max(at < 0 ? start : at + rows, 0), last)];
    if (target !== undefined) {
      this.active = target;
      this.#wanted = target;
    }
  }
}

function relationText(relation: Relation | null): unknown {
  if (relation === 'past') return html` <span class="relation">${text.cameBefore}</span>`;
  if (relation === 'future') return html` <span class="relation">${text.mayFollow}</span>`;
  return nothing;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-event-log': EventLog;
  }
  interface HTMLElementEventMap {
    'tabraft-choose': ChooseEvent;
  }
}
