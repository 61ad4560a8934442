import { expect, test, vi } from 'vitest';
import { joinCluster } from '../../../../src/rooms/library/recovery/join-cluster.ts';
import { Lineage, NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import { entryOf } from '../rollbacks/support.ts';
import { BASE, DATE, fingerprintOf, NEXT, OLD, OWN, TWIN } from '../successors/support.ts';
import { fakeTab, type Arrange, type FakeHandle } from './support.ts';

function joining(adjust: (second: FakeHandle) => unknown = () => undefined) {
  const tab = fakeTab();
  tab.nextRuns.push(adjust);
  const join = (dropsWrites = false, base = BASE) =>
    tab.clock.finish(joinCluster(tab.deps, { secret: NEXT, base }, dropsWrites));
  const failures = () =>
    (['newer-copy', 'behind', 'no-leader'] as const).filter((code) => tab.lineage.hasFailed(NEXT, code));
  return { ...tab, join, failures };
}

/** The tab reaches one other member. Its browser stores `sibling` and `stand-in`. */
const reaching =
  (id: string, hasQuorum = true): Arrange =>
  ({ setStatus }) =>
    setStatus({
      hasQuorum,
      members: [{ id, reachable: true }],
      voting: { siblings: { stored: ['sibling', 'stand-in'] } },
    });

test('a tab checks both sides again after stopping its node, and only then moves', async () => {
  const { platform, catalog, steps, join } = joining((second) => (second.isFirstStored = true));
  platform.rollbacks.entries = [entryOf('saved', 'own')];
  await join();
  expect(steps).toEqual([
    'start next',
    'read next',
    'examine own',
    'stop own',
    'close stand-ins',
    'read next',
    'examine own',
    'update rollbacks',
    'end own',
    'end next',
    'undo redirect',
    'redirect',
    'run next-member',
    'end next',
  ]);
  expect(catalog.redirect).toHaveBeenCalledWith(OWN, NEXT, [
    { clusterId: 'own', member: 'own-member', seenIndex: 0 },
  ]);
});

test('a move is recorded in both rooms, and inherited predecessors lose their bases', async () => {
  const { platform, lineage, join } = joining();
  for (const secret of [OLD, NEXT]) lineage.setPredecessor(secret, BASE);
  await join();
  expect(lineage.successor).toEqual({ secret: NEXT, base: BASE });
  expect(new Lineage(platform, 'next').predecessors).toMatchObject([
    { secret: OWN, base: BASE },
    { secret: OLD, base: NO_BASE },
  ]);
});

test.each([
  ['to a successor continues', false, BASE, 5],
  ['that drops writes changes', true, BASE, 6],
  ['to a twin changes', false, NO_BASE, 6],
])('a move %s the history', async (_, dropsWrites, base, changes) => {
  const { data, join } = joining();
  await join(dropsWrites, base);
  expect(data.calls.historyChanges).toBe(changes);
  expect(data.forgetRevisions).toHaveBeenCalledOnce();
});

test.each([
  ['keep', false],
  ['drop', true],
])('the worker is told to %s its writes if dropsWrites is %s', async (ownWrites, dropsWrites) => {
  const { run, join } = joining();
  await join(dropsWrites);
  expect(run.node.discardOwn).toHaveBeenCalledWith({
    ...run.replica.target,
    survivor: fingerprintOf(NEXT, 5),
    ownWrites,
  });
});

test.each([
  ['diverged', 'newer-copy', ['newer-copy']],
  ['ahead', 'newer-copy', ['newer-copy', 'behind']],
  ['no-space', 'too-large', []],
] as const)(
  'the result %s fails the join with %s, and the successor stays known',
  async (result, code, recorded) => {
    const { run, lineage, join, failures } = joining();
    lineage.setSuccessor({ secret: NEXT, base: BASE });
    run.node.discardOwn.mockResolvedValue(result);
    await expect(join()).rejects.toMatchObject({ code });
    expect(failures()).toEqual(recorded);
    expect(lineage.successor?.secret).toBe(NEXT);
  },
);

test.each([
  ['removes the member that it created', true, 'leave next'],
  ['keeps an existing member', false, 'end next'],
])('a refused join %s, and refreshes the fingerprint', async (_, isFirstStored, ending) => {
  const { run, steps, join } = joining((second) => (second.isFirstStored = isFirstStored));
  run.node.discardOwn.mockResolvedValue('diverged');
  await expect(join()).rejects.toMatchObject({ code: 'newer-copy' });
  expect(steps).toEqual(['start next', 'read next', ending, 'hash own']);
});

test.each([
  ['is forgotten', NEXT, undefined],
  ['does not affect another successor', TWIN, TWIN],
])('a cluster without a leader %s', async (_, secret, remaining) => {
  const { lineage, steps, join, failures } = joining((second) => second.setStatus({ hasQuorum: false }));
  lineage.setSuccessor({ secret, base: BASE });
  await expect(join()).rejects.toMatchObject({ code: 'no-leader' });
  expect(steps).toEqual(['start next', 'end next']);
  expect(failures()).toEqual(['no-leader']);
  expect(lineage.successor?.secret).toBe(remaining);
});

test('a tab stays if the other side loses its quorum during the move', async () => {
  const { join } = joining(({ operations }) =>
    operations.call.mockResolvedValueOnce({ outcome: 'ok' }).mockResolvedValue({ outcome: 'failed' }),
  );
  await expect(join()).rejects.toMatchObject({ code: 'no-leader' });
});

test.each([
  [
    'adds its digest at this replica’s last write',
    true,
    'digest',
    [{ id: 'revision 4', digest: 'digest', lastWrite: 4 }],
  ],
  ['adds nothing if it no longer has that revision', true, null, []],
  ['adds nothing for an empty replica', false, 'digest', []],
])('without a common leader, the other room %s', async (_, hasData, digest, bases) => {
  const { run, join } = joining(({ node }) => node.digestAt.mockResolvedValue(digest));
  run.node.fingerprint.mockResolvedValue({ ...fingerprintOf(OWN, 5), leaders: [] });
  if (!hasData) run.bootstrapState.mockResolvedValue(null);
  await join();
  expect(run.node.discardOwn.mock.lastCall?.[0].survivor).toEqual({ ...fingerprintOf(NEXT, 5), bases });
});

test.each<[string, Arrange, number[][]]>([
  ['ends the fork report if only a stand-in remains', reaching('stand-in'), [[DATE]]],
  ['keeps the fork report if another tab of the browser remains', reaching('sibling'), []],
  ['keeps the fork report if another browser remains', reaching('remote'), []],
  ['keeps the fork report if the node has no status', ({ run }) => (run.status = null), []],
  ['ends no report if this side has none', ({ lineage }) => lineage.endFork(), []],
])('a move %s', async (_, arrange, calls) => {
  const end = vi.fn();
  const tab = joining(({ survivors }) => (survivors.forks.end = end));
  tab.lineage.reportFork('started-anew');
  arrange(tab);
  await tab.join();
  expect(end.mock.calls).toEqual(calls);
});

test.each<[string, Arrange, string]>([
  ['is kept while another tab of the browser can write', reaching('sibling'), 'remember'],
  ['is redirected if the remaining tab has no quorum', reaching('sibling', false), 'redirect'],
  [
    'is kept if a replica could not be examined',
    ({ run }) => run.node.discardOwn.mockResolvedValue('unknown'),
    'remember',
  ],
])('the old link %s', async (_, arrange, step) => {
  const tab = joining();
  arrange(tab);
  await tab.join();
  expect(tab.steps.slice(-4, -1)).toEqual(['undo redirect', step, 'run next-member']);
});
