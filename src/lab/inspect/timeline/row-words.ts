import { describeTraceEvent, type NameOf } from '../../../instruments/trace/events/describe.ts';
import type { LabelOf } from '../../common/entry-label.ts';
import { timeLabel } from '../../common/time-labels.ts';
import { markOf } from './marks.ts';
import { groupOfRow, isEvent, type Row } from './rows.ts';
import { withoutEffect } from '../../texts/timeline.ts';

/** The most writes that one row lists. A member that catches up appends many entries at once. */
const MAX_WRITES = 8;

/** A row's text. Traces contain no values, so those of an append come from the entries that the page has seen. */
export function wordsOf(row: Row, nameOf: NameOf, labelOf: LabelOf): string {
  if (!isEvent(row)) return row.text;
  const said = describeTraceEvent(row, nameOf);
  if (row.kind !== 'append') return said;
  const labels = row.terms.map((term, at) => labelOf(row.first + at, term));
  const writes = labels
    .filter(({ kind }) => kind === 'write')
    .map(({ text, changedNothing }) => (changedNothing ? withoutEffect(text) : text));
  if (writes.length === 0) return said;
  return `${said}: ${writes.slice(0, MAX_WRITES).join(', ')}${writes.length > MAX_WRITES ? ', …' : ''}`;
}

/**
 * Matches the rows that have every word of the query in something that the page says about them: the row itself, its
 * group in the filter, or its symbol in the legend.
 */
export function matcherOf(query: string, nameOf: NameOf, labelOf: LabelOf): (row: Row) => boolean {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return () => true;
  return (row) => {
    const about = isEvent(row) ? `${nameOf(row.node)} ${markOf(row)?.meaning ?? ''}` : '';
    const whole = `${about} ${groupOfRow(row)} ${wordsOf(row, nameOf, labelOf)}`.toLowerCase();
    // A time needs its colon, or every number would match most rows.
    const isTime = (word: string): boolean => word.includes(':') && timeLabel(row.time, 1).includes(word);
    return words.every((word) => whole.includes(word) || isTime(word));
  };
}
