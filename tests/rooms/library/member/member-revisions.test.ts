import { expect, it } from 'vitest';
import { REVISION_GAP } from '../../../../src/rooms/library/contract/fingerprint.ts';
import type { RoomStatus } from '../../../../src/rooms/library/contract/room-contract.ts';
import { MemberRevisions } from '../../../../src/rooms/library/member/member-revisions.ts';
import type { ClusterKeys } from '../../../../src/tab/net/secret.ts';

/** Returns a function that runs a member in one browser. Each letter of `path` is a room, and the last is the member's. */
function createBrowser() {
  const items = new Map<string, string>();
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
    removeItem: (key: string) => void items.delete(key),
  };
  return (path: string, fields: object = {}, isShown = true) => {
    const rooms = path.split('').map((secret) => ({ secret, clusterId: secret }));
    const revisions = new MemberRevisions(storage, 'app', rooms.pop() as ClusterKeys, isShown);
    const status = { memberId: 'own', appliedIndex: 1, ancestors: JSON.stringify(rooms), ...fields };
    const report = () => revisions.onStatus(status as RoomStatus);
    report();
    return Object.assign(revisions, { report });
  };
}

it('a successor’s revisions are ambiguous only in sibling successors and rooms with unknown ancestors', () => {
  const run = createBrowser();
  const last = REVISION_GAP + 9;
  run('ab', { appliedIndex: last }).note(last - 1);
  run('ad', { appliedIndex: last + 1 }, false);
  const paths = ['ab', 'abe', 'ac', 'ace', 'xy'];
  expect(paths.filter((path) => run(path).isAmbiguous(last))).toEqual(['ac', 'ace']);
  expect([9, last + 1].map((revision) => run('ac').isAmbiguous(revision))).toEqual([false, false]);
  expect(['b', 'c'].filter((path) => run(path, { appliedIndex: 0 }).isAmbiguous(last))).toEqual(['c']);
});

it.each([
  [0, {}],
  [5, { hasLostWrite: true }],
  [5, { newerSibling: 'other' }],
  [7, { forkedSiblings: ['other'] }],
  [7, { copies: { isOutdated: true }, voting: { siblings: { stored: ['other'] } } }],
  [9, { copies: { isOutdated: true }, appliedIndex: 9 }],
])('%i revisions stay ambiguous in a room and its successor after the status %j', (count, fields) => {
  const run = createBrowser();
  run('a').note(5);
  run('a').note(4);
  run('a', { memberId: 'other' }).note(7);
  run('a', fields);
  const revisions = Array.from({ length: 10 }, (_, at) => at + 1);
  for (const path of ['a', 'ab'])
    expect(revisions.filter((revision) => run(path).isAmbiguous(revision))).toEqual(
      revisions.slice(0, count),
    );
  expect(run('x').isAmbiguous(1)).toBe(false);
});

it('the revisions after a lost write are not ambiguous', () => {
  const member = createBrowser()('a', { hasLostWrite: true });
  member.note(5);
  member.report();
  expect(member.isAmbiguous(5)).toBe(false);
});

it('only the revisions that follow a recovery are recorded', () => {
  const run = createBrowser();
  run('a').note(REVISION_GAP);
  run('ab').note(REVISION_GAP - 1);
  run('ac').note(REVISION_GAP);
  expect(run('a').histories.paths).toEqual([['a', 'c']]);
});
