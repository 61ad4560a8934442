import { describe, expect, it } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { firstConfiguration } from '../../../../src/core/raft/configuration.ts';
import { createRandom } from '../../../../src/core/common/random.ts';
import { loadState } from '../../../../src/node/replica/load-state.ts';
import { createReplica, type Replica } from '../../../../src/node/replica/replica.ts';
import { FakeFile, fakeFiles } from '../../../../src/sim/disk/fake-files.ts';
import { openLogStorage } from '../../../../src/node/storage/wal/storage.ts';
import { loadEarlierNode } from '../../../support/release-node.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { id, options } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const CURRENT = { loadState, createReplica, openLogStorage };
const identity = { clusterId: 'cluster-of-releases', memberId: id('A') };
const LARGE = 'x'.repeat(20_000);

/** The only member of a cluster. Each release runs its own node and its own storage code on the same files. */
class Member {
  readonly #clock = new ManualClock();
  #files = fakeFiles();
  #endFile = new FakeFile();
  #isFounded = false;

  constructor(private readonly form: string) {}

  async start(version: '2.0.0' | 'current'): Promise<Replica> {
    const release = version === 'current' ? CURRENT : await loadEarlierNode();
    this.#files = fakeFiles(this.#files.map(({ bytes }) => bytes));
    this.#endFile = new FakeFile(this.#endFile.bytes);
    const storage = release.openLogStorage([...this.#files, this.#endFile], {
      identity,
      mustExist: this.#isFounded,
      maxDeadBytes: 1e9,
    });
    if (!this.#isFounded) {
      const configuration = firstConfiguration(id('A'), ['A']);
      await storage.write({
        snapshot: null,
        compactTo: null,
        truncateFrom: null,
        hardState: { term: 1, votedFor: null, commitIndex: 0 },
        entries: [{ index: 1, term: 1, payload: { kind: 'configuration', configuration } }],
      });
      this.#isFounded = true;
    }
    const node = release.createReplica({
      ...(await release.loadState(storage)),
      options: options('A', {
        level: CLUSTER_VERSION,
        retainedEntries: 0,
        maxPendingRequests: 100,
        ...(this.form === 'a snapshot in chunks' && { chunkBytes: 1000 }),
      }),
      storage,
      clock: this.#clock,
      random: createRandom(1),
      maxPausedMessages: 1,
      send: () => undefined,
    });
    const { raft, machine } = node;
    await this.#until(
      () =>
        raft.role === 'leader' &&
        machine.clusterVersion === CLUSTER_VERSION &&
        raft.appliedIndex === raft.log.lastIndex,
    );
    return node;
  }

  async transact({ session }: Replica, ...transactions: Instruction[][]): Promise<boolean[]> {
    const applied: boolean[] = [];
    for (const command of transactions.map(encodeTransaction))
      session.command(command, 5000, (result) =>
        applied.push(result.outcome === 'ok' && decodeResult(result.value).applied),
      );
    await this.#until(() => applied.length === transactions.length);
    return applied;
  }

  async stop(node: Replica): Promise<void> {
    const { driver, raft } = node;
    if (this.form !== 'a log') {
      const { appliedIndex } = raft;
      driver.compact();
      await this.#until(() => (raft.snapshot?.metadata.index ?? 0) >= appliedIndex);
      expect(raft.snapshot?.data === null).toBe(this.form === 'a snapshot in chunks');
    }
    // Once this write is durable, the snapshot is, too.
    await this.transact(node, [{ op: 'SET', key: 'last', val: 'write' }]);
    await driver.close('closed');
  }

  async #until(holds: () => boolean): Promise<void> {
    for (let left = 10_000; left > 0 && !holds(); left -= 1) {
      this.#clock.advance(10);
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(holds()).toBe(true);
  }
}

/** Each key with its value and revisions. */
const itemsOf = ({ values }: Replica): unknown[] =>
  Array.from(values.view().items(), ([key, read]) => [key, { ...read() }]);

const FORMS = ['a log', 'a whole snapshot', 'a snapshot in chunks'];

describe.runIf(hasReleases()).each(FORMS)('storage with %s', (form) => {
  const create: Instruction[] = [
    { op: 'ASSERT', key: 'large', val: null },
    { op: 'SET', key: 'large', val: LARGE },
  ];

  it.each([
    ['2.0.0', 'current'],
    ['current', '2.0.0'],
  ] as const)('from release %s opens in release %s with its values and revisions', async (writer, reader) => {
    const member = new Member(form);
    const first = await member.start(writer);
    await member.transact(first, create, [{ op: 'SET', key: 'seat/1', val: 'Ада' }]);
    await member.stop(first);

    const node = await member.start(reader);
    expect(Object.fromEntries(node.values.entries())).toEqual({
      large: LARGE,
      last: 'write',
      'seat/1': 'Ада',
    });
    expect(itemsOf(node)).toEqual(itemsOf(first));
    expect(await member.transact(node, create, [{ op: 'SET', key: 'new', val: '' }])).toEqual([false, true]);
  });
});
