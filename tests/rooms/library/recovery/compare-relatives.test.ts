import { describe, expect, test, vi } from 'vitest';
import type { DiscardResult } from '../../../../src/rooms/library/contract/discard-terms.ts';
import { historyIdOf } from '../../../../src/rooms/library/member/member-revisions.ts';
import { compareRelatives } from '../../../../src/rooms/library/recovery/compare-relatives.ts';
import { listRelatives } from '../../../../src/rooms/library/recovery/relatives.ts';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { memberLock } from '../../../../src/node/platform/claim.ts';
import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';
import { entryOf } from '../rollbacks/support.ts';
import { fingerprintOf, NEXT, OLD, OWN, TWIN } from '../successors/support.ts';
import { fakeTab, type Arrange } from './support.ts';

const roomOf = (secret: string) => ({ secret, openedAt: 0 });

/** The browser stores one replica of the ancestor. The worker returns `kept` when comparing, and `saved` when saving. */
function comparing(kept: DiscardResult | null = 'diverged', saved: DiscardResult | null = 'discarded') {
  const tab = fakeTab();
  tab.ancestors.push({ secret: OLD, base: null });
  tab.catalog.list.mockResolvedValue([roomOf(OLD)]);
  tab.run.node.storedMembers.mockResolvedValue(['closed']);
  const discard = tab.run.node.discardClosed.mockImplementation((_, { ownWrites }) =>
    Promise.resolve(ownWrites === 'keep' ? kept : saved),
  );
  const warn = vi.fn();
  const compare = (...skipped: string[]) =>
    tab.clock.finish(compareRelatives(tab.deps.tab, tab.handle, new Set(skipped), warn));
  return { ...tab, discard, warn, compare };
}

test('an old replica is compared with the room’s data after a read', async () => {
  const { clock, run, data, discard, warn, compare } = comparing('discarded');
  const survivor = fingerprintOf('current', 20);
  data.items.mockReturnValue(clock.delay(10, []));
  clock.after(5, () => run.node.fingerprint.mockResolvedValue(survivor));
  expect(await compare()).toEqual([]);
  expect(data.items).toHaveBeenCalledWith([], { timeout: 123 }, 'apart');
  expect(discard).toHaveBeenCalledExactlyOnceWith('closed', {
    app: 'app',
    clusterId: 'old',
    roomId: 'old-room',
    survivor,
    ownWrites: 'keep',
  });
  expect(warn).not.toHaveBeenCalled();
});

test('a replica is compared again only after another write', async () => {
  const { hints, discard, compare } = comparing('discarded');
  await compare();
  await compare();
  expect(discard).toHaveBeenCalledOnce();
  hints.set(STORAGE_KEYS.seenWrite.key('old', 'closed'), '1 1');
  await compare();
  expect(discard).toHaveBeenCalledTimes(2);
  expect(hints.get(STORAGE_KEYS.comparedMember.key('own', 'closed'))).toBe('1 0');
});

test('a replica is compared again after its room was opened, because a crash can undo the note of a write', async () => {
  const { catalog, discard, compare } = comparing('discarded');
  await compare();
  catalog.list.mockResolvedValue([{ secret: OLD, openedAt: 1 }]);
  await compare();
  expect(discard).toHaveBeenCalledTimes(2);
});

test.each([
  ['stays if the move has saved its writes', 'discarded', 0],
  ['is undone if its writes cannot be saved', 'no-space', 1],
] as const)('the redirect of a room that was in use %s', async (_, saved, calls) => {
  const { catalog, platform, warn, compare } = comparing('diverged', saved);
  const examined = [{ clusterId: 'old', member: 'closed', seenIndex: 0, wasInUse: true }];
  catalog.list.mockResolvedValue([{ ...roomOf(OLD), successor: OWN, examined }]);
  platform.rollbacks.entries = [entryOf('a', 'old')];
  await compare();
  expect(catalog.undoRedirect).toHaveBeenCalledTimes(calls);
  expect(warn).toHaveBeenCalledTimes(calls);
});

