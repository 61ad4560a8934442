import { LitElement, html, nothing, type TemplateResult } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { guard } from 'lit/directives/guard.js';
import { repeat } from '../../common/look/repeat.ts';
import type { LogEntryView } from '../../model/api.ts';
import { fitLabel, labelsOf } from '../../common/entry-label.ts';
import { controls } from '../../common/look/controls.ts';
import { cellAt } from '../../model/cells.ts';
import { formatCount } from '../../model/texts/format.ts';
import { icon } from '../../common/look/icons.ts';
import { hueOf } from '../../common/names.ts';
import type { IndexRun } from '../common/findings.ts';
import { columnOf, foldsOf, runAt } from './folds.ts';
import { baseOf, visibleColumns, lastIndexOf, type LogRow } from './grid.ts';
import { gridStyles } from './styles.ts';
import { cellText, foldText, unknownText, withContent } from '../texts/logs/grid.ts';
import * as text from '../texts/logs/log-grid.ts';

const CELL_CHARACTERS = 12;

const FOLD_MARK = '⋯';
const PAGE_COLUMNS = 20;

interface Place {
  readonly row: number;
  readonly index: number;
}

/** Requests the contents of an entry. */
export class OpenEntryEvent extends CustomEvent<{ readonly row: LogRow; readonly index: number }> {
  constructor(row: LogRow, index: number) {
    super('tabraft-open-entry', { detail: { row, index } });
  }
}

/**
 * A grid of all logs, with a row per member and a column per index. Only the visible columns and the focused cell are
 * rendered.
 */
@customElement('tabraft-log-grid')
export class LogGrid extends LitElement {
  @property({ attribute: false }) rows: readonly LogRow[] = [];
  /** The entries whose content is known. */
  @property({ attribute: false }) entries: readonly LogEntryView[] | undefined;
  /** Whether the grid scrolls to keep the newest entry visible. */
  @property({ type: Boolean }) following = true;
  /** Whether internal entries are expanded and each row shows its indexes. */
  @property({ type: Boolean }) detailed = false;
  /** The one cell in the tab order. Null means the first row's newest cell. */
  @state() private active: Place | null = null;
  @state() private columns = { first: 1, last: 0 };
  @query('.scroller') private readonly scroller!: HTMLElement;
  @query('.unit') private readonly unit!: HTMLElement;

  #folds: readonly IndexRun[] = [];
  /** How many of the oldest columns are left out. */
  #base = 0;
  /** The index of the newest entry. */
  #last = 0;
  /** The column width, viewport width and scroll position in pixels. Cached because DOM reads would force a layout. */
  #width = 0;
  #visibleWidth = 0;
  #scrolled = 0;
  /** The position of the last automatic scroll. A smaller position means that the user has scrolled back. */
  #followedTo = 0;
  #hadFocus = false;
  /** True if the columns have shifted, so that the scroll position must be corrected after the next render. */
  #hasMoved = false;
  readonly #resized = new ResizeObserver(() => this.#measure());

  static override readonly styles = [controls, gridStyles];

  override connectedCallback(): void {
    super.connectedCallback();
    if (this.hasUpdated) this.#observe();
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#resized.disconnect();
  }

  override firstUpdated(): void {
    this.#observe();
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    this.#hadFocus = this.shadowRoot?.activeElement?.getAttribute('role') === 'gridcell';
    if (changed.has('rows') || changed.has('entries') || changed.has('detailed')) this.#renew();
    if (this.following) this.#followedTo = this.#endScrolled();
    // Compute the visible columns before rendering, so that this update already includes them.
    this.#look(this.following ? this.#followedTo : this.#scrolled);
  }

