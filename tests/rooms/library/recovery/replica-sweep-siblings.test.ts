import { expect, test } from 'vitest';
import { ReplicaSweep } from '../../../../src/rooms/library/recovery/replica-sweep.ts';
import { memberLock } from '../../../../src/node/platform/claim.ts';
import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';
import { fingerprintOf, stateOf } from '../successors/support.ts';
import { fakeTab, type Arrange } from './support.ts';

/** Another tab of the browser runs the member `sibling`, whose replica has diverged. */
function withSibling() {
  const tab = fakeTab();
  const { node, survivors } = tab.run;
  node.storedMembers.mockResolvedValue(['sibling']);
  node.discardClosed.mockResolvedValue(null);
  node.discardFetched.mockResolvedValue('diverged');
  survivors.transfer.fetchIfAny.mockResolvedValue(stateOf(2, 9));
  tab.mesh.pages.set('sibling', { isLocal: true });
  tab.setStatus({ links: [{ memberId: 'remote' }, { memberId: 'sibling' }] });
  const sweep = new ReplicaSweep(tab.platform, 'keep');
  return {
    ...tab,
    sweep,
    examine: () => tab.clock.finish(sweep.examine(tab.handle, fingerprintOf('next', 5))),
  };
}

test.each<[string, Arrange, string]>([
  ['is fetched over its link', () => undefined, 'diverged'],
  [
    'is fetched without a link if it conflicts',
    ({ mesh, setStatus }) => {
      setStatus({ links: [] });
      mesh.pages.set('sibling', { isLocal: true, isApart: true });
    },
    'diverged',
  ],
  [
    'is discarded if it is empty',
    ({ run }) => run.survivors.transfer.fetchIfAny.mockResolvedValue('empty'),
    'discarded',
  ],
])('a running replica %s', async (_, arrange, result) => {
  const tab = withSibling();
  arrange(tab);
  await tab.examine();
  expect(tab.sweep.results).toEqual(['discarded', result]);
});

test.each<[string, Arrange]>([
  ['is in another browser', ({ mesh }) => mesh.pages.set('sibling', { isLocal: false })],
  ['is still connecting', ({ mesh }) => mesh.pages.set('sibling', { isLocal: true, state: 'connecting' })],
  ['runs another member', ({ mesh }) => mesh.pages.set('sibling', { isLocal: true, memberId: 'other' })],
  ['has no link', ({ setStatus }) => setStatus({ links: [{ memberId: 'remote' }] })],
  ['does not answer', ({ run }) => run.survivors.transfer.fetchIfAny.mockRejectedValue(new Error('Silent.'))],
])('a sweep gives up after five seconds if the page %s', async (_, arrange) => {
  const tab = withSibling();
  arrange(tab);
  await tab.examine();
  expect(tab.sweep.examined).toMatchObject([{ member: 'own-member' }]);
  expect(tab.clock.now()).toBe(5000);
});

test('after the node stops, a running replica keeps its earlier result and position', async () => {
  const { run, hints, sweep, examine } = withSibling();
  await examine();
  run.isRunning = false;
  hints.set(STORAGE_KEYS.seenWrite.key('own', 'sibling'), '8 1');
  await examine();
  expect(sweep.results).toContain('diverged');
  expect(sweep.examined[1]?.seenIndex).toBe(0);
});

test('a write during the examination does not count as examined', async () => {
  const { clock, hints, sweep, examine } = withSibling();
  const key = STORAGE_KEYS.seenWrite.key('own', 'own-member');
  hints.set(key, '7 1');
  clock.after(0, () => hints.set(key, '8 1'));
  await examine();
  expect(sweep.examined[0]?.seenIndex).toBe(7);
});

test('a running replica allows the redirect only if its later writes can be detected', async () => {
  const { platform, sweep, examine } = withSibling();
  await examine();
  expect(await sweep.allowsRedirect()).toBe(true);
  platform.canShareHints.mockReturnValue(false);
  expect(await sweep.allowsRedirect()).toBe(false);
});

test('without localStorage, a replica that has closed allows the redirect until it is reopened', async () => {
  const { platform, run, sweep, examine } = withSibling();
  platform.canShareHints.mockReturnValue(false);
  await examine();
  run.node.discardClosed.mockResolvedValue('discarded');
  await examine();
  expect(await sweep.allowsRedirect()).toBe(true);
  platform.heldLocks.mockResolvedValue([memberLock('own', 'sibling')]);
  expect(await sweep.allowsRedirect()).toBe(false);
});
