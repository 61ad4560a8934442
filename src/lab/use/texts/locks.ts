import { formatCount, plural } from '../../model/texts/format.ts';

export const locks = 'Locks';
export const about =
  'One tab holds a lock at a time. The next in line acquires it when the holder releases it, or ten ' +
  'seconds after the holder goes offline.';
export const name = 'Lock name';
export const take = 'Acquire';
export const doNotWait = 'Stop waiting';
export const letGo = 'Release';

export const free = 'free';
export const heldElsewhere = 'held by another tab';
export const waitsHere = 'this tab is waiting';

export function heldHere(token: number): string {
  return `held by this tab, fencing token ${formatCount(token)}`;
}

export function shared(tabs: number): string {
  return `shared by ${plural(tabs, 'tab')}`;
}

export function waiting(others: number): string {
  return `${plural(others, 'other')} waiting`;
}