  #renew(): void {
    // Keep the first visible entry in place.
    const column = this.#width === 0 ? 1 : Math.floor(this.#scrolled / this.#width) + 1;
    const anchor = this.#runAt(column).from;
    const folds = this.detailed ? [] : foldsOf(this.rows, this.entries);
    // Keep the old array if it is equal, because a new one would re-render the rows.
    if (JSON.stringify(folds) !== JSON.stringify(this.#folds)) this.#folds = folds;
    this.#last = lastIndexOf(this.rows);
    this.#base = baseOf(columnOf(folds, this.#last));
    const movedBy = (this.#columnOf(anchor) - column) * this.#width;
    if (!this.following && movedBy !== 0) {
      this.#scrolled = Math.max(0, this.#scrolled + movedBy);
      this.#hasMoved = true;
    }
    if (this.active !== null) this.active = this.#within(this.active);
  }

  /** An entry's column in the rendered grid, counted from 1. */
  #columnOf(index: number): number {
    return columnOf(this.#folds, index) - this.#base;
  }

  #runAt(column: number): IndexRun {
    return runAt(this.#folds, this.#base + column);
  }

  override updated(): void {
    if (this.#hasMoved) this.#scrollTo(this.#scrolled);
    this.#hasMoved = false;
    if (this.following && Math.abs(this.#followedTo - this.#scrolled) >= 1) this.#scrollTo(this.#followedTo);
    if (this.#hadFocus) this.#focusActive();
  }

  override render(): TemplateResult {
    const count = this.#columnOf(this.#last);
    const active = this.active ?? { row: 0, index: this.#last };
    return html`
      <div class="scroller" @scroll=${this.#onScroll}>
        <span class="unit" aria-hidden="true"></span>
        <div
          class="track"
          role="grid"
          aria-label=${text.logs}
          aria-rowcount=${this.rows.length}
          aria-colcount=${this.#base + count}
          style="--columns: ${count}"
          @click=${this.#onClick}
          @keydown=${this.#onKey}
          @focusin=${this.#onFocus}
          @focusout=${this.#onBlur}
        >
          <div class="indexes" aria-hidden="true">${this.#indexes()}</div>
          ${repeat(
            this.rows,
            ({ id }) => id,
            (row, at) => this.#row(row, at, active.row === at ? active.index : null),
          )}
        </div>
      </div>
    `;
  }

  #indexes(): unknown {
    return repeat(
      this.#shownRuns(null),
      (run) => this.#keyOf(run),
      ({ from, to }) =>
        html`<span style=${this.#placeAt(from)}>${from === to ? formatCount(from) : `${from}–${to}`}</span>`,
    );
  }

  /** The key includes the column, so an entry that changes column gets a new element instead of a layout shift. */
  #keyOf({ from, to }: IndexRun): string {
    return `${columnOf(this.#folds, from)} ${from} ${to}`;
  }

  #row(row: LogRow, at: number, active: number | null): TemplateResult {
    return html`<div role="row" aria-rowindex=${at + 1}>
      <div role="rowheader" class="about small">${about(row, this.detailed)}</div>
      <div class="cells" role="presentation">
        ${guard([row.log, row.name, at, active, this.#base, this.#folds, this.columns, this.entries], () =>
          repeat(
            this.#shownRuns(active),
            (run) => this.#keyOf(run),
            (run) => this.#cell(row, at, run, active !== null && active >= run.from && active <= run.to),
          ),
        )}
      </div>
      <div class="marks" aria-hidden="true" ?hidden=${!this.detailed}>
        ${this.#mark(text.match, row.matchIndex)} ${this.#mark(text.next, row.nextIndex)}
      </div>
    </div>`;
  }

  #cell({ name, log }: LogRow, row: number, run: IndexRun, isActive: boolean): TemplateResult {
    const index = run.from;
    const isFold = run.to > index;
    const cell = cellAt(log, index);
    const { kind, term } = cell;
    const known = isFold ? foldText(name, run, cell) : cellText(name, index, cell);
    const spoken = log === null ? unknownText(name, index) : known;
    const label = labelsOf(this.entries)(index, term, log?.entries);
    const content = isFold && term !== null ? FOLD_MARK : label.text;
    return html`<div
      role="gridcell"
      class="${kind} ${label.kind}"
      style="${this.#placeAt(index)}; --term: ${term ?? 0}"
      aria-colindex=${columnOf(this.#folds, index)}
      aria-label=${label.kind === 'unknown' ? spoken : withContent(spoken, term, content)}
      tabindex=${isActive ? 0 : -1}
      data-row=${row}
      data-index=${index}
    >
      <span>${term ?? (kind === 'none' || kind === 'compacted' ? nothing : '?')}</span>
      <bdi>${fitLabel(content, CELL_CHARACTERS)}</bdi>
    </div>`;
  }

  #mark(word: string, index: number | null): unknown {
    const { first, last } = this.columns;
    if (index === null || this.#columnOf(index) < first || this.#columnOf(index) > last + 1) return nothing;
    return html`<span style=${this.#placeAt(index)}>${word}</span>`;
  }

  #placeAt(index: number): string {
    return `--column: ${this.#columnOf(index) - 1}`;
  }

  #shownRuns(active: number | null): IndexRun[] {
    const { first, last } = this.columns;
    const runs: IndexRun[] = [];
    for (let column = first; column <= last; column += 1) runs.push(this.#runAt(column));
    if (active === null || active > this.#last) return runs;
    const column = this.#columnOf(active);
    if (column < 1 || (column >= first && column <= last)) return runs;
    return column < first ? [this.#runAt(column), ...runs] : [...runs, this.#runAt(column)];
  }

  #observe(): void {
    this.#resized.observe(this.scroller);
    this.#resized.observe(this.unit);
  }

  #measure(): void {
    this.#width = this.unit.getBoundingClientRect().width;
    this.#visibleWidth = this.scroller.clientWidth;
    this.requestUpdate();
  }

  /** Finds the visible columns at this scroll position. */
  #look(scrolled: number): void {
    if (this.#width === 0) return;
    const count = this.#columnOf(this.#last);
    const columns = visibleColumns(scrolled, this.#visibleWidth, this.#width, count);
    const { first, last } = this.columns;
    if (columns.first !== first || columns.last !== last) this.columns = columns;
  }

  /** The scroll position that shows the newest entry. */
  #endScrolled(): number {
    return Math.max(0, (this.#columnOf(this.#last) + 1) * this.#width - this.#visibleWidth);
  }

  #scrollTo(left: number): void {
    this.scroller.scrollLeft = left;
    this.#scrolled = left;
  }

  readonly #onScroll = (): void => {
    const { scrollLeft, clientWidth, scrollWidth } = this.scroller;
    this.#scrolled = scrollLeft;
    const isAtEnd = scrollLeft + clientWidth >= scrollWidth - this.#width / 2;
    this.#setFollowing(isAtEnd || (this.following && scrollLeft >= this.#followedTo - 1));
    this.#look(scrollLeft);
  };

  #setFollowing(following: boolean): void {
    if (following === this.following) return;
    this.following = following;
    this.dispatchEvent(new CustomEvent('tabraft-following', { detail: following }));
  }

  readonly #onClick = (event: Event): void => {
    const place = placeOf(event.target);
    if (place !== null) this.#open(place);
  };

