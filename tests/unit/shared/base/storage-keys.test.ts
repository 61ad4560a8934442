import { expect, it } from 'vitest';
import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';

/** A and B stand for the first and second part of a key. */
const RELEASED = {
  localStorage: `
    tabraft/A/leader tabraft/A/self tabraft/A/clock tabraft/A/step-back tabraft/A/timers tabraft/A/last-voters
    tabraft/A/B/lease tabraft/A/B/seen tabraft/A/copy tabraft/copy/A tabraft/A/successor tabraft/A/outdated
    tabraft/A/base/B tabraft/A/predecessor tabraft/A/predecessors tabraft/A/forked tabraft/A/fork-record
    tabraft/A/B/reported tabraft/A/B tabraft/version/A tabraft/guest/A tabraft/guest-of/A tabraft/guest-cache/A tabraft/guest-cache
    tabraft.theme tabraft.details tabraft.lessons tabraft.tour.A.B`,
  sessionStorage: `
    tabraft/link tabraft/room/A tabraft/A/B A/shown tabraft/version/A
    tabraft.member tabraft.founds tabraft.seen tabraft.interrupted-test tabraft.typed.A`,
};

it.each(Object.entries(RELEASED))(
  '%s keeps the storage keys of earlier releases, and has no duplicate keys',
  (store, released) => {
    const keys = Object.values(STORAGE_KEYS)
      .filter((entry) => entry.store === store)
      .map(({ key }) => key('A', 'B' as never));
    expect(keys).toEqual(expect.arrayContaining(released.trim().split(/\s+/)));
    expect([...new Set(keys)]).toEqual(keys);
  },
);
