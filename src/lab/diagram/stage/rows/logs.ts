import { html, nothing, css } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { repeat } from '../../../common/look/repeat.ts';
import { fitLabel, isAmong, LESSON_MARK } from '../../../common/entry-label.ts';
import type { EntryLabel, Box } from '../../../model/findings.ts';
import { internal } from '../../../texts/common.ts';
import type { LogSummary, ProgressView } from '../../../node/contract.ts';
import { committedUpTo } from '../../../model/seen-commits.ts';
import { isLarge, type Figure } from '../../layout/places.ts';
import {
  isCommitKnown,
  knowledgeOf,
  writeClaimOf,
  bandsOf,
  boxAt,
  charactersIn,
  columnsOf,
  conflict,
  partsOf,
  rangeOf,
  termOf,
  widthOf,
  type LogColumn,
} from '../../findings/columns.ts';
import type { Cells, RowScene } from '../scene.ts';
import { term as termText } from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';

/** The minimum width of a number next to a log, and the width per digit, in em. */
const NUMBER = { least: 3.1, digit: 0.56 };
/** A nominal width, in em, for laying out a log only to find its newest write for screen readers. */
const SPOKEN_ROOM = 30;
/** A label's length limit in the note: `perEm` characters per em of available width, but at least `least`. */
const NOTED = { least: 14, perEm: 0.65 };
/** The width of the note after a log, in em. */
const NOTE_WIDTH = 7;
const SAMPLE_WRITE = 'x';
const FOLDED = '⋯';

/**
 * Renders the logs below term and index headings, optionally with the commit, match and next indexes. The entries after
 * `until` are collapsed.
 */
export function logCells(scene: RowScene, figures: readonly Figure[], room: number, until?: number): Cells {
  const { picture, named, labelOf, shows } = scene;
  const logs = figures.map(({ live }) => live?.detail.log ?? null);
  const marked = picture.live.marks?.index ?? null;
  const last = Math.max(0, ...logs.map((log) => log?.last ?? 0));
  const numberWidth = shows.indexes ? Math.max(NUMBER.least, (String(last).length + 1) * NUMBER.digit) : 0;
  const wanted = [...(marked === null ? [] : [marked]), ...shows.entries];
  const isShown = (label: EntryLabel): boolean => isUnfolded(scene, label);
  const columns = columnsOf(logs, labelOf, { wanted, isShown, until }, room - 3 * numberWidth);
  // Omit the commit, match and next indexes if the entries leave no space for them.
  const hasNumbers = shows.indexes && widthOf(columns) + 3 * numberWidth <= room;
  const numbers = (...all: readonly (string | number | undefined)[]): unknown =>
    hasNumbers
      ? html`<span class="numbers" style="--width: ${numberWidth}"
          >${all.map((one) => html`<span>${keyed(one, one)}</span>`)}</span
        >`
      : nothing;
  // Create a new DOM node for each range. Otherwise the centred text would cause a layout shift when it grows.
  const index = (column: LogColumn): unknown =>
    keyed(
      rangeOf(column),
      html`<span class=${column.kind === 'entry' && named.indexes.includes(column.from) ? 'named' : ''}
        >${rangeOf(column)}</span
      >`,
    );
  const hasFoldedSign = (column: LogColumn): boolean =>
    column.kind === 'fold'
      ? logs.some((log) => log !== null && foldLabelOf(column, log) === FOLDED)
      : column.boxes.some((box) => isDrawn(scene, column, box) && boxLabelOf(scene, column, box) === FOLDED);
  const bands = bandsOf(columns, logs).map(
    ({ term, left, width }) =>
      html`<span class="place band" style="--left: ${left}; --width: ${width}; --term: ${term}"
        >${termText(term)}</span
      >`,
  );
  const isUnobserved = figures.every((figure) => figure.isUnobserved === true) && scene.isPast;
  const note = isUnobserved ? '' : noteOf(scene, figures, room);
  const labels = columns.flatMap((column) =>
    column.kind === 'entry' ? column.boxes.map((box) => boxLabelOf(scene, column, box)) : [],
  );
  return {
    note,
    hasLessonKey: [note, ...labels].some((shown) => shown.includes(LESSON_MARK)),
    signs: [
      ...(columns.some(isSetup) ? [[text.setup, text.aboutSetup] as const] : []),
      ...(columns.some(hasFoldedSign) ? [[FOLDED, text.folded] as const] : []),
      [text.termHeading, text.aboutTerm],
    ],
    heading: html`<div class="track">${bands}</div>
      <div class="track indexes">
        ${placed(columns, index)}${numbers(text.commit, text.match, text.next)}
      </div>`,
    of(figure) {
      const at = figures.indexOf(figure);
      const log = logs[at] ?? null;
      if (log === null) return nothing;
      const progress = progressOf(scene, figure);
      const cell = (column: LogColumn): unknown =>
        column.kind === 'fold'
          ? foldOf(column, log, termOf(column, logs), (to) => isCommitKnown(figure, picture.live, to))
          : boxOf(scene, figure, log, column, at);
      return html`<div class="track">
        ${placed(columns, cell)}${endNote(log, sourceOf(scene, figure), columns, room - 3 * numberWidth)}${numbers(log.commitIndex, progress?.matchIndex, progress?.nextIndex)}
      </div>`;
    },
  };
}

