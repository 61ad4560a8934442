import type { LogEntryView } from '../../../api.ts';
import type { EntryLabel, LabelOf } from '../../../common/entry-label.ts';
import { cellAt, type Cell } from '../../../inspect/logs/grid.ts';
import type { LogSummary } from '../../../node/contract.ts';

/** Widths in CSS pixels: of a character of a write, of any other character, and of what a box has besides. */
const WRITE_CHARACTER = 6.7;
const SMALL_CHARACTER = 5.5;
const PADDING = 9;
const LEAST_WIDTH = 28;
/** The sign that stands for the columns that are left out between two others. */
export const GAP_WIDTH = 12;
/** Logs with more entries than this scroll through the diagram. */
const SHORT_LOG = 20;
/** The widths for all columns of logs that scroll: for labels such as `x=blue`, and for the longest. */
const EVEN_WIDTHS = { narrow: 50, wide: 90 };

/** An entry of one log, or the place where the log has none. */
export interface Box extends Cell {
  readonly label: EntryLabel;
}

/** The same index of all logs. */
export interface Column {
  readonly index: number;
  /** One for each log. */
  readonly boxes: readonly Box[];
  readonly width: number;
  /** Columns are left out between the one before and this one. */
  readonly followsGap: boolean;
}

/**
 * The one width of all columns, so that boxes stay in place while entries scroll through them. Null: the logs are short,
 * and each column takes what it needs. `last`: the highest index. `entries`: the known ones.
 */
export function evenWidthOf(last: number, entries: readonly LogEntryView[], labelOf: LabelOf): number | null {
  if (last <= SHORT_LOG) return null;
  const { narrow, wide } = EVEN_WIDTHS;
  const fits = ({ index, term }: LogEntryView): boolean =>
    widthOf({ term, label: labelOf(index, term) }) <= narrow;
  return entries.slice(-SHORT_LOG).every(fits) ? narrow : wide;
}

/**
 * The columns that fit into `room`, oldest first. The `wanted` indexes come first, then the newest entries with the
 * place of the next one. Short logs continue with empty places.
 */
export function columnsOf(
  logs: readonly (LogSummary | null)[],
  labelOf: LabelOf,
  wanted: readonly number[],
  room: number,
  evenWidth: number | null = null,
): Column[] {
  const taken = new Map<number, Omit<Column, 'followsGap'>>();
  let left = room;
  const take = (index: number, isWanted = false): boolean => {
    if (taken.has(index)) return true;
    const boxes = logs.map((log) => {
      const cell = cellAt(log, index);
      return { ...cell, label: labelOf(index, cell.term, log?.entries) };
    });
    const least = Math.max(LEAST_WIDTH, PADDING + WRITE_CHARACTER * String(index).length);
    const width = evenWidth ?? Math.ceil(Math.max(least, ...boxes.map(widthOf)));
    // A wanted column may be far from all others.
    const needed = width + (isWanted ? GAP_WIDTH : 0);
    if (needed > left && !isWanted) return false;
    left -= needed;
    taken.set(index, { index, boxes, width });
    return true;
  };
  for (const index of wanted) if (index >= 1) take(index, true);
  const last = Math.max(0, ...logs.map((log) => log?.last ?? 0));
  if (last > 0 && take(last)) take(last + 1);
  let oldest = last;
  while (oldest > 0 && take(oldest)) oldest -= 1;
  if (oldest === 0) for (let index = last + 1; take(index);) index += 1;
  const columns = [...taken.values()].sort((one, other) => one.index - other.index);
  return columns.map((column, at) => ({ ...column, followsGap: at > 0 && !taken.has(column.index - 1) }));
}

function widthOf({ term, label }: Pick<Box, 'term' | 'label'>): number {
  const character = label.kind === 'write' ? WRITE_CHARACTER : SMALL_CHARACTER;
  return PADDING + Math.max(character * label.text.length, WRITE_CHARACTER * String(term ?? '').length);
}
