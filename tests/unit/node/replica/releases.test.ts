import { describe, expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { versionInForce } from '../../../../src/core/raft/cluster-versions.ts';
import type { Member } from '../../../../src/core/raft/log-entry.ts';
import { ReleaseCluster, versionsOf, type Release } from '../../../support/release-cluster.ts';
import { NODE_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { JSON_CODEC } from '../../../../src/tab/api/codec.ts';
import { instructionsOf } from '../../../../src/tab/data/writes/instructions.ts';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';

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

/** The size of the newest command in a tab's log. */
function newestCommandBytes(cluster: ReleaseCluster, name: string): number {
  const { log } = cluster.tab(name).raft;
  const { payload } = log.at(log.lastIndex);
  return payload.kind === 'command' ? payload.command.length : 0;
}

const contents = (cluster: ReleaseCluster, name: string): Record<string, string> =>
  Object.fromEntries(cluster.tab(name).values.entries());

describe('tabs of release 0.0.1 and of a later release', () => {
  it('write in one cluster, and nothing is lost while each is reloaded in turn', async () => {
    const cluster = await clusterOf('0.0.1', '0.0.1', 2);
    const written: Record<string, string> = {};
    const write = async (): Promise<void> => {
      for (const name of 'ABC') {
        const key = `${name}${Object.keys(written).length}`;
        expect(await cluster.put(name, key, name)).toBe('ok');
        written[key] = name;
      }
    };
    await write();
    for (const name of 'AB') {
      expect(versionInForce(versionsOf(cluster.tab('C').raft))).toBe(1);
      expect(await cluster.lock('C')).toMatchObject({
        type: 'failed',
        failure: {
          outcome: 'failed',
          code: 'older-tabs',
          reason: expect.stringContaining('reload them') as string,
        },
      });
      await cluster.open(name, 2);
      await write();
    }
    await cluster.until(() =>
      ['A', 'B', 'C'].every((name) => versionInForce(versionsOf(cluster.tab(name).raft)) === 2),
    );
    await write();
    expect(await cluster.lock('A')).toMatchObject({ type: 'granted' });
    await cluster.pass(1000);
    for (const name of 'ABC') expect(contents(cluster, name)).toEqual(written);
  });

  it('grant a lock that is requested right after the last old tab has reloaded', async () => {
    const cluster = await clusterOf('0.0.1', 2, 2);
    expect(await cluster.lock('C')).toMatchObject({ failure: { code: 'older-tabs' } });
    await cluster.open('A', 2);
    expect(versionInForce(versionsOf(cluster.tab('C').raft))).toBe(1);
    expect(await cluster.lock('C')).toMatchObject({ type: 'granted' });
  });

  it('compress large values only once all tabs can read them', async () => {
    const cluster = await clusterOf('0.0.1', 2, 3);
    const value = JSON.stringify(Array.from({ length: 1000 }, (_, id) => ({ id, isFree: true })));
    const written: Record<string, string> = {};
    const write = async (): Promise<number[]> => {
      const sizes: number[] = [];
      for (const name of 'ABC') {
        const key = `${name}${Object.keys(written).length}`;
        expect(await cluster.put(name, key, value)).toBe('ok');
        written[key] = value;
        sizes.push(newestCommandBytes(cluster, name));
      }
      return sizes;
    };
    expect(Math.min(...(await write()))).toBeGreaterThan(value.length);
    await cluster.open('A', 3);
    await cluster.until(() =>
      ['A', 'B', 'C'].every((name) => versionInForce(versionsOf(cluster.tab(name).raft)) === 2),
    );
    expect(Math.min(...(await write()))).toBeGreaterThan(value.length);
    await cluster.open('B', 3);
    await cluster.until(() =>
      ['A', 'B', 'C'].every((name) => versionInForce(versionsOf(cluster.tab(name).raft)) === 3),
    );
    await cluster.pass(1000);
    expect(Math.max(...(await write()))).toBeLessThan(value.length / 5);
    await cluster.pass(1000);
    for (const name of 'ABC') expect(contents(cluster, name)).toEqual(written);
  });

  it('continue without an old tab that missed a cluster version upgrade, which stops and keeps its data', async () => {
    const cluster = await clusterOf(1, 2, '0.0.1');
    expect(await cluster.put('C', 'a', '1')).toBe('ok');
    cluster.close('C');
    await cluster.open('A', 2);
    await cluster.until(() => versionInForce(versionsOf(cluster.tab('B').raft)) === 2);
    expect(await cluster.put('A', 'b', '2')).toBe('ok');
    const before = await cluster.stored('C');

    await cluster.open('C', '0.0.1');
    await cluster.until(() => cluster.tab('C').stopped !== null);
    // Release 0.0.1 shows this, with a button that reloads the tab.
    expect(cluster.tab('C').stopped).toBe('an integer is too large');
    const after = await cluster.stored('C');
    expect([after?.entries, after?.snapshot]).toEqual([before?.entries, before?.snapshot]);

    await cluster.open('C', 2);
    await cluster.until(() => cluster.tab('C').values.get('b') === '2');
    expect(contents(cluster, 'C')).toEqual({ a: '1', b: '2' });
  });

  it.each<[Release, string]>([
    ['0.0.1', 'an integer is too large'],
    [1, 'This cluster uses a newer version. Reload the page.'],
  ])(
    'reject a new tab of release %s that does not support the cluster version, and that tab stops',
    async (release, reason) => {
      const cluster = await clusterOf(2, 2);
      await cluster.until(() => versionInForce(versionsOf(cluster.tab('B').raft)) === 2);
      await cluster.open('C', release);
      await cluster.until(() => cluster.tab('C').stopped !== null);
      expect(cluster.tab('C').stopped).toBe(reason);
      expect(membersOf(cluster)).toHaveLength(2);
      expect((await cluster.stored('C'))?.entries).toEqual([]);
      expect(await cluster.put('A', 'a', '1')).toBe('ok');
    },
  );
});

/** A compare-and-set of the key `k`, as the page encodes it with the JSON codec. */
const swap = (from: unknown, to: unknown): Instruction[] =>
  instructionsOf(
    { if: [{ key: 'k', value: from }], then: [{ put: 'k', value: to }] },
    JSON_CODEC,
    NODE_DEFAULTS.limits,
  );

describe.each<[Release, number]>([
  ['0.0.1', 1],
  ['0.1.0', 3],
  ['0.2.0', 5],
  ['0.3.0', 6],
  ['0.4.0', 6],
  ['0.5.0', 6],
  ['0.6.0', 6],
  ['0.7.0', 6],
  ['0.8.0', 6],
  ['0.9.0', 6],
  ['1.0.0', 6],
  [4, 4],
])('a follower whose leader runs release %s, on cluster version %i,', (release, clusterVersion) => {
  const follower = Math.max(4, clusterVersion);

  it('keeps the order of its writes when one is lost', async () => {
    const cluster = await clusterOf(release, follower, follower);
    expect(await cluster.put('B', 'k', '0')).toBe('ok');
    let forwards = 0;
    cluster.isLost = ({ type }) => type === 'forwardRequest' && (forwards += 1) === 2;
    const steps = [0, 1, 2, 3].map((from): Instruction[] => [
      { op: 'ASSERT', key: 'k', val: `${from}` },
      { op: 'SET', key: 'k', val: `${from + 1}` },
    ]);
    expect(await cluster.transact('B', ...steps)).toEqual([true, true, true, true]);
    expect(forwards).toBeGreaterThan(steps.length);
    expect(versionInForce(versionsOf(cluster.tab('B').raft))).toBe(clusterVersion);
  });

  it('matches equal JSON values even while its own replica is behind', async () => {
    const cluster = await clusterOf(release, follower, follower);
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

describe('tabs of release 0.1.0 and of a later one', () => {
  it('reach cluster version 4 once the last of them is reloaded, and lose nothing', async () => {
    const cluster = await clusterOf('0.1.0', '0.1.0', '0.1.0');
    const written: Record<string, string> = {};
    for (const reloaded of 'ABC') {
      expect(versionInForce(versionsOf(cluster.tab('A').raft))).toBe(3);
      await cluster.open(reloaded, 4);
      for (const name of 'ABC') {
        expect(await cluster.put(name, reloaded + name, name)).toBe('ok');
        written[reloaded + name] = name;
      }
    }
    await cluster.pass(1000);
    for (const name of 'ABC')
      expect([versionInForce(versionsOf(cluster.tab(name).raft)), contents(cluster, name)]).toEqual([
        4,
        written,
      ]);
  });

  it('report a JSON conditional write as failed if its preceding read timed out before it was sent', async () => {
    const cluster = await clusterOf('0.1.0', 4, 4);
    expect(await cluster.put('B', 'k', '1')).toBe('ok');
    cluster.isLost = ({ type }) => type === 'readIndexRequest';
    expect(await cluster.transact('B', swap(1, 2))).toEqual(['failed no-leader']);
    cluster.isLost = () => false;
    expect(await cluster.transact('B', swap(1, 3))).toEqual([true]);
  });

  it('prompt a 0.1.0 tab to reload if it joins on cluster version 4', async () => {
    const cluster = await clusterOf(4, 4);
    await cluster.open('C', '0.1.0');
    await cluster.until(() => cluster.tab('C').stopped !== null);
    expect(cluster.tab('C').stopped).toBe('This cluster uses a newer version. Reload the page.');
  });
});

describe.each<[Release, number]>([
  ['0.2.0', 5],
  ['0.3.0', 6],
  ['0.4.0', 6],
  ['0.5.0', 6],
  ['0.6.0', 6],
  ['0.7.0', 6],
  ['0.8.0', 6],
  ['0.9.0', 6],
  ['1.0.0', 6],
])('tabs of release %s and of this one', (old, oldVersion) => {
  it('write in one cluster, and nothing is lost while each is reloaded in turn', async () => {
    const cluster = await clusterOf(old, old, old);
    const written: Record<string, string> = {};
    for (const reloaded of 'ABC') {
      expect(versionInForce(versionsOf(cluster.tab('A').raft))).toBe(oldVersion);
      await cluster.open(reloaded, CLUSTER_VERSION);
      for (const name of 'ABC') {
        expect(await cluster.put(name, reloaded + name, name)).toBe('ok');
        written[reloaded + name] = name;
      }
    }
    await cluster.pass(1000);
    for (const name of 'ABC')
      expect([versionInForce(versionsOf(cluster.tab(name).raft)), contents(cluster, name)]).toEqual([
        CLUSTER_VERSION,
        written,
      ]);
  });

  it.each<[Release, Release]>([
    [old, CLUSTER_VERSION],
    [oldVersion, old],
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
    [old, CLUSTER_VERSION],
    [oldVersion, old],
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

it('a 0.4.0 voter uses a commit offer to commit the leader’s write and complete a read', async () => {
  const cluster = await clusterOf(CLUSTER_VERSION, '0.4.0', '0.4.0');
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
});
