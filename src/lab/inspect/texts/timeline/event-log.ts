import { formatCount, plural } from '../../../model/texts/format.ts';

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
