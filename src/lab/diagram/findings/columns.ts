import type { LabelOf } from '../../common/entry-label.ts';
import type { EntryLabel, Box } from '../../model/findings.ts';
import { scriptOf, type ScriptKind } from '../../../shared/base/script-keys.ts';
import { cellAt } from '../../model/cells.ts';
import { committedUpTo } from '../../model/seen-commits.ts';
import type { LogSummary, Copy, KnownEntry } from '../../node/contract.ts';
import type { LiveNodesView } from '../../model/view.ts';
import type { Figure } from '../layout/places.ts';

/** The width of one label character. All widths in this file are in em. */
const CHARACTER = 0.54;
/** The extra width of a cell that also shows its term. */
const TERM = 2.9;
const DIGIT = 0.47;
const PADDING = 1.3;
const LEAST_WIDTH = { entry: 3.9, fold: 3.3, script: 7 };
/** A label's maximum width: `share` of the available width, but no less than `least`. */
const WIDEST = { share: 0.45, least: 8.4 };
/** Limits the backward scan, because the page does not know the contents of older entries. */
const MAX_SCANNED = 256;

/** `left` and `width` are in em. */
interface Span {
  readonly from: number;
  readonly to: number;
  readonly left: number;
  readonly width: number;
}

/** One index across all logs, or a range of indexes collapsed into one narrow cell (a fold). */
export type LogColumn =
  | (Span & { readonly kind: 'entry'; /** One for each log. */ readonly boxes: readonly Box[] })
  | (Span & Folded & { readonly kind: 'fold' });

/** Describes a fold's contents. If `isOwn` is false and `scripts` is empty, it holds older entries that do not fit. */
interface Folded {
  /** Whether the fold holds only internal entries. */
  readonly isOwn: boolean;
  /** If not empty, the fold holds only these scripts' entries and internal entries. */
  readonly scripts: readonly ScriptKind[];
}

/** One index across all logs, or a range of entries written by one script. */
interface Stretch {
  readonly from: number;
  readonly to: number;
  /** The entries at `to`. */
  readonly boxes: readonly Box[];
  readonly script: ScriptKind | null;
}

export interface Folding {
  /** These indexes get a column, however old they are. */
  readonly wanted: readonly number[];
  /** Whether an entry with this label gets a column, if there is room. */
  isShown(label: EntryLabel): boolean;
  /** Later indexes are collapsed, unless they are wanted. */
  readonly until?: number | undefined;
}

type Logs = readonly (LogSummary | null)[];

/**
 * Returns columns that cover all indexes and fit the width `room`, oldest first. Wanted indexes get a column first,
 * followed by the newest entries that pass `isShown`. An index where two logs conflict also gets a column, unless it
 * lies within a script's range.
 */
export function columnsOf(logs: Logs, labelOf: LabelOf, folding: Folding, room: number): LogColumn[] {
  const last = Math.max(0, ...logs.map((log) => log?.last ?? 0));
  const known = new Map<number, Box[]>();
  const boxesAt = (index: number): Box[] => {
    const boxes = known.get(index) ?? logs.map((log) => boxAt(log, index, labelOf));
    known.set(index, boxes);
    return boxes;
  };
  const stretches = stretchesOf(Math.min(last, folding.until ?? last), boxesAt, folding);
  const layOut = (indexes: readonly number[]): LogColumn[] => {
    const columns: LogColumn[] = [];
    const add = (column: Omit<Span, 'left'>): Span => ({ ...column, left: widthOf(columns) });
    const foldUpTo = (to: number): void => {
      const from = (columns.at(-1)?.to ?? 0) + 1;
      if (from > to) return;
      const folded = foldedIn(stretches, from, to);
      columns.push({ kind: 'fold', ...folded, ...add({ from, to, width: foldWidth(from, to, folded) }) });
    };
    for (const index of [...new Set(indexes)].sort((one, other) => one - other)) {
      foldUpTo(index - 1);
      const boxes = boxesAt(index);
      columns.push({
        kind: 'entry',
        boxes,
        ...add({ from: index, to: index, width: entryWidth(index, boxes, room) }),
      });
    }
    foldUpTo(last);
    return columns;
  };

  const taken = folding.wanted.filter((index) => index >= 1 && index <= last);
  for (const { to: index, boxes } of stretches) {
    if (!conflict(boxes) && !boxes.some(({ term, label }) => term !== null && folding.isShown(label)))
      continue;
    if (widthOf(layOut([...taken, index])) > room) break;
    taken.push(index);
  }
  return layOut(taken);
}

/** Splits the tail of the logs into stretches, newest first. */
function stretchesOf(last: number, boxesAt: (index: number) => Box[], folding: Folding): Stretch[] {
  const stretches: Stretch[] = [];
  let to = last;
  while (to >= 1 && stretches.length < MAX_SCANNED) {
    const boxes = boxesAt(to);
    const folded = boxes.find(({ label }) => label.run !== undefined && !folding.isShown(label));
    const run = conflict(boxes) ? undefined : folded?.label.run;
    const from = Math.min(to, run?.from ?? to);
    stretches.push({ from, to, boxes, script: run?.by ?? null });
    to = from - 1;
  }
  return stretches;
}