function isUnfolded({ showsEveryEntry, shows }: RowScene, { kind, text: label }: EntryLabel): boolean {
  if (kind === 'write' || showsEveryEntry) return true;
  return (shows.noOps && label === internal['noop']) || (shows.voters && label === internal['configuration']);
}

/** Cells keep their DOM nodes and move by CSS transform, so scrolling the log causes no layout. */
function placed(columns: readonly LogColumn[], content: (column: LogColumn) => unknown): unknown {
  return repeat(
    columns,
    ({ kind, from, width }) => `${kind} ${from} ${width}`,
    (column) =>
      html`<span
        class="place"
        data-index=${rangeOf(column)}
        style="--left: ${column.left}; --width: ${column.width}"
        >${content(column)}</span
      >`,
  );
}

function progressOf({ leader }: RowScene, { name }: Figure): ProgressView | undefined {
  return leader?.live?.detail.progress.find((one) => one.name === name);
}

/** A note on where the log comes from. Null if the log is current, or the card already has such a note. */
function sourceOf({ picture }: RowScene, figure: Figure): string | null {
  if (knowledgeOf(figure, picture.live) === 'last-seen') return text.lastSeenMark;
  return figure.live?.detail.restored === undefined || isLarge(figure.place) ? null : text.fromDisk;
}

/** If space allows, adds a note after a log that gives its source or says that its tail is not on disk. */
function endNote(
  { last, durableIndex }: LogSummary,
  source: string | null,
  columns: readonly LogColumn[],
  room: number,
): unknown {
  const left = widthOf(columns.filter(({ from }) => from <= last));
  if (left + NOTE_WIDTH > room) return nothing;
  if (source !== null) return html`<span class="unseen" style="--left: ${left}">${source}</span>`;
  return durableIndex >= last
    ? nothing
    : html`<span class="memory" style="--left: ${left}">${text.inMemory}</span>`;
}

/** Whether the column holds the internal entries that precede the first write. */
function isSetup(column: LogColumn): boolean {
  return column.kind === 'fold' && column.isOwn && column.from === 1;
}

/** The word that names a collapsed range, if there is one. */
function wordOf(column: LogColumn & { kind: 'fold' }): string | null {
  if (column.scripts.length > 0) return text.entriesOf(column.scripts);
  return isSetup(column) ? text.setup : null;
}

/** Null if the log ends before the range. */
function foldLabelOf(column: LogColumn & { kind: 'fold' }, { last }: LogSummary): string | null {
  if (last < column.from) return null;
  return last < column.to && !column.isOwn ? text.upTo(last) : (wordOf(column) ?? FOLDED);
}

/**
 * Draws a collapsed range, with one box for each state in this log. The first box has the label. `term` is null if the
 * range spans several terms.
 */
