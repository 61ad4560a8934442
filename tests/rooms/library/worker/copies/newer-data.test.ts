import { expect, it } from 'vitest';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import { firstConfiguration } from '../../../../../src/core/raft/configuration.ts';
import type { LogEntry } from '../../../../../src/core/raft/log-entry.ts';
import { findNewerData } from '../../../../../src/rooms/library/worker/copies/newer-data.ts';
import type { StoredCopies } from '../../../../../src/rooms/library/worker/copies/stored-copies.ts';
import { PREDECESSOR_TIMEOUT_MS, type OtherMember } from '../../../../../src/node/platform/claim.ts';
import { createState } from '../../../../../src/node/replica/replica.ts';
import { corrupt, takenAway } from '../../../../../src/node/storage/errors.ts';
import type { StoredState } from '../../../../../src/node/storage/storage.ts';

const OWN = 'own' as MemberId;
const EMPTY: StoredState = { hardState: null, snapshot: null, entries: [] };

/** A log of term 1 with ten entries, whose configuration has only `member`. */
function logOf(member: string, commitIndex: number): StoredState {
  const configuration = firstConfiguration(member as MemberId, ['A']);
  const entries = Array.from({ length: 10 }, (_, at): LogEntry => {
    return {
      index: at + 1,
      term: 1,
      payload: at === 0 ? { kind: 'configuration', configuration } : { kind: 'noop' },
    };
  });
  return { hardState: { term: 1, votedFor: null, commitIndex }, snapshot: null, entries };
}

interface Sibling {
  /** The stored commit index, or the error of loading the replica. */
  readonly stored: number | Error;
  readonly seen?: readonly [index: number, term: number];
  readonly runBy?: OtherMember['runBy'];
  /** By default, each configuration in its log lists its member. */
  readonly standing?: 'joining' | 'removed';
}

function siblingLogOf(member: string, commitIndex: number, standing: Sibling['standing']): StoredState {
  const log = logOf(standing === 'joining' ? 'other' : member, commitIndex);
  const [without] = logOf('other', 0).entries;
  return standing === 'removed' && without
    ? { ...log, entries: [...log.entries, { ...without, index: 11 }] }
    : log;
}

async function find(own: StoredState, ...siblings: readonly Sibling[]) {
  const timeoutsMs: number[] = [];
  const copies = {
    ifClosed: (_: string, work: () => Promise<unknown>, timeoutMs: number) => {
      timeoutsMs.push(timeoutMs);
      return work();
    },
    load: (member: string) => {
      const { stored, standing } = siblings[Number(member)] ?? expect.unreachable();
      if (stored instanceof Error) return Promise.reject(stored);
      return Promise.resolve({ stored: siblingLogOf(member, stored, standing), state: createState() });
    },
  };
  const { newer, unreadable } = await findNewerData(copies as unknown as StoredCopies, own, {
    memberId: OWN,
    otherMembers: siblings.map(({ runBy = null }, at) => ({ memberId: String(at) as MemberId, runBy })),
    seenWrites: Object.fromEntries(
      siblings.flatMap(({ seen }, at) => (seen ? [[String(at), { index: seen[0], term: seen[1] }]] : [])),
    ),
  });
  return { newer: newer && { ...newer, fallback: newer.fallback?.index ?? null }, unreadable, timeoutsMs };
}

const served = (index: number) => ({ index, isUnbounded: false, fallback: index });
const awaited = (index: number, isUnbounded = false) => ({ index, isUnbounded, fallback: null });
const MEMBER = logOf(OWN, 4);
const DAMAGED = corrupt('a run is missing');

it.each<[string, StoredState, Sibling[], object | null]>([
  ['a new member finds no newer data in a browser without replicas', EMPTY, [], null],
  ['a new member uses a replica with a single entry', EMPTY, [{ stored: 1 }], served(1)],
  ['a new member uses the newest replica', EMPTY, [{ stored: 3 }, { stored: 7 }, { stored: 5 }], served(7)],
  [
    'a recorded write advances a replica’s known commit index',
    EMPTY,
    [{ stored: 3, seen: [6, 1] }],
    served(6),
  ],
  [
    'a recorded write from a different term does not advance the commit index',
    EMPTY,
    [{ stored: 3, seen: [6, 2] }],
    served(3),
  ],
  [
    'a new member waits for a running replica',
    EMPTY,
    [{ stored: 3 }, { stored: 9, seen: [6, 1], runBy: 'tab' }],
    awaited(6),
  ],
  [
    'a new member waits until it joins if a running replica’s log position is unknown',
    EMPTY,
    [{ stored: 9, runBy: 'tab' }],
    awaited(0, true),
  ],
  [
    'a part of a download does not stand for a running replica whose log position is unknown',
    EMPTY,
    [
      { stored: 3, standing: 'joining' },
      { stored: 9, runBy: 'tab' },
    ],
    awaited(3, true),
  ],
  [
    'a part of a download is used if it is all that the browser has',
    EMPTY,
    [{ stored: 3, standing: 'joining' }],
    served(3),
  ],
  [
    'a removed member’s replica is used while another tab rejoins too',
    EMPTY,
    [
      { stored: 3, standing: 'removed' },
      { stored: 0, runBy: 'tab' },
    ],
    { ...served(3), isUnbounded: true },
  ],
  ['a removed member uses a newer replica', siblingLogOf(OWN, 4, 'removed'), [{ stored: 7 }], served(7)],
  ['a removed member ignores an older replica', logOf('other', 4), [{ stored: 4 }], null],
  ['a member uses a replica with a later write', MEMBER, [{ stored: 5, seen: [5, 1] }], served(5)],
  ['a member ignores a running replica', MEMBER, [{ stored: 9, seen: [9, 1], runBy: 'tab' }], null],
  ['a member waits if the newer replica is corrupt', MEMBER, [{ stored: DAMAGED, seen: [6, 1] }], awaited(6)],
])('%s', async (_, own, siblings, expected) => {
  expect((await find(own, ...siblings)).newer).toEqual(expected);
});

it('a member loads another replica only if it has a later write', async () => {
  expect((await find(MEMBER, { stored: 9 }, { stored: 9, seen: [4, 1] })).timeoutsMs).toEqual([]);
});

it('only a stand-in is asked to release its member', async () => {
  const { timeoutsMs } = await find(
    EMPTY,
    { stored: 1 },
    { stored: 1, runBy: 'stand-in' },
    { stored: 1, runBy: 'tab' },
  );
  expect(timeoutsMs).toEqual([0, PREDECESSOR_TIMEOUT_MS]);
});

it('only a corrupt replica is reported as unreadable', async () => {
  const { unreadable } = await find(
    EMPTY,
    { stored: takenAway() },
    { stored: DAMAGED },
    { stored: new Error('I/O') },
  );
  expect(unreadable).toEqual(['1']);
});
