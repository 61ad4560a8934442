import { describe, expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { inShortTasks } from '../../../../src/node/storage/common/tasks.ts';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { firstConfiguration } from '../../../../src/core/raft/configuration.ts';
import { createRandom } from '../../../../src/core/common/random.ts';
import { readBackup } from '../../../../src/library/worker/backups/backup.ts';
import { loadState } from '../../../../src/node/replica/load-state.ts';
import { createReplica, type Replica } from '../../../../src/node/replica/replica.ts';
import { FakeFile, fakeFiles } from '../../../../src/sim/disk/fake-files.ts';
import { openLogStorage } from '../../../../src/node/storage/wal/storage.ts';
import * as v0_1_0 from '../../../fixtures/0.1.0/node.js';
import * as v0_2_0 from '../../../fixtures/0.2.0/node.js';
import * as v0_3_0 from '../../../fixtures/0.3.0/node.js';
import * as v0_4_0 from '../../../fixtures/0.4.0/node.js';
import * as v0_5_0 from '../../../fixtures/0.5.0/node.js';
import * as v0_6_0 from '../../../fixtures/0.6.0/node.js';
import * as v0_7_0 from '../../../fixtures/0.7.0/node.js';
import * as v0_8_0 from '../../../fixtures/0.8.0/node.js';
import * as v0_9_0 from '../../../fixtures/0.9.0/node.js';
import * as v1_0_0 from '../../../fixtures/1.0.0/node.js';
import { id, options } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const RELEASES = {
  '0.1.0': v0_1_0,
  '0.2.0': v0_2_0,
  '0.3.0': v0_3_0,
  '0.4.0': v0_4_0,
  '0.5.0': v0_5_0,
  '0.6.0': v0_6_0,
  '0.7.0': v0_7_0,
  '0.8.0': v0_8_0,
  '0.9.0': v0_9_0,
  '1.0.0': v1_0_0,
  current: { loadState, createReplica, openLogStorage },
};
const identity = { clusterId: 'cluster-of-releases', memberId: id('A') };
const LARGE = 'x'.repeat(20_000);

/** The only member of a cluster. Each release runs its own node and its own storage code on the same files. */
class Member {
  readonly #clock = new ManualClock();
  #files = fakeFiles();
  #endFile = new FakeFile();
  #isFounded = false;

  constructor(private readonly form: string) {}

  async start(version: keyof typeof RELEASES, clusterVersion: number): Promise<Replica> {
    const release = RELEASES[version];
    this.#files = fakeFiles(this.#files.map(({ bytes }) => bytes));
    this.#endFile = new FakeFile(this.#endFile.bytes);
    const hasEndFile = version === 'current' || version >= '1.0.0';
    const storage = release.openLogStorage(hasEndFile ? [...this.#files, this.#endFile] : this.#files, {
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
        level: clusterVersion,
        retainedEntries: 0,
        maxPendingRequests: 100,
        ...(this.form === 'a snapshot in chunks' && { chunkBytes: 1000, pieceBytes: 1000 }),
      }),
      storage,
      clock: this.#clock,
      random: createRandom(1),
      maxPausedMessages: 1,
      send: () => undefined,
    });
    const { raft, machine } = node;
    // Releases before 0.3.0 say `level` for `clusterVersion`, and `pieceBytes` for `chunkBytes`.
    const name = version === '0.1.0' || version === '0.2.0' ? 'level' : 'clusterVersion';
    await this.#until(
      () =>
        raft.role === 'leader' &&
        Reflect.get(machine, name) === clusterVersion &&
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

describe.each(['a log', 'a whole snapshot', 'a snapshot in chunks'])('storage with %s', (form) => {
  const create: Instruction[] = [
    { op: 'ASSERT', key: 'large', val: null },
    { op: 'SET', key: 'large', val: LARGE },
  ];

  it('from release 0.1.0 opens, drops its long stored replies, and matches JSON conditions', async () => {
    const member = new Member(form);
    const old = await member.start('0.1.0', 3);
    await member.transact(old, [{ op: 'SET', key: 'pawn', val: '{"y":2,"x":1}' }], create);
    await member.transact(old, ...Array.from({ length: 20 }, () => create));
    await old.driver.close('closed');
    // The next run has another session, so the replies of this one stay.
    const last = await member.start('0.1.0', 3);
    await member.stop(last);
    expect(last.machine.snapshot().length).toBeGreaterThan(20 * LARGE.length);

    const node = await member.start('current', 4);
    expect(Object.fromEntries(node.values.entries())).toEqual({
      pawn: '{"y":2,"x":1}',
      large: LARGE,
      last: 'write',
    });
    expect(node.machine.snapshot().length).toBeLessThan(3 * LARGE.length);
    expect(await member.transact(node, [{ op: 'ASSERT_JSON', key: 'pawn', val: '{"x":1,"y":2}' }])).toEqual([
      true,
    ]);
  });

  it('on cluster version 4 is rejected as too new by release 0.1.0, which leaves it intact', async () => {
    const member = new Member(form);
    const node = await member.start('current', 4);
    await member.transact(node, create, create);
    await member.stop(node);
    await expect(member.start('0.1.0', 3)).rejects.toThrow('newer version');
    expect((await member.start('current', 4)).values.get('large')).toBe(LARGE);
  });

  it.each([
    ['0.2.0', 4],
    ['0.2.0', 5],
    ['0.3.0', 6],
    ['0.4.0', 6],
    ['0.5.0', 6],
    ['0.6.0', 6],
    ['0.7.0', 6],
    ['0.8.0', 6],
    ['0.9.0', 6],
    ['1.0.0', 6],
  ] as const)(
    'from release %s on cluster version %i opens with its values and revisions',
    async (release, clusterVersion) => {
      const member = new Member(form);
      const old = await member.start(release, clusterVersion);
      await member.transact(old, create, [{ op: 'SET', key: 'seat/1', val: 'Ада' }]);
      if (clusterVersion >= 5)
        await member.transact(
          old,
          [{ op: 'SET', key: 'gone/1', val: '' }],
          [{ op: 'DELETE_PREFIX', key: 'gone/' }],
        );
      await member.stop(old);

      const node = await member.start('current', CLUSTER_VERSION);
      expect(Object.fromEntries(node.values.entries())).toEqual({
        large: LARGE,
        last: 'write',
        'seat/1': 'Ада',
      });
      expect(itemsOf(node)).toEqual(itemsOf(old));
      expect(await member.transact(node, create, [{ op: 'SET', key: 'new', val: '' }])).toEqual([
        false,
        true,
      ]);
    },
  );

  it.each([
    [5, '0.2.0'],
    [6, '0.3.0'],
    [6, '0.4.0'],
    [6, '0.5.0'],
    [6, '0.6.0'],
    [6, '0.7.0'],
    [6, '0.8.0'],
    [6, '0.9.0'],
    [6, '1.0.0'],
  ] as const)('on cluster version %i opens in release %s', async (clusterVersion, release) => {
    const member = new Member(form);
    const node = await member.start('current', clusterVersion);
    await member.transact(node, create);
    await member.stop(node);
    expect(itemsOf(await member.start(release, clusterVersion))).toEqual(itemsOf(node));
  });
});

it.each([
  ['0.2.0', 5],
  ['0.3.0', 6],
  ['0.4.0', 6],
  ['0.5.0', 6],
  ['0.6.0', 6],
  ['0.7.0', 6],
  ['0.8.0', 6],
  ['0.9.0', 6],
  ['1.0.0', 6],
] as const)('a backup of release %s is restored', async (release, clusterVersion) => {
  const member = new Member('a log');
  const old = await member.start(release, clusterVersion);
  const written = { large: LARGE, 'seat/1': '"Ада"\n' };
  await member.transact(
    old,
    Object.entries(written).map(([key, val]) => ({ op: 'SET', key, val })),
  );
  const file =
    release === '0.2.0'
      ? await v0_2_0.writeBackup(old.values, 'seats', inShortTasks)
      : await RELEASES[release].writeBackup(
          { revision: old.values.revision, view: old.values.view() },
          'seats',
          inShortTasks,
        );

  const values = new KeyValueMachine();
  new SessionMachine(values).restore(
    (
      await readBackup(
        { file, app: 'seats' },
        { ...APP_DEFAULTS, voting: { quorum: 'fixed', voters: 3 } },
        () => 'id',
      )
    ).data,
  );
  expect(Object.fromEntries(values.entries())).toEqual(written);
});