function foldOf(
  column: LogColumn & { kind: 'fold' },
  log: LogSummary,
  term: number | null,
  isKnownUpTo: (index: number) => boolean,
): unknown {
  const label = foldLabelOf(column, log);
  if (label === null) return nothing;
  const parts = partsOf(column, log);
  return parts.map((part, at) => {
    const isCommitted = committedUpTo(log) >= part.to;
    const looks = [
      wordOf(column) === null ? '' : 'worded',
      log.durableIndex < part.to ? 'volatile' : '',
      isCommitted ? 'committed' : '',
      term === null ? 'termless' : '',
    ];
    // The last box also stands for the indexes after the end of the log.
    const range = { ...column, ...part, ...(at === parts.length - 1 && { to: column.to }) };
    const isKnown = isCommitted || isKnownUpTo(range.to);
    return html`<i
      class="box fold ${looks.join(' ')}"
      style="--term: ${term ?? 0}"
      title=${isKnown ? text.fold(range, log.last, isCommitted) : text.unconfirmedFold(range)}
      >${at === 0 ? label : nothing}</i
    >`;
  });
}

function isDrawn({ picture }: RowScene, column: LogColumn, box: Box): boolean {
  return box.kind !== 'none' || column.from === picture.live.marks?.index;
}

function boxLabelOf(scene: RowScene, column: LogColumn & { kind: 'entry' }, { kind, label }: Box): string {
  const isWanted =
    column.from === scene.picture.live.marks?.index || scene.shows.entries.includes(column.from);
  const isSpelled = label.kind !== 'internal' || isWanted || isUnfolded(scene, label);
  return kind === 'compacted' || !isSpelled ? FOLDED : fitLabel(label.text, charactersIn(column));
}

function boxOf(
  scene: RowScene,
  figure: Figure,
  log: LogSummary,
  column: LogColumn & { kind: 'entry' },
  at: number,
): unknown {
  const { picture, named } = scene;
  const { from: index, boxes } = column;
  const box = boxes[at];
  const isMarked = index === picture.live.marks?.index;
  if (box === undefined || !isDrawn(scene, column, box)) return nothing;
  const { kind, term, label } = box;
  const isOfNamed = term !== null && (named.members.length === 0 || named.members.includes(figure.name));
  const isNamed = isOfNamed && (named.indexes.includes(index) || isAmong(named.writes, label.text));
  const looks = [
    label.kind,
    kind === 'volatile' || kind === 'none' ? kind : '',
    kind !== 'none' && index <= committedUpTo(log) ? 'committed' : '',
    box.changedNothing ? 'void' : '',
    term === null ? 'termless' : '',
    isMarked ? 'marked' : '',
    isNamed ? 'named' : '',
  ];
  const caption = term !== null && conflict(boxes) ? termText(term) : null;
  const shown = boxLabelOf(scene, column, box);
  return html`<i
    class="box ${looks.join(' ')}"
    style="--term: ${term ?? 0}"
    title=${entryText(scene, figure, index, log)}
    >${keyed(
      `${shown} ${caption}`,
      html`<bdi>${shown}</bdi>${caption === null ? nothing : html`<small>${caption}</small>`}`,
    )}</i
  >`;
}

export function entryText(
  { picture, labelOf }: RowScene,
  figure: Figure,
  index: number,
  log: LogSummary,
): string {
  const box = boxAt(log, index, labelOf);
  if (box.kind === 'stored' && !isCommitKnown(figure, picture.live, index))
    return text.unconfirmedEntry(index, box.label.text);
  const said = text.entry(index, box, index === picture.live.marks?.index);
  return box.kind === 'volatile' && index <= log.commitIndex ? `${said} ${text.committedAnyway}` : said;
}