test('the redirect of a room that was in use is undone if it has a later write', async () => {
  const { catalog, platform, discard, compare } = comparing();
  const examined = [{ clusterId: 'old', member: 'closed', seenIndex: 0, wasInUse: true }];
  catalog.list.mockResolvedValue([{ ...roomOf(OLD), successor: OWN, examined }]);
  discard.mockResolvedValueOnce('diverged').mockImplementationOnce(() => {
    platform.rollbacks.entries = [entryOf('a', 'old')];
    return Promise.resolve('discarded');
  });
  await compare();
  expect(catalog.undoRedirect).toHaveBeenCalledExactlyOnceWith(OLD);
});

test('missing writes are saved in this room’s rollbacks, with one warning', async () => {
  const { platform, warn, compare } = comparing();
  platform.rollbacks.entries = [entryOf('a', 'old'), entryOf('b', 'own'), entryOf('c', 'unrelated')];
  await compare();
  await compare();
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('old-room. They were saved'));
  expect(platform.rollbacks.entries[0]?.clusters).toContain('own');
});

test.each<[string, DiscardResult, Arrange]>([
  ['does not fit', 'no-space', () => undefined],
  [
    'would evict another',
    'discarded',
    ({ platform }) =>
      (platform.rollbacks.entries = [entryOf('a', 'old'), entryOf('b', 'own'), entryOf('c', 'own')]),
  ],
  [
    'cannot be listed in this room',
    'discarded',
    ({ platform }) => {
      platform.rollbacks.entries = [entryOf('a', 'old')];
      platform.rollbacks.update.mockRejectedValue(new Error('Disk full.'));
    },
  ],
])('each comparison warns again if the rollback %s', async (_, saved, arrange) => {
  const tab = comparing('diverged', saved);
  arrange(tab);
  await tab.compare();
  await tab.compare();
  expect(tab.warn).toHaveBeenNthCalledWith(2, expect.stringContaining('No rollback could be saved'));
});

test.each([
  ['comparing', null, 'discarded'],
  ['saving', 'diverged', null],
] as const)('a replica that is in use during %s is returned by its lock', async (_, kept, saved) => {
  const { warn, compare } = comparing(kept, saved);
  expect(await compare()).toEqual([memberLock('old', 'closed')]);
  expect(warn).not.toHaveBeenCalled();
});

test.each<[string, Arrange, string[]]>([
  ['the caller skips it', () => undefined, [OLD]],
  [
    'it is redirected',
    ({ catalog }) => catalog.list.mockResolvedValue([{ ...roomOf(OLD), successor: OWN }]),
    [],
  ],
])('a room is not compared if %s', async (_, arrange, skipped) => {
  const tab = comparing();
  arrange(tab);
  await tab.compare(...skipped);
  expect(tab.discard).not.toHaveBeenCalled();
});

describe('the relatives', () => {
  const recorded =
    (...secrets: string[]): Arrange =>
    ({ run }) =>
      run.revisions.histories.paths.push(secrets.map((secret) => historyIdOf({ secret })));

  test.each<[string, Arrange, string[]]>([
    ['exclude unrelated rooms', () => undefined, [OLD]],
    ['include a twin with a recorded history', recorded(OLD, NEXT, TWIN), [OLD, TWIN]],
    ['exclude the room’s descendants', recorded(OLD, OWN, TWIN), [OLD]],
    [
      'include an ancestor to which the browser once moved back',
      ({ platform }) => new Lineage(platform, 'old').setPredecessor(OWN, null),
      [OLD],
    ],
    [
      'include a twin that is known from a move',
      ({ platform }) => new Lineage(platform, 'twin').setPredecessor(OLD, null),
      [OLD, TWIN],
    ],
    [
      'include a twin that is known from a redirect',
      ({ catalog }) => catalog.list.mockResolvedValue([{ ...roomOf(OLD), successor: TWIN }, roomOf(TWIN)]),
      [OLD, TWIN],
    ],
  ])('%s', async (_, arrange, expected) => {
    const tab = comparing();
    tab.catalog.list.mockResolvedValue([OLD, OWN, TWIN].map(roomOf));
    arrange(tab);
    expect((await listRelatives(tab.deps.tab, tab.handle)).map(({ secret }) => secret)).toEqual(expected);
  });

  test('of a room without ancestors are known without reading the catalog', async () => {
    const { deps, handle, catalog } = fakeTab();
    expect(await listRelatives(deps.tab, handle)).toEqual([]);
    expect(catalog.list).not.toHaveBeenCalled();
  });
});