function foldedIn(stretches: readonly Stretch[], from: number, to: number): Folded {
  const within = stretches.filter((one) => one.to >= from && one.from <= to);
  const isScanned = within.some((one) => one.from <= from) && within.some((one) => one.to >= to);
  if (!isScanned || within.some(({ script, boxes }) => script === null && !isOwnEntry(boxes)))
    return { isOwn: false, scripts: [] };
  const scripts = [...new Set(within.flatMap(({ script }) => script ?? []))];
  return { isOwn: scripts.length === 0, scripts };
}

export function boxAt(log: LogSummary | null, index: number, labelOf: LabelOf): Box {
  const cell = cellAt(log, index);
  const label = labelOf(index, cell.term, log?.entries);
  const isCommitted = log !== null && index <= committedUpTo(log);
  return { ...cell, label, changedNothing: isCommitted && label.changedNothing === true };
}

/** Whether two logs have entries of different terms at this index. */
export function conflict(boxes: readonly Box[]): boolean {
  return new Set(boxes.flatMap(({ term }) => term ?? [])).size > 1;
}

function isOwnEntry(boxes: readonly Box[]): boolean {
  const held = boxes.filter(({ term }) => term !== null);
  return held.length > 0 && held.every(({ label }) => label.kind === 'internal');
}

export function widthOf(columns: readonly Span[]): number {
  const last = columns.at(-1);
  return last === undefined ? 0 : last.left + last.width;
}

function entryWidth(index: number, boxes: readonly Box[], room: number): number {
  const widest = Math.max(WIDEST.least, WIDEST.share * room);
  const characters = Math.max(...boxes.map(({ label }) => label.text.length));
  return Math.max(
    LEAST_WIDTH.entry,
    Math.min(widest, PADDING + CHARACTER * characters) + (conflict(boxes) ? TERM : 0),
    DIGIT * (String(index).length + 1),
  );
}

/** How many characters of a label fit into the cells of a column. */
export function charactersIn({ width, boxes }: LogColumn & { kind: 'entry' }): number {
  return Math.round((width - PADDING - (conflict(boxes) ? TERM : 0)) / CHARACTER);
}

function foldWidth(from: number, to: number, { scripts }: Folded): number {
  return Math.max(
    LEAST_WIDTH[scripts.length === 0 ? 'fold' : 'script'],
    DIGIT * (rangeOf({ from, to }).length + 1),
  );
}

/** Splits the entries that a log has in a range, so that each part is wholly committed or not, and on disk or not. */
export function partsOf({ from, to }: Span, log: LogSummary): Pick<Span, 'from' | 'to'>[] {
  const last = Math.min(to, log.last);
  const ends = [...new Set([committedUpTo(log), log.durableIndex, last])]
    .filter((end) => end >= from && end <= last)
    .sort((one, other) => one - other);
  return ends.map((end, at) => ({ from: (ends[at - 1] ?? from - 1) + 1, to: end }));
}

export function rangeOf({ from, to }: Pick<Span, 'from' | 'to'>): string {
  return from === to ? String(from) : `${from}–${to}`;
}

/** Neighbouring columns whose entries all have one term. */
export interface Band {
  readonly term: number;
  readonly left: number;
  readonly width: number;
}

export function bandsOf(columns: readonly LogColumn[], logs: Logs): Band[] {
  const bands: Band[] = [];
  let before: number | null = null;
  for (const column of columns) {
    const term = termOf(column, logs);
    const open = term !== null && term === before ? bands.pop() : undefined;
    if (term !== null)
      bands.push({ term, left: open?.left ?? column.left, width: (open?.width ?? 0) + column.width });
    before = term;
  }
  return bands;
}

/**
 * The term of all entries in the column, or null if their terms differ or are unknown. Checking both ends is enough,
 * because terms never decrease along a log.
 */
export function termOf({ from, to }: Span, logs: Logs): number | null {
  const ends = logs.flatMap((log) =>
    log === null || log.last < from ? [] : [cellAt(log, from).term, cellAt(log, Math.min(to, log.last)).term],
  );
  const terms = new Set(from === to ? ends.filter((term) => term !== null) : ends);
  return terms.size === 1 ? ([...terms][0] ?? null) : null;
}

/** Whether the page has a current view of a member's disk, an outdated one, or none. */

export type Knowledge = 'seen' | 'last-seen' | 'unknown';

export interface CopyClaim {
  readonly knowledge: Knowledge;
  /** The member's value for the key. Undefined if the page cannot tell what it is or whether the key exists. */
  readonly copy: Copy | undefined;
  /** False if the value comes from a log entry that the page has not seen committed. */
  readonly isConfirmed: boolean;
}

