import type { NodeDetail } from '../../../node/contract.ts';
import { formatCount, plural } from '../../../model/texts/format.ts';

export const noData = 'No data yet';
export const unknownValue = '?';
export const unseenDisk = 'State unknown';
export const lastSeen = 'Last known state';
export const unconfirmed = 'On disk, unconfirmed';

export function entriesRead(count: number): string {
  return `${formatCount(count)} ${count === 1 ? 'entry' : 'entries'} from disk`;
}

export function registersRead(count: number): string {
  return `${plural(count, 'register')} from disk`;
}

export function term(number: number): string {
  return `term ${number}`;
}

export function tally(inTerm: number, votes: number, all: number): string {
  return `term ${inTerm}, ${votes}/${all} votes`;
}

/** Shown if the member does not have this key. */
export function lacks(key: string): string {
  return `No value for ${key}`;
}

export function spokenCopy(key: string, value: string | null): string {
  return value === null ? `It has no value for ${key}.` : `Its value of ${key} is ${value}.`;
}

/** The voters in a member's configuration. Joint consensus needs a majority of both the old and the new voters. */
export function voters({ current, outgoing }: NonNullable<NodeDetail['voters']>): string {
  if (outgoing === null) return `voters ${current.join(' ')}`;
  return `old ${outgoing.join(' ')}, new ${current.join(' ')}`;
}
