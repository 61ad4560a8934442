import { html, type TemplateResult } from 'lit';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { groupOf } from './groups.ts';
import { marks as meanings } from '../../texts/timeline.ts';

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
    default:
      return null;
  }
}

/** The legend of the timeline's symbols. Screen readers use the event list instead. */
export function legend(): TemplateResult {
  const leader = { glyph: '▬▬', token: '--ink', meaning: meanings.leads };
  return html`<ul class="legend small" aria-hidden="true">
    ${[leader, ...Object.values(MARKS)].map(
      ({ glyph, token, meaning }) =>
        html`<li style="color: var(${token})" data-glyph=${glyph}><span class="soft">${meaning}</span></li>`,
    )}
  </ul>`;
}
