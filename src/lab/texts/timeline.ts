import { formatCount, plural } from './format.ts';
import type { SpanSummary, Landmark } from '../model/findings.ts';

export { timeline } from './views.ts';

// Event details

/** `counts`: how many of the shown events happened before, after or concurrently with this one. */
export function place(
  time: string,
  event: string,
  counts: { readonly past: number; readonly future: number; readonly concurrent: number },
): string {
  return (
    `${time} · event ${event} · of the events shown, ${counts.past} happened before it, ${counts.future} ` +
    `after it and ${counts.concurrent} concurrently`
  );
}

export function clock(events: readonly string[]): string {
  return `vector clock ${events.join(', ')}`;
}

export function entry(index: number, term: number): string {
  return `Entry ${index} from term ${term}:`;
}

export function cutBody(shown: number, length: number): string {
  return `The trace has the first ${formatCount(shown)} of its ${formatCount(length)} characters.`;
}

// Event log

export const inWords = 'Event list';
export const noEvent = 'No events to show.';
export const noMatch = 'No matching events.';
export const follow = 'Follow';
export const followInWords = 'Follow new events';
export const followInWordsOn = 'Follow new events, on';
export const cameBefore = '← happened before';
export const mayFollow = '→ happened after';

/** `newer`: how many events have arrived since the list was paused. */
export function count(events: number, newer: number): string {
  const shown = plural(events, 'event');
  return newer === 0 ? `${shown}, newest last` : `${shown}, paused; ${formatCount(newer)} newer`;
}

export function withoutEffect(write: string): string {
  return `${write} (changed nothing)`;
}

// Saved file

export const title = 'Merged trace';
export const report = 'Monitor report';

// Filters

export const events = 'Events';
export const members = 'Members';
export const heartbeats = 'Heartbeats';

export function filter(leftOut: number): string {
  return `Filter${leftOut === 0 ? '' : `, ${leftOut} hidden`}`;
}

// Lanes

export const paused = 'paused';
export const asleep = 'asleep';
export const unobserved = 'not observed';

// Section

export function inPicture(counts: string): string {
  return `Cluster diagram: ${counts}`;
}

export function requested(operation: string): string {
  return `This tab requested ${operation}.`;
}

// Timeline

export const zoomIn = 'Zoom in';
export const zoomOut = 'Zoom out';
export const earlier = 'Earlier';
export const later = 'Later';
export const all = 'All';
export const followOn = 'Follow, on';

export const diagram = 'space-time diagram';
export const nothingYet = 'No events recorded yet.';
export const incomplete = 'This tab missed events in the grey periods.';
export const whyIncomplete = 'It was hidden or busy. Export reads the stored trace.';
export const choose = 'Select an event to see its possible causes and effects. Shift-drag to mark a range.';

export const whereSent = 'Go to send event';
export const showMoment = 'Show this moment';
export const rangeFrom = 'Range from here';
export const rangeTo = 'Range to here';
export const letGo = 'Deselect';

export const search = 'Search events';
export const examples = 'Search: election, crash, a key or a value';

export const exporting = 'Export';
export const format = 'Format';
export const exportShown = 'Export visible range';
export const exportRange = 'Export marked range';
export const clearRange = 'Clear range';

export const marks = {
  leads: 'leader',
  elected: 'elected',
  election: 'election',
  call: 'request',
  response: 'response',
  entry: 'entry',
  truncation: 'truncation',
  commit: 'commit',
  disk: 'disk',
  status: 'status',
  fault: 'fault',
  lost: 'lost or error',
  state: 'state change',
  line: 'console line',
};

/** `length`: the duration of the visible range. */
export function summary(
  { elected, commitIndex, lostMessages, stateChanges }: SpanSummary,
  length: string,
  isOfModule = false,
): string {
  const parts: string[] = [];
  if (stateChanges > 0) parts.push(plural(stateChanges, 'state change'));
  if (elected.length > 0)
    parts.push(elected.length === 1 ? `${elected[0]}’s election` : plural(elected.length, 'election'));
  if (lostMessages > 0) parts.push(plural(lostMessages, 'lost message'));
  if (commitIndex !== null) parts.push(`commits up to entry ${formatCount(commitIndex)}`);
  if (parts.length === 0)
    return `No ${isOfModule ? 'state changes' : 'new leaders or commits'} in this ${length} window.`;
  return `This ${length} window shows ${new Intl.ListFormat('en-GB').format(parts)}.`;
}

export function diagramOf(members: readonly string[]): string {
  return (
    `Space-time diagram of ${members.join(', ') || 'no nodes yet'}. Use the arrow keys to move between ` +
    'events, plus and minus to zoom, and brackets to mark a range.'
  );
}

/** `skipped`: how many messages were omitted for lack of space. */
export function drawn(from: string, length: string, messages: number, skipped: number): string {
  return `${length} from ${from} · ${plural(messages, 'message')} shown${skipped > 0 ? `, ${skipped} omitted` : ''}`;
}

export function previous(landmark: Landmark): string {
  return `Previous ${landmark}`;
}

export function next(landmark: Landmark): string {
  return `Next ${landmark}`;
}