/** Describes the replication status of the newest write. */
function noteOf({ picture, labelOf }: RowScene, figures: readonly Figure[], room: number): string {
  const claim = writeClaimOf(figures, picture.live, labelOf);
  if (claim === null) return text.noWrites;
  const { commit, stored, unseen } = claim;
  const label = fitLabel(claim.label, Math.max(NOTED.least, Math.floor(NOTED.perEm * room)));
  if (claim.changedNothing) return text.changedNothing(label);
  const where = { label, disks: stored.length, members: figures.length };
  if (unseen.length > 0 || commit === 'unknown')
    return text.partlySeenWrite({ ...where, commit, isExact: unseen.length === 0 });
  return text.newestWrite({ ...where, isCommitted: commit === 'committed' });
}

/** Screen reader text for a log: the marked entry (or else the newest write), followed by the indexes. */
export function spokenLog(scene: RowScene, figure: Figure, log: LogSummary): string {
  const marked = scene.picture.live.marks?.index ?? null;
  const writes = { wanted: [], isShown: ({ kind }: EntryLabel) => kind === 'write' };
  const columns = columnsOf([log], scene.labelOf, writes, SPOKEN_ROOM);
  const index = marked ?? columns.findLast(({ kind }) => kind === 'entry')?.from;
  const entry = index === undefined ? '' : entryText(scene, figure, index, log);
  return `${entry} ${indexesText(scene, figure, log)}`;
}

export function indexesText(scene: RowScene, figure: Figure, log: LogSummary): string {
  return text.indexes(log, progressOf(scene, figure));
}

/** Explains how an entry's box shows its state. */
export function logLegend(): unknown {
  const sample = (look: string, meaning: string, label = ''): unknown =>
    html`<span
      ><i class="box ${look}" aria-hidden="true"><bdi>${label}</bdi></i
      >${meaning}</span
    >`;
  return [
    sample('committed', text.committed),
    sample('', text.pending),
    sample('volatile', text.volatile),
    sample('internal committed', text.ownEntry),
    sample('void committed', text.changedNothingLegend, SAMPLE_WRITE),
  ];
}

export const boxStyles = css`
  .box {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 0.4em;
    block-size: 100%;
    min-block-size: 0;
    overflow: hidden;
    border: 1.5px dashed var(--edge);
    border-radius: 0.45em;
    font: 600 var(--stage-small, 0.87em) / 1.05 var(--mono);
    transition: background-color 250ms;
    /* The fill conveys state, so forced colours must not replace it. */
    forced-color-adjust: none;
  }
  .box.write {
    padding-inline: 0.2em;
  }
  .box bdi {
    /* A column allows this width per character, even if the font is enlarged. */
    letter-spacing: min(0px, 0.54 * var(--em) - 1ch);
    min-inline-size: 0;
    overflow: clip visible;
    text-overflow: ellipsis;
  }
  .box small {
    flex: none;
    font: 0.85em/1 var(--font);
  }
  .box.committed {
    border: 1.5px solid color-mix(in oklab, var(--edge) 45%, var(--tint));
    background-color: var(--tint);
  }
  .box.internal,
  .box.fold {
    font-weight: 400;
  }
  .box.fold + .fold {
    inline-size: 0.6em;
  }
  .box.fold:has(+ .fold) {
    overflow: visible;
    letter-spacing: -0.05em;
  }
  .box.worded {
    font-family: var(--font);
  }
  .box:is(.internal, .fold).committed {
    border-color: transparent;
    background-color: color-mix(in oklab, var(--tint) 60%, var(--surface));
  }
  .box.void bdi {
    text-decoration: line-through;
  }
  /* An entry that a crash would lose never looks like a stored one, even if its member counts it as committed. */
  .box.box.volatile {
    border: 1.5px dotted var(--doubt);
    background: repeating-linear-gradient(
      135deg,
      color-mix(in oklab, var(--doubt) 14%, var(--surface)) 0 0.3em,
      var(--surface) 0.3em 0.6em
    );
  }
  .legend,
  .legend > * {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.1em 0.35em;
  }
  .legend {
    flex: 1 1 20em;
    column-gap: 1em;
    font-size: 0.82em;
  }
  .legend .box {
    --term: 2;
    inline-size: 1.6em;
    block-size: 1.2em;
  }
  .box.none {
    border: 1px solid var(--line);
  }
`;
