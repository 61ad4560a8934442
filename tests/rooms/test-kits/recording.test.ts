import { expect, onTestFinished, test, vi } from 'vitest';
import { MESSAGE_TYPES } from '../../../src/core/message.ts';
import type { TestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { SimulatedNetwork } from '../../../src/rooms/test-kits/simulated/network.ts';

// The verdict can be only as good as the record of the calls.

async function three() {
  const network = new SimulatedNetwork({});
  onTestFinished(() => network.close());
  const [a, b, c] = await (network as TestNetwork).openTabs(3, { app: 'test' });
  const calls = () => [...network.session.log.byCluster().values()].flat();
  return { network, a, b, c, calls };
}

const IGNORE = (): void => undefined;

test('the recording contains each write and linearizable read, with its tab and response', async () => {
  const { a, b, calls } = await three();
  const first = await a.cluster.put('k', 'v');
  const second = await b.cluster.transact({ if: [{ key: 'k', value: 'other' }], then: [{ delete: 'k' }] });
  await b.cluster.get('k', { consistency: 'local' });
  await b.cluster.get('k');
  expect(calls().map(({ tab, call, ending }) => [tab, call.f, ending?.answer])).toMatchObject([
    ['tab 1', 'write', { outcome: 'written', applied: true, revision: first.revision }],
    ['tab 2', 'write', { outcome: 'written', applied: false, revision: second.revision }],
    ['tab 2', 'read', { outcome: 'read', items: [{ key: 'k', value: 'v' }] }],
  ]);
  for (const { calledAt, ending } of calls()) expect(ending?.at.atMs).toBeGreaterThan(calledAt.atMs);
});

test('the recording distinguishes unknown from failed writes, and marks a rejected read as failed', async () => {
  const { network, a, calls } = await three();
  await network.isolate(a);
  await a.cluster.put('k', 'appended').catch(IGNORE);
  await a.cluster.put('k', 'never sent').catch(IGNORE);
  await a.cluster.get('k').catch(IGNORE);
  expect(calls().map(({ ending }) => ending?.answer.outcome)).toEqual(['unknown', 'failed', 'failed']);
});

test('the recording has each lock’s mode and token, and a release only if the lock was still held', async () => {
  const { network, a, b, calls } = await three();
  const shared = await a.cluster.locks.request('job', { mode: 'shared' }, ({ token }) => token);
  let robbed = 0;
  const holding = a.cluster.locks
    .request('job', async ({ token }) => {
      robbed = token;
      await network.sleep(3000);
    })
    .catch(IGNORE);
  await network.until(() => robbed);
  await b.cluster.locks.request('job', { ifAvailable: true }, IGNORE);
  const thief = await b.cluster.locks.request('job', { steal: true }, ({ token }) => token);
  await holding;
  await network.sleep(3000);
  const asked = (mode: string, steal = false) => ({ f: 'acquire', name: 'job', mode, steal });
  expect(calls().map(({ call, ending, releasedAt }) => [call, ending?.answer, releasedAt !== null])).toEqual([
    [asked('shared'), { outcome: 'granted', token: shared }, true],
    [asked('exclusive'), { outcome: 'granted', token: robbed }, false],
    [asked('exclusive'), { outcome: 'failed' }, false],
    [asked('exclusive', true), { outcome: 'granted', token: thief }, true],
  ]);
});

test('the recording marks a lock steal that its page had to resend', async () => {
  const { network, c, calls } = await three();
  await network.isolate(c);
  const stealing = c.cluster.locks.request('job', { steal: true }, IGNORE);
  await network.crashWorker(c);
  await network.heal();
  await stealing;
  expect(calls()[0]?.ending?.answer).toMatchObject({ outcome: 'granted', mayStealAgain: true });
});

test('at the end, each tab with a quorum reads the hundred keys that were written last', async () => {
  const { network, a, c, calls } = await three();
  const keys = Array.from({ length: 101 }, (_, at) => `k${at}`);
  await Promise.all(keys.map((key) => a.cluster.put(key, 'v')));
  await network.isolate(c);
  await network.until(() => !c.cluster.status.hasQuorum);
  await network.verify();
  const reads = calls().flatMap(({ tab, call }) => (call.f === 'read' ? [[tab, call.of]] : []));
  expect(reads).toEqual(['tab 1', 'tab 2'].flatMap((tab) => keys.slice(1).map((key) => [tab, [key]])));
});

test('a node reports only the first message that a fault hits', async () => {
  const { network, a, c } = await three();
  const onHit = vi.spyOn(network.session.book, 'onHit');
  await network.drop({ from: a, to: c, messages: MESSAGE_TYPES });
  await network.sleep(2000);
  expect(onHit).toHaveBeenCalledOnce();
});

test('virtual time stops once the network is closed', async () => {
  const { network } = await three();
  const onWake = vi.fn();
  void network.sleep(100).then(onWake);
  network.close();
  // Another network needs many more tasks than that sleep.
  await three();
  expect(onWake).not.toHaveBeenCalled();
});

test('an update in a test tab is not starved by other writes from the same tab', async () => {
  const { network, b } = await three();
  const puts = Array.from({ length: 100 }, (_, at) =>
    network.sleep(at * 5).then(() => b.cluster.put('k', 'v')),
  );
  await network.sleep(50);
  await b.cluster.update('k', () => 'updated', { timeoutMs: 400 });
  await Promise.all(puts);
});
