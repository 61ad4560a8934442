import { expect, test, vi } from 'vitest';
import { Reconciler } from '../../../../src/rooms/library/recovery/reconciler.ts';
import { memberLock } from '../../../../src/node/platform/claim.ts';
import { ClusterError } from '../../../../src/tab/api/cluster-error.ts';
import { keysOf, OLD, OWN, type StatusChanges } from '../successors/support.ts';
import { fakeTab, type Arrange } from './support.ts';

/** The room has guests, and the browser stores two replicas of its ancestor. */
function reconciling() {
  const tab = fakeTab();
  tab.ancestors.push({ secret: OLD, base: null });
  tab.catalog.list.mockResolvedValue([{ secret: OLD, openedAt: 0 }]);
  tab.setStatus({ ancestors: 'old', hasGuestKeys: true });
  const warn = vi.fn();
  const reconciler = new Reconciler(tab.deps.tab, warn);
  return {
    ...tab,
    warn,
    reconciler,
    // Each comparison lists the replicas, and each round of revocations reads the rollbacks.
    comparisons: tab.run.node.storedMembers.mockResolvedValue(['a', 'b']),
    revocations: vi.spyOn(tab.platform.rollbacks, 'index'),
    update: (changes: StatusChanges = {}) => {
      tab.setStatus(changes);
      reconciler.update(tab.handle);
      return tab.clock.pass();
    },
  };
}

test('an unchanged room is reconciled once, and leaves no timer', async () => {
  const { clock, comparisons, revocations, update } = reconciling();
  await update();
  await update();
  expect(comparisons).toHaveBeenCalledOnce();
  expect(revocations).toHaveBeenCalledOnce();
  expect(clock.pendingTimers).toBe(0);
});

test.each<[string, Arrange]>([
  ['has no quorum', ({ setStatus }) => setStatus({ hasQuorum: false })],
  ['serves no data', ({ run }) => (run.servesData = false)],
])('a node that %s compares nothing', async (_, arrange) => {
  const tab = reconciling();
  arrange(tab);
  await tab.update();
  expect(tab.comparisons).not.toHaveBeenCalled();
});

test('a room without guests is compared', async () => {
  const { comparisons, update } = reconciling();
  await update({ hasGuestKeys: false });
  expect(comparisons).toHaveBeenCalledOnce();
});

test('a room without ancestors repeats its revocations', async () => {
  const { revocations, update } = reconciling();
  await update({ ancestors: undefined });
  expect(revocations).toHaveBeenCalledOnce();
});

test.each<[string, StatusChanges]>([
  ['an outage', { hasQuorum: false }],
  ['a change of the stored replicas', { voting: { siblings: { stored: ['m'] } } }],
])('%s repeats the revocations, but not the comparison', async (_, changes) => {
  const { comparisons, revocations, update } = reconciling();
  await update();
  await update(changes);
  await update({ hasQuorum: true });
  expect(revocations).toHaveBeenCalledTimes(2);
  expect(comparisons).toHaveBeenCalledOnce();
});

test('a room that this tab has left is not compared again', async () => {
  const { supervisor, reconciler, comparisons, update } = reconciling();
  supervisor.keys = keysOf(OLD);
  reconciler.update(null);
  supervisor.keys = keysOf(OWN);
  await update();
  expect(comparisons).not.toHaveBeenCalled();
});

test('a failed read is silently retried at the next update', async () => {
  const { data, comparisons, warn, update } = reconciling();
  data.items.mockRejectedValueOnce(new ClusterError('no-leader', 'failed', 'No leader.'));
  await update();
  await update();
  expect(comparisons).toHaveBeenCalledTimes(2);
  expect(warn).not.toHaveBeenCalled();
});

test('a storage error causes one warning, and does not prevent the revocations', async () => {
  const { comparisons, revocations, warn, update } = reconciling();
  comparisons.mockRejectedValue(new Error('Unreadable.'));
  await update();
  await update();
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('Unreadable.'));
  expect(revocations).toHaveBeenCalledOnce();
});

test('an error after the node has stopped causes no warning', async () => {
  const { run, comparisons, warn, update } = reconciling();
  comparisons.mockRejectedValue(new Error('Ended.'));
  const updating = update();
  run.servesData = false;
  await updating;
  expect(warn).not.toHaveBeenCalled();
});

test('two replicas with the same finding cause one warning', async () => {
  const { run, warn, update } = reconciling();
  run.node.discardClosed.mockResolvedValue('diverged');
  await update();
  expect(warn).toHaveBeenCalledOnce();
});

test('the comparison repeats within five seconds after any replica is released', async () => {
  const { clock, run, platform, comparisons, update } = reconciling();
  run.node.discardClosed.mockResolvedValue(null);
  platform.heldLocks.mockResolvedValue([memberLock('old', 'a'), memberLock('old', 'b')]);
  await update();
  await clock.pass(10_000);
  expect(comparisons).toHaveBeenCalledOnce();
  platform.heldLocks.mockResolvedValue([memberLock('old', 'a')]);
  await clock.pass(5000);
  expect(comparisons).toHaveBeenCalledTimes(2);
});

test('the next run repeats a comparison that was waiting for a replica', async () => {
  const { clock, run, reconciler, comparisons, update } = reconciling();
  run.node.discardClosed.mockResolvedValue(null);
  await update();
  run.servesData = false;
  reconciler.update({ ...run, servesData: true } as never);
  await clock.pass();
  expect(comparisons).toHaveBeenCalledTimes(2);
});
