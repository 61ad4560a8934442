import type { LogEntryView } from '../../model/api.ts';
import { labelsOf } from '../../common/entry-label.ts';
import { cellAt } from '../../model/cells.ts';
import type { IndexRun } from '../common/findings.ts';
import type { LogRow } from './grid.ts';

/**
 * The ranges of internal entries to collapse, oldest first. Within each log, all entries of a range have the same term
 * and state, so one cell can represent them.
 */
export function foldsOf(rows: readonly LogRow[], entries: readonly LogEntryView[] = []): IndexRun[] {
  const labelOf = labelsOf(entries);
  const isOwn = (index: number): boolean => {
    const labels = rows.flatMap(({ log }) => {
      const { kind, term } = cellAt(log, index);
      return kind === 'none' || kind === 'compacted' ? [] : labelOf(index, term, log?.entries);
    });
    return labels.length > 0 && labels.every(({ kind }) => kind === 'internal');
  };
  const isLikePrevious = (index: number): boolean =>
    rows.every(({ log }) => {
      const cell = cellAt(log, index);
      const previous = cellAt(log, index - 1);
      return cell.kind === previous.kind && cell.term === previous.term;
    });
  const known = [...new Set(entries.map(({ index }) => index))].sort((one, other) => one - other);
  const runs: { from: number; to: number }[] = [];
  for (const index of known.filter(isOwn)) {
    const open = runs.at(-1);
    if (open?.to === index - 1 && isLikePrevious(index)) open.to = index;
    else runs.push({ from: index, to: index });
  }
  return runs.filter(({ from, to }) => from < to);
}

/** Converts a log index to a column number, counting each collapsed range (fold) as one column. */
export function columnOf(folds: readonly IndexRun[], index: number): number {
  let column = index;
  for (const { from, to } of folds) if (from < index) column -= Math.min(index, to) - from;
  return column;
}

export function runAt(folds: readonly IndexRun[], column: number): IndexRun {
  let index = column;
  for (const fold of folds) {
    if (fold.from === index) return fold;
    if (fold.from < index) index += fold.to - fold.from;
  }
  return { from: index, to: index };
}