export interface WriteClaim {
  readonly index: number;
  readonly term: number | null;
  readonly label: string;
  readonly commit: 'committed' | 'pending' | 'unknown';
  /** The entry is committed, but changed nothing. */
  readonly changedNothing: boolean;
  /** The names of the members whose disks have the entry. */
  readonly stored: readonly string[];
  /** The members whose disks may or may not have the entry. Members in neither list do not have it. */
  readonly unseen: readonly string[];
}

type Source = Pick<LiveNodesView, 'isObserved' | 'entries'>;

/** How current the page's view of a member's disk is. In a simulation, even stopped nodes' disks are visible. */
export function knowledgeOf({ live }: Figure, { isObserved }: Source): Knowledge {
  if (live === null) return 'unknown';
  return isObserved === true && live.role === 'stopped' ? 'last-seen' : 'seen';
}

/**
 * Whether the page can tell if the member has committed the entry at `index`. It cannot if its view of the member is
 * outdated, or if the member restored the entry from disk and may have committed it before restarting.
 */
export function isCommitKnown(figure: Figure, source: Source, index: number): boolean {
  return knowledgeOf(figure, source) === 'seen' && (figure.live?.detail.restored?.entries ?? 0) < index;
}

/** The member's value for the last key written. After a restart, this includes stored but unapplied entries. */
export function copyClaimOf(figure: Figure, source: Source): CopyClaim {
  const knowledge = knowledgeOf(figure, source);
  const detail = figure.live?.detail;
  if (detail?.copy === undefined) return { knowledge, copy: undefined, isConfirmed: true };
  const { copy, log, restored } = detail;
  const logged = restored?.unapplied;
  const value = logged === undefined ? copy.value : logged.value;
  const isKnown = value !== undefined && (value !== null || knowledge === 'seen');
  return {
    knowledge,
    copy: isKnown ? { key: copy.key, value } : undefined,
    isConfirmed: logged === undefined || logged.index <= committedUpTo(log),
  };
}

/** The replication status of the newest write in these members' logs, or null if the page knows of no write. */
export function writeClaimOf(
  figures: readonly Figure[],
  source: Source,
  labelOf: LabelOf,
): WriteClaim | null {
  const logs = figures.map(({ live }) => live?.detail.log ?? null);
  const entries = [source, ...logs].flatMap((holder) => holder?.entries ?? []);
  const last = Math.max(0, ...logs.map((log) => log?.last ?? 0));
  // A lesson is over once its cleanup or a test follows it in the log.
  const lastScripted = Math.max(
    0,
    ...entries.map((one) => (isScripted(one) && one.index <= last ? one.index : 0)),
  );
  const ofUsers = entries.filter(
    (entry) =>
      entry.kind === 'transaction' &&
      !isScripted(entry) &&
      !(entry.index < lastScripted && isOfLesson(entry)),
  );
  for (const { index } of ofUsers.sort((one, other) => other.index - one.index)) {
    const writes = logs
      .map((log) => boxAt(log, index, labelOf))
      .filter(({ label }) => label.kind === 'write');
    const [newest] = writes.sort((one, other) => (other.term ?? 0) - (one.term ?? 0));
    if (newest !== undefined) return claimAbout({ ...newest, index }, figures, source, labelOf);
  }
  return null;
}

function isScripted({ run }: KnownEntry): boolean {
  return run !== undefined;
}

function isOfLesson({ data }: KnownEntry): boolean {
  return Array.isArray(data) && data.some(({ key = '' }: { key?: string }) => scriptOf(key) === 'lesson');
}

function claimAbout(
  { index, term, label }: Box & { readonly index: number },
  figures: readonly Figure[],
  source: Source,
  labelOf: LabelOf,
): WriteClaim {
  const stored: string[] = [];
  const unseen: string[] = [];
  let isCommitted = false;
  for (const figure of figures) {
    const log = figure.live?.detail.log ?? null;
    const box = boxAt(log, index, labelOf);
    // Treat a compacted entry as a match, because only committed entries are compacted.
    const isSame = box.kind === 'compacted' || (box.term === term && box.label.text === label.text);
    isCommitted ||= isSame && log !== null && index <= committedUpTo(log);
    if (isSame && box.kind !== 'volatile') stored.push(figure.name);
    else if (source.isObserved && knowledgeOf(figure, source) !== 'seen') unseen.push(figure.name);
  }
  const remembers = (figure: Figure): boolean => isCommitKnown(figure, source, index);
  // While the leader that appended the entry still leads, its commit index shows whether the entry is committed.
  const hasAuthor = figures.some(({ live }) => live?.role === 'leader' && live.term === term);
  const otherwise = !source.isObserved || hasAuthor || figures.every(remembers) ? 'pending' : 'unknown';
  const commit = isCommitted ? 'committed' : otherwise;
  const changedNothing = isCommitted && label.changedNothing === true;
  return { index, term, label: label.text, commit, changedNothing, stored, unseen };
}
