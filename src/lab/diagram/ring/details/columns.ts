import type { LogEntryView } from '../../../api.ts';
import { labelsOf, type EntryLabel } from '../../../common/entry-label.ts';
import { cellAt, type Cell } from '../../../inspect/logs/grid.ts';
import type { LogSummary } from '../../../node/contract.ts';

/** At most so many entries of each log are drawn. A narrow strip hides the oldest of them. */
const MAX_COLUMNS = 12;
/** Room for a word in a marked box without an entry, in characters. */
const MARKED_WIDTH = 5;
/**
 * Box widths, in characters. When the strip shows only writes, each box gets the smallest width that fits the longest
 * known write. Equal boxes do not shift when a new write arrives.
 */
const WRITE_WIDTHS = [6, 10, 15];

/** An entry of one log, or the place where the log has none. */
export interface Box extends Cell {
  readonly label: EntryLabel;
  /** An internal entry shows its term only where the term begins. */
  readonly showsTerm: boolean;
}

/** The same index of all logs. */
export interface Column {
  readonly index: number;
  /** One for each log. */
  readonly boxes: readonly Box[];
  /** The characters of the longest box. All are equally wide, so that the logs line up. */
  readonly width: number;
  readonly isMarked: boolean;
}

/** The columns that are drawn, newest first. They end at the `marked` index, so that no strip can hide it. */
export function columnsOf(
  logs: readonly (LogSummary | null)[],
  entries: readonly LogEntryView[] | undefined,
  marked: number | null,
): readonly Column[] {
  const labelOf = labelsOf(entries);
  const last = marked ?? Math.max(0, ...logs.map((log) => log?.last ?? 0));
  const columns = Array.from({ length: Math.min(MAX_COLUMNS, last) }, (_, back) => {
    const index = last - back;
    const isMarked = index === marked;
    const boxes = logs.map((log): Box => {
      const { kind, term } = cellAt(log, index);
      const label = labelOf(index, term);
      const beginsTerm = term !== cellAt(log, index - 1).term;
      return {
        kind,
        term,
        label,
        showsTerm: term !== null && (isMarked || beginsTerm || label.kind !== 'internal'),
      };
    });
    return { index, boxes, isMarked, width: Math.max(isMarked ? MARKED_WIDTH : 0, ...boxes.map(widthOf)) };
  });
  const hasInternal = columns.some(({ boxes }) => boxes.some(({ label }) => label.kind === 'internal'));
  if (hasInternal || marked !== null || columns.length < MAX_COLUMNS) return columns;
  const needed = (entries ?? []).map(({ index, term }) => {
    const { kind, text } = labelOf(index, term);
    return kind === 'write' ? String(term).length + 1 + text.length : 0;
  });
  const widest = Math.max(0, ...needed);
  const writeWidth = widest === 0 ? 0 : (WRITE_WIDTHS.find((width) => width >= widest) ?? widest);
  return columns.map((column) => ({ ...column, width: Math.max(column.width, writeWidth) }));
}

function widthOf({ term, label, showsTerm }: Box): number {
  const termWidth = showsTerm ? String(term).length : 0;
  return label.kind === 'write' ? termWidth + 1 + label.text.length : termWidth;
}
