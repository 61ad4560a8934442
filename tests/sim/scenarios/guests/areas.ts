/**
 * What the guests of a run may and may not see. Each key and value carries a tag, so that leaks can be detected on the
 * wire.
 */

import type { Rights } from '../../../../src/rooms/library/index.ts';

export const KEY_AREAS = ['pub', 'team', 'vault'] as const;
export const PRESENCES = ['lobby', 'staff'] as const;
export const CHANNELS = ['chat', 'radio'] as const;
export const ACTIONS = ['vote', 'award', 'purge'] as const;
export type ActionName = (typeof ACTIONS)[number];

/** A read right that names one key. */
export const DESK = 'desk/1';

/** Hidden keys that sort directly before and after the keys that guests may read, or lie below a presence. */
export const NEIGHBOURS = [
  'pub',
  'pub.',
  'pub0',
  'team',
  'team0',
  `${DESK}2`,
  'lobby/ada',
  'lobby/deep/1',
  'staff/deep/1',
];

/** A hidden, stored key that has the form of a member's presence entry. A guest may ask for it, but finds nothing. */
export const PROFILE = `lobby/${'p'.repeat(22)}`;

/** Each action writes the key of its caller under this prefix. */
export const OWN = 'own/';

/** The widest permissions that a guest can have. They never include reading `vault/` or running `purge`. */
export const ALL_RIGHTS: Rights = {
  read: ['pub/', 'team/'],
  actions: ['vote', 'award'],
  channels: CHANNELS,
  presence: PRESENCES,
};
export const RIGHTS: readonly Rights[] = [
  { read: ['pub/'], readOwn: [OWN], actions: ['vote'], channels: ['chat'], presence: ['lobby'] },
  ALL_RIGHTS,
  { read: ['pub/', DESK], actions: [], channels: [], presence: [] },
  { read: ['team/'], readOwn: [OWN], actions: ['vote', 'award'], channels: ['radio'], presence: ['staff'] },
];

export interface AreaTag {
  /** An area of keys, a presence, a channel, `own` for a guest's own key, or `result` for the result of an action. */
  readonly area: string;
  /** The write's sequence number, in start order. 0 if the tag does not belong to a write. */
  readonly number: number;
  /** The opening that wrote it. For a result or a guest's own key, this is the caller's `self.id`. */
  readonly owner: string;
}

export function tagOf({ area, number, owner }: AreaTag): string {
  return `~${area}~${number}~${owner}~`;
}

export function tagsIn(text: string): AreaTag[] {
  return Array.from(text.matchAll(/~([a-z]+)~(\d+)~([\w.-]*)~/g), ([, area = '', number, owner = '']) => ({
    area,
    number: Number(number),
    owner,
  }));
}

/** Key names must stay hidden too, so they also carry a tag. */
export function keyIn(area: string, number: number): string {
  return `${area}/${tagOf({ area, number: 0, owner: String(number) })}`;
}

export function mayRead({ read, readOwn = [] }: Rights, key: string, guest?: string): boolean {
  const own = guest === undefined ? [] : readOwn.map((prefix) => prefix + guest);
  const prefixes = read.map((entry) => (entry === DESK ? `${DESK}/` : entry));
  return read.includes(key) || [...prefixes, ...own].some((prefix) => key.startsWith(prefix));
}

export function mayUse(rights: Rights, area: string): boolean {
  return mayRead(rights, `${area}/`) || rights.channels.includes(area) || rights.presence.includes(area);
}
