import { describe, expect, it } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../src/core/kv/instruction.ts';
import { decodeResult } from '../../../src/core/kv/transaction.ts';
import { firstConfiguration } from '../../../src/core/raft/configuration.ts';
import { createRandom } from '../../../src/core/random.ts';
import { loadState } from '../../../src/node/load-state.ts';
import { createReplica, type Replica } from '../../../src/node/replica.ts';
import { fakeFiles } from '../../../src/sim/fake-files.ts';
import { openLogStorage } from '../../../src/storage/wal/storage.ts';
import * as v0_1_0 from '../../fixtures/0.1.0/node.js';
import { id, options } from '../../support/core-cluster.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const RELEASES = { 3: v0_1_0, 4: { loadState, createReplica, openLogStorage } };
const identity = { clusterId: 'cluster-of-releases', memberId: id('A') };
const LARGE = 'x'.repeat(20_000);

/** The only member of a cluster. Each release runs its own node and its own storage code on the same files. */
class Member {
  readonly #clock = new ManualClock();
  #files = fakeFiles();
  #isFounded = false;

  constructor(private readonly form: string) {}

  async start(level: 3 | 4): Promise<Replica> {
    const release = RELEASES[level];
    this.#files = fakeFiles(this.#files.map(({ bytes }) => bytes));
    const storage = release.openLogStorage(this.#files, {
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
        level,
        retainedEntries: 0,
        maxPendingRequests: 100,
        ...(this.form === 'a snapshot in chunks' && { pieceBytes: 1000 }),
      }),
      storage,
      clock: this.#clock,
      random: createRandom(1),
      maxPausedMessages: 1,
      send: () => undefined,
    });
    await this.#until(() => node.raft.role === 'leader' && node.machine.level === level);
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

describe.each(['a log', 'a whole snapshot', 'a snapshot in chunks'])('storage with %s', (form) => {
  const create: Instruction[] = [
    { op: 'ASSERT', key: 'large', val: null },
    { op: 'SET', key: 'large', val: LARGE },
  ];

  it('of release 0.1.0 opens, loses its long replies, and matches JSON conditions', async () => {
    const member = new Member(form);
    const old = await member.start(3);
    await member.transact(old, [{ op: 'SET', key: 'pawn', val: '{"y":2,"x":1}' }], create);
    await member.transact(old, ...Array.from({ length: 20 }, () => create));
    await old.driver.close('closed');
    // The next run has another session, so the replies of this one stay.
    const last = await member.start(3);
    await member.stop(last);
    expect(last.machine.snapshot().length).toBeGreaterThan(20 * LARGE.length);

    const node = await member.start(4);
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

  it('of level 4 is a newer version to release 0.1.0, which leaves it intact', async () => {
    const member = new Member(form);
    const node = await member.start(4);
    await member.transact(node, create, create);
    await member.stop(node);
    await expect(member.start(3)).rejects.toThrow('newer version');
    expect((await member.start(4)).values.get('large')).toBe(LARGE);
  });
});
