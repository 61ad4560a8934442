import { html, type TemplateResult } from 'lit';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { groupOf, groupOfRow, isEvent, type Row } from './rows.ts';
import { marks as meanings, withoutEffect } from '../../texts/timeline.ts';
import { describeTraceEvent, type NameOf } from '../../../instruments/trace/events/describe.ts';
import type { LabelOf } from '../../common/entry-label.ts';
import { timeLabel } from '../../common/time-labels.ts';

/** A symbol on a lane. Each has its own shape and height as well as its own colour. */
interface Mark {
  readonly glyph: string;
  readonly token: string;
  /** The distance below the lane, in pixels. */
  readonly dy: number;
  readonly meaning: string;
}

const MARKS = {
  election: { glyph: '◇', token: '--doubt', dy: -16, meaning: meanings.election },
  elected: { glyph: '★', token: '--doubt', dy: -16, meaning: meanings.elected },
  request: { glyph: '▾', token: '--calm', dy: -14, meaning: meanings.call },
  response: { glyph: '▴', token: '--calm', dy: -14, meaning: meanings.response },
  entry: { glyph: '▪', token: '--good', dy: 14, meaning: meanings.entry },
  truncation: { glyph: '✂', token: '--good', dy: 14, meaning: meanings.truncation },
  disk: { glyph: '▬', token: '--ink-soft', dy: 22, meaning: meanings.disk },
  commit: { glyph: '✓', token: '--good', dy: 14, meaning: meanings.commit },
  status: { glyph: '○', token: '--ink-soft', dy: -24, meaning: meanings.status },
  fault: { glyph: '⚑', token: '--bad', dy: -20, meaning: meanings.fault },
  error: { glyph: '✕', token: '--bad', dy: -12, meaning: meanings.lost },
} as const satisfies Record<string, Mark>;

const MODULE_MARKS = {
  state: { glyph: '◆', token: '--ink-soft', dy: -14, meaning: meanings.state },
  line: { glyph: '≡', token: '--ink', dy: 15, meaning: meanings.line },
} as const satisfies Record<string, Mark>;

/** Returns null for a message, which is drawn as an arrow. */
export function markOf(event: TraceEvent): Mark | null {
  switch (groupOf(event)) {
    case 'elections':
      return event.kind === 'role' && event.role === 'leader' ? MARKS.elected : MARKS.election;
    case 'log':
      if (event.kind === 'truncate') return MARKS.truncation;
      return event.kind === 'commit' ? MARKS.commit : MARKS.entry;
    case 'clients':
      return event.kind === 'invoke' ? MARKS.request : MARKS.response;
    case 'storage':
      return MARKS.disk;
    case 'status':
      return MARKS.status;
    case 'faults':
      return MARKS.fault;
    case 'errors':
      return MARKS.error;
    case 'states':
      return MODULE_MARKS.state;
    case 'console':
      return MODULE_MARKS.line;
    default:
      return null;
  }
}

/** The legend of the timeline's symbols. Screen readers use the event list instead. */
export function legend(isOfModule: boolean): TemplateResult {
  const leader = { glyph: '▬▬', token: '--ink', meaning: meanings.leads };
  const { request, response, status, fault, error } = MARKS;
  const marks = isOfModule
    ? [...Object.values(MODULE_MARKS), request, response, status, fault, error]
    : [leader, ...Object.values(MARKS)];
  return html`<ul class="legend small" aria-hidden="true">
    ${marks.map(
      ({ glyph, token, meaning }) =>
        html`<li style="color: var(${token})" data-glyph=${glyph}><span class="soft">${meaning}</span></li>`,
    )}
  </ul>`;
}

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
