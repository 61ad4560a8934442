import { VirtualizerController, type VirtualItem } from '@tanstack/lit-virtual';
import { LitElement, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { repeat } from 'lit/directives/repeat.js';
import { describeTraceEvent, Names } from '../../../trace/events/describe.ts';
import type { TraceEvent } from '../../../trace/events/event.ts';
import { controls } from '../../common/look/controls.ts';
import { InSight, SELDOM_MS } from '../../common/in-sight.ts';
import { label } from '../../common/look/label.ts';
import '../../common/look/library.ts';
import { Resized } from '../../common/resized.ts';
import { timeLabel } from '../../common/time-labels.ts';
import { deviceTime } from '../../model/page-time.ts';
import { styles } from './event-log-styles.ts';
import { relationTo, type Group, type Relation } from './groups.ts';
import { countNewer, keyOf, placeAt, placeOf, rowsOf } from './rows.ts';
import * as text from '../texts/timeline/event-log.ts';

/** How often the list takes new events. It answers the reader at once. */
const PERIOD_MS = 200;
/** The height of one line. A row is measured once it is in the document. */
const ROW_HEIGHT = 25;
const OVERSCAN = 12;
const SAME_HEIGHT = 0.05;
/** Remembered heights of rows, most of which are gone. */
const MAX_HEIGHTS = 5000;
/** A reader who has scrolled up by less than this is still at the end. */
const END_REACH = ROW_HEIGHT / 2;
const PAGE_ROWS = 10;

/** The reader wants to see this event in the picture. */
export class ChooseEvent extends CustomEvent<TraceEvent> {
  constructor(event: TraceEvent) {
    super('tabraft-choose', { detail: event, bubbles: true, composed: true });
  }
}

/**
 * The picture in words: the same events of all nodes in the order of time, the newest last. The list follows the
 * moment that the picture shows. If the reader scrolls, walks or chooses in it, it stands still until the reader
 * returns to the end.
 */
@customElement('tabraft-event-log')
export class EventLog extends LitElement {
  /** In the order of time. */
  @property({ attribute: false }) events: readonly TraceEvent[] = [];
  @property({ attribute: false }) groups: ReadonlySet<Group> = new Set();
  @property({ attribute: false }) leftOut: ReadonlySet<string> = new Set();
  @property({ attribute: false }) chosen: TraceEvent | null = null;
  /** The moment that the picture shows. Null: it shows the whole trace, and there is nothing to follow. */
  @property({ attribute: false }) cursor: number | null = null;
  /** The events that the reader reads while more come. Null: the list follows the newest. */
  @state() private held: readonly TraceEvent[] | null = null;
  /** The row that the keyboard has reached. */
  @state() private active: TraceEvent | null = null;
  @query('.scroller') private readonly scroller!: HTMLElement | null;

  /** The events from which the rows were made. */
  #source: readonly TraceEvent[] = [];
  #rows: readonly TraceEvent[] = [];
  readonly #names = new Names();
  #heldBefore: readonly TraceEvent[] | null = null;
  /** How many events have come since the list stands still. */
  #newer = 0;
  /** The row to scroll to with each update, until it is in sight. */
  #wanted: TraceEvent | null = null;
  /** The first visible row when the filter changed. It stays in place, if it is still there. */
  #firstSeen: TraceEvent | null = null;
  #scrollTop = 0;
  #renewal: ReturnType<typeof setTimeout> | null = null;
  #isDue = false;
  #renewedAt = Number.NEGATIVE_INFINITY;
  /** Newer events have come while the list was out of sight. */
  #isBehind = false;
  readonly #inSight = new InSight(this, (isInSight) => this.#catchUp(isInSight));
  /** The rendered rows, if they are still valid. The virtualizer makes another list whenever one of them changes. */
  #items: readonly VirtualItem[] = [];
  readonly #virtual = new VirtualizerController<HTMLElement, HTMLElement>(this, {
    count: 0,
    getScrollElement: () => this.scroller,
    estimateSize: () => ROW_HEIGHT,
    overscan: OVERSCAN,
    // A focused row keeps some neighbours in sight.
    scrollPaddingStart: 2 * ROW_HEIGHT,
    scrollPaddingEnd: 2 * ROW_HEIGHT,
  });

  static override readonly styles = [controls, styles];

  constructor() {
    super();
    // Rows wrap differently then, and have other heights.
    new Resized(this, () => {
      this.#items = [];
      this.requestUpdate();
    });
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    if (this.#renewal !== null) clearTimeout(this.#renewal);
    this.#renewal = null;
  }

  /**
   * Live events and the shown moment change many times a second. The list takes them together, a few times a second,
   * and rarely while it is out of sight, because a list of thousands takes time. The virtualizer also asks for
   * updates when a scroll changes nothing.
   */
  override shouldUpdate(changed: Map<PropertyKey, unknown>): boolean {
    if (!this.hasUpdated) return true;
    if (changed.has('events') || changed.has('cursor')) this.#renewSoon();
    const isMoved = this.#virtual.getVirtualizer().getVirtualItems() !== this.#items;
    return this.#isDue || isMoved || [...changed.keys()].some((key) => key !== 'events' && key !== 'cursor');
  }

  #renewSoon(): void {
    const isRecent = performance.now() - this.#renewedAt < SELDOM_MS;
    this.#isBehind = !this.#inSight.value && isRecent;
    if (this.#isBehind) return;
    this.#renewal ??= setTimeout(() => {
      this.#renewal = null;
      this.#isDue = true;
      this.requestUpdate();
    }, PERIOD_MS);
  }

  #catchUp(isInSight: boolean): void {
    if (!isInSight || !this.#isBehind) return;
    this.#isBehind = false;
    this.#isDue = true;
    this.requestUpdate();
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    const isFiltered = changed.has('groups') || changed.has('leftOut');
    if (isFiltered) this.#firstSeen = this.#topRow();
    if (changed.has('chosen') && this.chosen !== null) this.#showChosen(this.chosen);
    if (this.cursor === null) this.held = this.events;
    const isNews = this.#isDue || !this.hasUpdated;
    if (isNews) this.#renewedAt = performance.now();
    this.#isDue = false;
    const isOther = isFiltered || this.held !== this.#heldBefore;
    this.#heldBefore = this.held;
    if (isOther || (isNews && this.held === null)) this.#renewRows();
    if (isOther || isNews) this.#newer = countNewer(this.events, this.held ?? this.events, this);
  }

  override updated(): void {
    const virtualizer = this.#virtual.getVirtualizer();
    for (const row of this.renderRoot.querySelectorAll<HTMLElement>('.row')) this.#measure(row);
    const wanted = this.#wanted;
    const firstSeen = this.#firstSeen;
    this.#wanted = null;
    this.#firstSeen = null;
    // Scroll at once. The virtualizer's own way takes some frames, in which it would fight a reader who scrolls up.
    if (this.held === null) this.scroller?.scrollTo({ top: this.scroller.scrollHeight });
    else if (wanted !== null) this.#reveal(wanted);
    else if (firstSeen !== null)
      virtualizer.scrollToIndex(placeAt(this.#rows, firstSeen.time), { align: 'start' });
  }

  /** Until the next frame, the virtualizer corrects for measured rows from its old offset, which undoes a scroll. */
  #reveal(wanted: TraceEvent): void {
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
        <span class="small soft number">${text.count(this.#rows.length, this.#newer)}</span>
        ${this.cursor === null ? nothing : this.#followButton()}
      </div>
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
        ${this.#rows.length > 0 ? nothing : html`<p class="empty small soft">${text.noEvent}</p>`}
      </div>
    `;
  }

  /** Measures a row exactly, before the next paint. An observer would report rounded sizes, and late. */
  #measure(row: HTMLElement): void {
    const virtualizer = this.#virtual.getVirtualizer();
    const { height } = row.getBoundingClientRect();
    // A hidden row has no height. The virtualizer would render all rows in turn to fill the list, in one task.
    if (height === 0) return;
    const known = virtualizer.itemSizeCache.get(row.id);
    // Ignore differences within the rounding. Otherwise measuring would never end.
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
    const relation = this.chosen === null ? null : relationTo(this.chosen, event);
    return html`<div
      class="row ${relation ?? ''} ${event === this.active ? 'active' : ''}"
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
      <strong title=${this.#names.of(event.node)}>${this.#names.of(event.node)}</strong>
      <span class="words">${describeTraceEvent(event, this.#names.of)}${relationText(relation)}</span>
    </div>`;
  }

  #renewRows(): void {
    this.#source = this.held ?? this.events;
    for (const event of this.#source) this.#names.add(event);
    const until = this.held === null ? (this.cursor ?? undefined) : undefined;
    const rows = rowsOf(this.#source, this, until);
    this.#rows = rows;
    const virtualizer = this.#virtual.getVirtualizer();
    // A new function tells the virtualizer that rows have changed their places.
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

  #topRow(): TraceEvent | null {
    const virtualizer = this.#virtual.getVirtualizer();
    const item = virtualizer.getVirtualItemForOffset(virtualizer.scrollOffset ?? 0);
    return item === undefined ? null : (this.#rows[item.index] ?? null);
  }

  /**
   * Stands still once the reader scrolls up, away from the end. New rows and corrected heights only move the list
   * down, or leave it at the end.
   */
  readonly #onScroll = (): void => {
    const { scroller } = this;
    if (scroller === null) return;
    const { scrollTop, scrollHeight, clientHeight } = scroller;
    const isUp = scrollTop < this.#scrollTop;
    this.#scrollTop = scrollTop;
    if (isUp && scrollHeight - clientHeight - scrollTop > END_REACH) this.#hold();
  };

  /** The row under the pointer must not move before the finger is up. */
  readonly #onPointerDown = (): void => this.#hold();

  readonly #onClick = ({ target }: Event): void => {
    const row = target instanceof Element ? target.closest<HTMLElement>('.row') : null;
    this.#choose(this.#rows[Number(row?.dataset['index'] ?? -1)]);
  };

  #choose(event: TraceEvent | null | undefined): void {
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

  /** Walks from the focused row or, without one, from the last visible row. */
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
