import type { FlightKind } from '../../../playback/flights.ts';
import { formatCount } from '../../../model/texts/format.ts';

export const nobody = 'At that moment this tab knew of no member.';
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
};

/** `untold`: the nodes did not tell of so many. */
export function drawn(count: number, more: number, untold: number): string {
  return `${count} messages drawn, ${more} more under way, ${leftOut(untold)}`;
}

export function noneDrawn(count: number, untold: number): string {
  return `${count} messages under way, none drawn, ${leftOut(untold)}`;
}

function leftOut(untold: number): string {
  return `${formatCount(untold)} left out by the nodes`;
}
