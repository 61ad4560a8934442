import { describe, expect, it } from 'vitest';
import { CLUSTER_VERSION, FIRST_CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { versionInForce } from '../../../../src/core/raft/cluster-versions.ts';
import type { Member } from '../../../../src/core/raft/log-entry.ts';
import { ReleaseCluster, type Release } from '../../../support/release-cluster.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { NODE_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { JSON_CODEC } from '../../../../src/tab/api/codec.ts';
import { instructionsOf } from '../../../../src/tab/data/writes/instructions.ts';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';

const OLD = '2.0.0';

/** Opens A, B, C, … one after the other. Three of them all vote. */
async function clusterOf(...releases: Release[]): Promise<ReleaseCluster> {
  const cluster = new ReleaseCluster();
  for (const [at, release] of releases.entries()) {
    await cluster.open('ABC'.charAt(at), release, at === 0);
    await cluster.until(() => membersOf(cluster).length === at + 1);
  }
  if (releases.length === 3)
    await cluster.until(() => membersOf(cluster).every(({ kind }) => kind === 'voter'));
  return cluster;
}

function membersOf({ tabs }: ReleaseCluster): readonly Member[] {
  return tabs.get('A')?.raft.configurations.at(-1)?.configuration.members ?? [];
}

const contents = (cluster: ReleaseCluster, name: string): Record<string, string> =>
  Object.fromEntries(cluster.tab(name).values.entries());

it('a new tab that does not support the cluster version stops, and stores nothing', async () => {
  const cluster = await clusterOf(CLUSTER_VERSION, CLUSTER_VERSION);
  await cluster.until(() => versionInForce(cluster.tab('B').raft) === CLUSTER_VERSION);
  await cluster.open('C', CLUSTER_VERSION - 1);
  await cluster.until(() => cluster.tab('C').stopped !== null);
  expect(cluster.tab('C').stopped).toBe('This cluster uses a newer version. Reload the page.');
  expect(membersOf(cluster)).toHaveLength(2);
  expect((await cluster.stored('C'))?.entries).toEqual([]);
  expect(await cluster.put('A', 'a', '1')).toBe('ok');
});

/** A compare-and-set of the key `k`, as the page encodes it with the JSON codec. */
const swap = (from: unknown, to: unknown): Instruction[] =>
  instructionsOf(
    { if: [{ key: 'k', value: from }], then: [{ put: 'k', value: to }] },
    JSON_CODEC,
    NODE_DEFAULTS.limits,
  );

describe('a cluster at the first version, whose third voter is absent,', () => {
  const steps: Instruction[][] = [
    [{ op: 'SET', key: 'k', val: '{"a":1,"b":2}' }],
    swap({ b: 2, a: 1 }, 'done'),
  ];

  async function ledBy(leader: Release, follower: Release): Promise<ReleaseCluster> {
    const cluster = new ReleaseCluster();
    await cluster.storeOldCluster('ABC');
    await cluster.open('A', leader);
    await cluster.open('B', follower);
    cluster.tab('A').driver.campaign();
    cluster.timeoutMs = 1000;
    return cluster;
  }

  it.each(['A', 'B'])('is upgraded at once, and then applies the writes that %s has held', async (name) => {
    const cluster = await ledBy(CLUSTER_VERSION, CLUSTER_VERSION);
    expect(versionInForce(cluster.tab(name).raft)).toBe(FIRST_CLUSTER_VERSION);
    expect(await cluster.transact(name, ...steps)).toEqual([true, true]);
    await cluster.open('C', CLUSTER_VERSION);
    await cluster.until(() => cluster.tab('C').values.get('k') === '"done"');
  });

  it('fails a held write as `no-leader` if it has no quorum', async () => {
    const cluster = await ledBy(CLUSTER_VERSION, CLUSTER_VERSION);
    cluster.isLost = () => true;
    expect(await cluster.transact('B', ...steps)).toEqual(['failed no-leader', 'failed no-leader']);
  });

  it.runIf(hasReleases())('is upgraded at once with a follower of 2.0.0, which can write', async () => {
    const cluster = await ledBy(CLUSTER_VERSION, OLD);
    expect(await cluster.transact('A', ...steps)).toEqual([true, true]);
    expect(await cluster.transact('B', ...steps)).toEqual([true, true]);
  });

  it.runIf(hasReleases()).each<[string, (cluster: ReleaseCluster) => Promise<void>]>([
    [
      'stops waiting',
      (cluster) => cluster.until(() => versionInForce(cluster.tab('A').raft) === CLUSTER_VERSION),
    ],
    ['sees the voter return', (cluster) => cluster.open('C', CLUSTER_VERSION)],
    ['is reloaded', (cluster) => cluster.open('A', CLUSTER_VERSION)],
  ])('fails writes as `older-tabs` until its leader of 2.0.0 %s', async (_, end) => {
    const cluster = await ledBy(OLD, CLUSTER_VERSION);
    expect(await cluster.transact('B', ...steps)).toEqual(['failed older-tabs', 'failed older-tabs']);
    expect(contents(cluster, 'A')).toEqual({});
    await end(cluster);
    cluster.timeoutMs = 5000;
    expect(await cluster.transact('B', ...steps)).toEqual([true, true]);
  });
});

describe.runIf(hasReleases())('a follower whose leader runs release 2.0.0', () => {
  it('keeps the order of its writes when one is lost', async () => {
    const cluster = await clusterOf(OLD, CLUSTER_VERSION, CLUSTER_VERSION);
    expect(await cluster.put('B', 'k', '0')).toBe('ok');
    let forwards = 0;
    cluster.isLost = ({ type }) => type === 'forwardRequest' && (forwards += 1) === 2;
    const steps = [0, 1, 2, 3].map((from): Instruction[] => [
      { op: 'ASSERT', key: 'k', val: `${from}` },
      { op: 'SET', key: 'k', val: `${from + 1}` },
    ]);
    expect(await cluster.transact('B', ...steps)).toEqual([true, true, true, true]);
    expect(forwards).toBeGreaterThan(steps.length);
  });

  it('matches equal JSON values even while its own replica is behind', async () => {
    const cluster = await clusterOf(OLD, CLUSTER_VERSION, CLUSTER_VERSION);
    const healedAt = cluster.clock.now() + 500;
    cluster.isLost = ({ type, to }) =>
      type === 'appendRequest' && to === cluster.tab('B').raft.id && cluster.clock.now() < healedAt;
    expect(await cluster.put('A', 'k', '{"x":1,"y":2}')).toBe('ok');
    expect(cluster.tab('B').values.get('k')).toBeNull();
    const results = await cluster.transact(
      'B',
      swap({ y: 2, x: 1 }, { b: 1, a: 2 }),
      swap({ a: 1, b: 2 }, 'wrong'),
      swap({ a: 2, b: 1 }, { z: 1, c: 2 }),
    );
    expect(results).toEqual([true, false, true]);
    await cluster.pass(1000);
    for (const name of 'ABC') expect(contents(cluster, name)).toEqual({ k: '{"z":1,"c":2}' });
  });
});

describe.runIf(hasReleases())('tabs of release 2.0.0 and of this one', () => {
  it('write in one cluster, and nothing is lost while each is reloaded in turn', async () => {
    const cluster = await clusterOf(OLD, OLD, OLD);
    const written: Record<string, string> = {};
    for (const reloaded of 'ABC') {
      await cluster.open(reloaded, CLUSTER_VERSION);
      for (const name of 'ABC') {
        expect(await cluster.put(name, reloaded + name, name)).toBe('ok');
        written[reloaded + name] = name;
      }
    }
    await cluster.pass(1000);
    for (const name of 'ABC')
      expect([versionInForce(cluster.tab(name).raft), contents(cluster, name)]).toEqual([
        CLUSTER_VERSION,
        written,
      ]);
  });

  it.each<[Release, Release]>([
    [OLD, CLUSTER_VERSION],
    [CLUSTER_VERSION, OLD],
  ])('use commit offers between a leader running %s and a follower running %s', async (leader, follower) => {
    const cluster = await clusterOf(leader, follower, follower);
    await cluster.pass(1000);
    cluster.isLost = ({ type }) => type === 'appendResponse';
    const { commitIndex } = cluster.tab('A').raft;
    expect(await cluster.put('B', 'k', 'offered')).toBe('ok');
    expect(cluster.tab('A').raft.commitIndex).toBe(commitIndex);
    cluster.isLost = () => false;
    await cluster.pass(1000);
    for (const name of 'ABC') expect(contents(cluster, name)).toEqual({ k: 'offered' });
  });

  it.each<[Release, Release]>([
    [OLD, CLUSTER_VERSION],
    [CLUSTER_VERSION, OLD],
  ])('send a snapshot from a leader running %s to a new tab running %s', async (leader, joiner) => {
    const cluster = await clusterOf(leader);
    expect(await cluster.put('A', 'k', 'x'.repeat(20_000))).toBe('ok');
    const { driver, raft } = cluster.tab('A');
    const { appliedIndex } = raft;
    driver.compact();
    await cluster.until(() => (raft.snapshot?.metadata.index ?? 0) >= appliedIndex);
    await cluster.open('B', joiner);
    await cluster.until(() => cluster.tab('B').values.get('k') !== null);
    expect(cluster.tab('B').raft.snapshot?.metadata.index).toBeGreaterThanOrEqual(appliedIndex);
    expect(contents(cluster, 'B')).toEqual(contents(cluster, 'A'));
  });
});

it.runIf(hasReleases())(
  'a 2.0.0 voter uses a commit offer to commit the leader’s write and complete a read',
  async () => {
    const cluster = await clusterOf(CLUSTER_VERSION, OLD, OLD);
    await cluster.put('A', 'key', 'first');
    cluster.isLost = ({ type }) => type === 'appendResponse';
    const command = encodeTransaction([{ op: 'SET', key: 'key', val: 'second' }]);
    cluster.tab('A').session.command(command, 5000, () => undefined);
    await cluster.pass(100);
    const read: unknown[] = [];
    cluster
      .tab('B')
      .driver.request({ kind: 'read' }, 5000, ({ outcome }) => read.push(outcome, contents(cluster, 'B')));
    await cluster.pass(100);
    expect(read).toEqual(['ok', { key: 'second' }]);
    expect(contents(cluster, 'A')).toEqual({ key: 'first' });
  },
);
