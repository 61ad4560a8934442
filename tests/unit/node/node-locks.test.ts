import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../src/core/kv/instruction.ts';
import type { LockWish } from '../../../src/core/kv/locks.ts';
import type { LockMessage } from '../../../src/runtime/held-locks.ts';
import { LEVEL } from '../../../src/core/level.ts';
import { LEASE_TTL_MS } from '../../../src/runtime/lease.ts';
import type { WriteResult } from '../../../src/runtime/results.ts';
import { NodeCluster } from '../../support/node-cluster.ts';
import { useVirtualTime } from '../../support/virtual-time.ts';

useVirtualTime();

let cluster: NodeCluster;
beforeEach(async () => {
  cluster = await NodeCluster.start();
  await cluster.until(() => ['A', 'B', 'C'].every((name) => cluster.snapshotOf(name).level === LEVEL));
});
afterEach(() => cluster.close());

const passed = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** A page's request for a lock. */
class Asked {
  readonly heard: LockMessage[] = [];
  readonly #port: MessagePort;

  constructor(name: string, wish: Partial<Omit<LockWish, 'owner'>> = {}) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    port1.onmessage = ({ data }: MessageEvent<LockMessage>) => this.heard.push(data);
    const whole = { mode: 'exclusive', ifAvailable: false, steal: false, ...wish } as const;
    cluster.nodeOf(name).lock('job', whole, 4000, port2);
  }

  async token(): Promise<number> {
    await cluster.until(() => this.heard.length > 0);
    const [first] = this.heard;
    if (first?.type !== 'granted') throw new Error(`expected the lock, heard ${JSON.stringify(first)}`);
    return first.token;
  }

  release(): void {
    this.#port.postMessage('release');
  }
}

const transact = (name: string, ...instructions: Instruction[]): Promise<WriteResult> =>
  new Promise((done) =>
    cluster
      .nodeOf(name)
      .operations.transact(
        done,
        { method: 'transact', command: encodeTransaction(instructions), session: null },
        4000,
      ),
  );

const cutOff = (name: string): Promise<void> =>
  cluster.setRules([
    { id: 'out', kind: 'drop', from: name },
    { id: 'in', kind: 'drop', to: name },
  ]);

/** The tab cannot say goodbye, as when its device loses power. */
async function kill(name: string): Promise<void> {
  await cutOff(name);
  await cluster.act('crash', name);
}

const leader = (): string => cluster.view.status.leader ?? '';
const followers = (): string[] => ['A', 'B', 'C'].filter((name) => name !== leader());

describe('a lock of tabs', () => {
  it('goes from one to the next when it is given back, in the order in which they asked', async () => {
    const first = new Asked('A');
    const token = await first.token();
    const second = new Asked('B');
    await passed(500);
    const third = new Asked('C');
    await passed(500);
    expect([second.heard, third.heard]).toEqual([[], []]);
    expect(
      await new Promise((done) => {
        const none = new Asked('C', { ifAvailable: true });
        void cluster.until(() => none.heard.length > 0).then(() => done(none.heard));
      }),
    ).toEqual([{ type: 'unavailable' }]);
    first.release();
    const next = await second.token();
    expect(next).toBeGreaterThan(token);
    expect(third.heard).toEqual([]);
    second.release();
    expect(await third.token()).toBeGreaterThan(next);
  });

  it('is free soon after its holder is gone, and the old token no longer counts', async () => {
    const [gone = '', other = ''] = followers();
    const token = await new Asked(gone).token();
    const waiting = new Asked(other);
    await transact(gone, { op: 'ASSERT_LOCK', key: 'job', token }, { op: 'SET', key: 'a', val: '1' });
    const begunAt = performance.now();
    await kill(gone);
    const next = await waiting.token();
    expect(next).toBeGreaterThan(token);
    expect(performance.now() - begunAt).toBeLessThan(LEASE_TTL_MS + 2000);
    expect(await transact(other, { op: 'ASSERT_LOCK', key: 'job', token })).toMatchObject({
      outcome: 'failed',
    });
    expect(await transact(other, { op: 'ASSERT_LOCK', key: 'job', token: next })).toMatchObject({
      outcome: 'ok',
    });
  });

  it('is lost by a tab that is cut off, before anybody else has it', async () => {
    const [away = '', other = ''] = followers();
    const held = new Asked(away);
    await held.token();
    const waiting = new Asked(other);
    await passed(1000);
    await cutOff(away);
    await cluster.until(() => held.heard.length > 1);
    expect(held.heard.at(-1)).toMatchObject({ type: 'lost' });
    expect(waiting.heard).toEqual([]);
    await waiting.token();
    await cluster.clearRules(['out', 'in']);
    await passed(3000);
    expect(waiting.heard).toHaveLength(1);
  });

  it('is free soon after its holder is gone, however often the leader changes', async () => {
    const [gone = '', other = ''] = followers();
    const first = leader();
    await new Asked(gone).token();
    const waiting = new Asked(other);
    await passed(1000);
    await kill(gone);
    const begunAt = performance.now();
    for (const next of [other, first, other]) {
      await passed(3000);
      await cluster.transferLeadership(next);
    }
    await waiting.token();
    expect(performance.now() - begunAt).toBeLessThan(LEASE_TTL_MS + 6000);
  });

  it('is still waited for by a tab that was cut off meanwhile', async () => {
    const [away = '', other = ''] = followers();
    const held = new Asked(other);
    await held.token();
    const waiting = new Asked(away);
    await passed(1000);
    await cutOff(away);
    await passed(2 * LEASE_TTL_MS);
    await cluster.clearRules(['out', 'in']);
    await passed(LEASE_TTL_MS);
    expect(waiting.heard).toEqual([]);
    held.release();
    await waiting.token();
  });

  it('stays with its holder when another node leads, however long it is held', async () => {
    const [holder = '', next = ''] = followers();
    const held = new Asked(holder);
    await held.token();
    await cluster.transferLeadership(next);
    await passed(3 * LEASE_TTL_MS);
    expect(held.heard).toHaveLength(1);
  });

  it('is told to be lost when somebody steals it', async () => {
    const held = new Asked('A');
    const token = await held.token();
    expect(await new Asked('B', { steal: true }).token()).toBeGreaterThan(token);
    await cluster.until(() => held.heard.length > 1);
    expect(held.heard.at(-1)).toMatchObject({
      type: 'lost',
      failure: { reason: 'Somebody else has taken the lock.' },
    });
  });
});

it('a key that goes with its tab is there for as long as the tab is, and soon gone after it', async () => {
  const [gone = '', other = ''] = followers();
  const lease = await cluster.nodeOf(gone).lease(4000);
  if (lease.outcome !== 'ok') throw new Error(lease.reason);
  await transact(gone, { op: 'OWN', key: 'online', val: 'yes', owner: lease.session });
  const isThere = async (): Promise<boolean> =>
    (
      (await cluster.call(other, 'raft.get', ['online', { consistency: 'local', timeoutMs: 100 }])) as {
        value: string | null;
      }
    ).value !== null;
  await passed(4 * LEASE_TTL_MS);
  expect(await isThere()).toBe(true);
  await kill(gone);
  await passed(LEASE_TTL_MS / 2);
  expect(await isThere()).toBe(true);
  await passed(LEASE_TTL_MS / 2 + 1500);
  expect(await isThere()).toBe(false);
});