  #open(place: Place): void {
    const row = this.rows[place.row];
    if (!row?.log) return;
    this.active = place;
    this.#setFollowing(false);
    if (this.#folds.some(({ from }) => from === place.index)) void this.#unfold(place);
    this.dispatchEvent(new OpenEntryEvent(row, place.index));
  }

  async #unfold(place: Place): Promise<void> {
    this.detailed = true;
    this.dispatchEvent(new CustomEvent('tabraft-unfold'));
    await this.#goTo(place);
  }

  readonly #onFocus = (event: Event): void => {
    this.active = placeOf(event.target) ?? this.active;
  };

  /** Forgets the active cell if the grid follows new entries, so that focus later returns to the newest entry. */
  readonly #onBlur = (): void => {
    if (this.following) this.active = null;
  };

  readonly #onKey = (event: KeyboardEvent): void => {
    const place = placeOf(event.target);
    if (place === null || event.altKey || event.metaKey || event.ctrlKey) return;
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      this.#open(place);
      return;
    }
    const next = this.#nextPlace(event.key, place);
    if (next === null) return;
    event.preventDefault();
    void this.#goTo(this.#within(next));
  };

  #nextPlace(key: string, { row, index }: Place): Place | null {
    const beside = (columns: number): Place => ({
      row,
      index: this.#runAt(this.#columnOf(index) + columns).to,
    });
    switch (key) {
      case 'ArrowLeft':
        return beside(-1);
      case 'ArrowRight':
        return beside(1);
      case 'ArrowUp':
        return { row: row - 1, index };
      case 'ArrowDown':
        return { row: row + 1, index };
      case 'PageUp':
        return beside(-PAGE_COLUMNS);
      case 'PageDown':
        return beside(PAGE_COLUMNS);
      case 'Home':
        return { row, index: this.#runAt(1).from };
      case 'End':
        return { row, index: this.#last };
      default:
        return null;
    }
  }

  #within({ row, index }: Place): Place {
    return {
      row: Math.max(0, Math.min(row, this.rows.length - 1)),
      index: Math.max(this.#runAt(1).from, Math.min(index, this.#last)),
    };
  }

  async #goTo(place: Place): Promise<void> {
    this.active = place;
    this.#setFollowing(this.#columnOf(place.index) === this.#columnOf(this.#last));
    await this.updateComplete;
    this.#scrollToShow(place.index);
    this.#focusActive();
  }

  #scrollToShow(index: number): void {
    const { scroller } = this;
    const start = (this.#columnOf(index) - 1) * this.#width;
    const end = start + this.#width;
    // Update the cached position now. Otherwise a render before the next frame's scroll event would scroll back.
    if (start < scroller.scrollLeft) this.#scrollTo(start);
    else if (end > scroller.scrollLeft + scroller.clientWidth) this.#scrollTo(end - scroller.clientWidth);
  }

  /** Focuses the active cell without scrolling, because the grid manages its own horizontal scrolling. */
  #focusActive(): void {
    this.renderRoot
      .querySelector<HTMLElement>('[role="gridcell"][tabindex="0"]')
      ?.focus({ preventScroll: true });
  }
}

function placeOf(target: EventTarget | null): Place | null {
  const cell = target instanceof Element ? target.closest<HTMLElement>('[role="gridcell"]') : null;
  return cell === null ? null : { row: Number(cell.dataset['row']), index: Number(cell.dataset['index']) };
}

function about(row: LogRow, isDetailed: boolean): TemplateResult {
  const { name, role, term, log, isInPreVote, isLeader, matchIndex, nextIndex } = row;
  return html`
    <span class="badge" style="--hue: ${hueOf(name)}">${name}</span>
    ${
      role === null || log === null
        ? html`<span class="soft">${text.silent}</span>`
        : html`<span class="mark"
              >${icon(isInPreVote ? 'unknown' : role)}${isInPreVote ? text.inPreVote(term) : text.role(role, term)}</span
            >
            <span class="soft number" ?hidden=${!isDetailed}>
              ${text.progress(log.commitIndex, log.appliedIndex)}</span
            >`
    }
    ${
      !isDetailed || isLeader || matchIndex === null || nextIndex === null
        ? nothing
        : html`<span class="soft number">${text.known(matchIndex, nextIndex)}</span>`
    }
  `;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-log-grid': LogGrid;
  }
}
