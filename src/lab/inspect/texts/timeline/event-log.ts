import { formatCount, plural } from '../../../model/texts/format.ts';

export const inWords = 'In words';
export const noEvent = 'No event is shown.';
export const follow = 'Follow';
export const followInWords = 'Follow in words';
export const followInWordsOn = 'Follow in words, on';
export const cameBefore = '← came before';
export const mayFollow = '→ may follow';

/** `newer`: how many have come since the list stands still. */
export function count(events: number, newer: number): string {
  const shown = plural(events, 'event');
  return newer === 0 ? `${shown}, newest last` : `${shown}, held; ${formatCount(newer)} newer`;
}
