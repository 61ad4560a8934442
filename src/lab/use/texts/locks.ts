import { formatCount, plural } from '../../model/texts/format.ts';

export const locks = 'Locks';
export const about =
  'One tab holds a lock at a time. The next in line gets it when the holder lets go, or ten seconds after the holder’s tab is gone.';
export const name = 'Name of the lock';
export const take = 'Take';
export const doNotWait = 'Do not wait';
export const letGo = 'Let go';

export const free = 'free';
export const heldElsewhere = 'held by another tab';
export const waitsHere = 'this tab waits';

export function heldHere(token: number): string {
  return `held by this tab, token ${formatCount(token)}`;
}

export function shared(tabs: number): string {
  return `shared by ${plural(tabs, 'tab')}`;
}

export function waiting(others: number): string {
  return `${plural(others, 'other')} waiting`;
}
