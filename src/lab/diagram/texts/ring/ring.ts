import type { FlightKind } from '../../../playback/flights.ts';
import { formatCount, plural } from '../../../model/texts/format.ts';

export const nobody = 'This tab knew of no members at that time.';
export const openTab = 'Open a tab';

/** Each kind of message has its own shape as well as its own colour. */
export const flights: Readonly<Record<FlightKind, string>> = {
  vote: '■ vote',
  append: '▲ append',
  heartbeat: '● heartbeat',
  snapshot: '◆ snapshot',
  other: '+ other',
  query: '○ query',
  store: '■ store',
  custom: '● response to a call',
};

/** `untold`: the number of messages that the nodes did not report. */
export function drawn(count: number, more: number, untold: number): string {
  return `${plural(count, 'message')} shown, ${more} more in flight, ${leftOut(untold)}`;
}

export function noneDrawn(count: number, untold: number): string {
  return `${plural(count, 'message')} in flight, none shown, ${leftOut(untold)}`;
}

function leftOut(untold: number): string {
  return `${formatCount(untold)} not reported by the nodes`;
}
