import { expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import type { CommandResult } from '../../../../src/node/session/session.ts';
import { id, nameOf } from '../../../support/core-cluster.ts';
import { ReleaseCluster, type Release } from '../../../support/release-cluster.ts';
import { hasReleases } from '../../../support/release-sources.ts';

const NAMES = ['A', 'B', 'C'];

interface Write {
  readonly key: string;
  /** The run of the node that made it. */
  readonly run: unknown;
  result?: CommandResult;
}

it.runIf(hasReleases()).each([1, 2, 3, 4])(
  'tabs of 2.0.0 and of this release write in bursts under a nemesis, with seed %i',
  async (seed) => {
    const random = createRandom(seed);
    const draw = (max: number): number => nextInteger(random, 0, max);
    const releases: Record<string, Release> = { A: '2.0.0', B: CLUSTER_VERSION, C: CLUSTER_VERSION };
    const cluster = new ReleaseCluster();
    const voters = () =>
      cluster
        .tab('A')
        .raft.configurations.at(-1)
        ?.configuration.members.filter(({ kind }) => kind === 'voter');
    for (const name of NAMES) await cluster.open(name, releases[name] ?? 0, name === 'A');
    await cluster.until(() => voters()?.length === 3);

    const writes: Write[] = [];
    const leaders = new Set<Release>();
    const batchReceivers = new Set<string>();
    let lossPercent = 0;
    let isolated: string | null = null;
    cluster.isLost = (message) => {
      if (message.type === 'forwardRequest' && 'more' in message.operation)
        batchReceivers.add(nameOf(message.to));
      if (message.type === 'heartbeat') leaders.add(releases[nameOf(message.from)] ?? 0);
      return (
        draw(99) < lossPercent || (isolated !== null && [message.from, message.to].includes(id(isolated)))
      );
    };
    for (let round = 0; round < 60; round += 1) {
      for (const name of NAMES) {
        const { session } = cluster.tab(name);
        for (let left = draw(5); left > 0; left -= 1) {
          const write: Write = { key: `${name}${writes.length}`, run: session };
          writes.push(write);
          session.command(encodeTransaction([{ op: 'SET', key: write.key, val: 'ü' }]), 3000, (result) => {
            write.result = result;
          });
        }
      }
      await cluster.pass(draw(1) * 10);
      const target = NAMES[draw(2)] ?? 'A';
      const fault = draw(9);
      if (fault === 0) await cluster.open(target, releases[target] ?? 0);
      else if (fault === 1) isolated = target;
      else if (fault === 2) lossPercent = 20;
      else if (fault === 3) cluster.tab(target).driver.campaign();
      else if (fault < 7) {
        isolated = null;
        lossPercent = 0;
      }
      await cluster.pass(draw(30) * 10);
    }
    cluster.isLost = () => false;
    await cluster.until(() => writes.every(({ result }) => result !== undefined));
    for (const name of NAMES) expect(await cluster.put(name, 'end', name)).toBe('ok');
    await cluster.pass(1000);

    const { values } = cluster.tab('A');
    const lastRevisions = new Map<unknown, number>();
    for (const { key, run, result } of writes) {
      const item = values.item(key);
      if (result?.outcome === 'ok') expect(item?.modified, key).toBe(result.revision ?? result.index);
      if (result?.outcome === 'failed') expect(item, key).toBeNull();
      for (const name of ['B', 'C']) expect(cluster.tab(name).values.item(key), key).toEqual(item);
      if (item === null) continue;
      expect([item.version, item.modified > (lastRevisions.get(run) ?? 0)], key).toEqual([1, true]);
      lastRevisions.set(run, item.modified);
    }
    expect(writes.filter(({ result }) => result?.outcome === 'ok').length).toBeGreaterThan(writes.length / 2);
    expect([leaders.size, batchReceivers.has('A')]).toEqual([2, true]);
    // The histories for watches are replicated, so both releases must have the same changes.
    const changes = values.changesFrom(values.revision - 100);
    expect(changes?.length).toBeGreaterThan(10);
    expect(cluster.tab('B').values.changesFrom(values.revision - 100)).toEqual(changes);
  },
);
