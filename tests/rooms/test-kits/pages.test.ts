import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { withActions, type ActionScope } from '../../../src/rooms/library/actions/index.ts';
import type { Cluster, Json } from '../../../src/rooms/library/index.ts';
import { createTestNetwork, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

const APP = { app: 'test', codec: 'json' } as const;
type Tx = ActionScope;

const actions = {
  async add(tx: Tx) {
    const count = (await tx.entries({ prefix: 'item/' })).length + 1;
    tx.put(`item/${count}`, count);
    return count;
  },
  plan: (tx: Tx, action: string, inMs: number) => tx.schedule('timer', { action, at: tx.now + inMs }),
  repeat: (tx: Tx) => tx.schedule('timer', { action: 'repeat', at: tx.now + 20_000 }),
};
const actionsOf = (cluster: Cluster<Json>, timeoutMs = 30_000) =>
  withActions(cluster, { version: 1, actions, timeoutMs });

async function openTwo() {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [a, b] = await network.openTabs(2, APP);
  await actionsOf(a.cluster).run('add');
  const heard: unknown[] = [];
  a.cluster.channel('chat').subscribe(({ value }) => heard.push(value));
  return { network, a, b, heard, chat: b.cluster.channel('chat'), run: actionsOf(b.cluster).run };
}

/** Resolves once virtual time stands still, or has passed the limit. */
async function whenStopped(network: TestNetwork, limitMs: number): Promise<number> {
  const start = network.now;
  for (let before = -1; before !== network.now && network.now - start < limitMs;) {
    before = network.now;
    for (let turn = 0; turn < 500; turn += 1) await setImmediate();
  }
  return network.now - start;
}

test('a partition cuts a channel, and a filter for Raft messages does not', async () => {
  const { network, a, b, heard, chat } = await openTwo();
  const send = (value: string) => (chat.send(value), network.sleep(200));
  const partition = await network.partition([a], [b]);
  await send('lost');
  await partition.heal();
  await network.drop({ messages: ['appendRequest'] });
  await send('arrives');
  expect(heard).toEqual(['arrives']);
});

test('a channel’s values are held and delayed, but never duplicated', async () => {
  const { network, b, heard, chat } = await openTwo();
  await expect(network.duplicate({ messages: ['channel'] })).rejects.toThrow('never arrives twice');
  await expect(network.drop({ messages: ['channels'] })).rejects.toThrow('action, channel, claim, clock');
  await network.duplicate();
  const hold = await network.hold({ from: b, messages: ['channel'] });
  chat.send('held');
  await network.sleep(500);
  expect(heard).toEqual([]);
  await hold.heal();
  await network.delay(1000, { messages: ['channel'] });
  chat.send('delayed');
  await network.sleep(900);
  expect(heard).toEqual(['held']);
  await network.sleep(300);
  expect(heard).toEqual(['held', 'delayed']);
  await network.verify();
});

test('a fault on action messages holds back a call, and passes verification only once it has hit one', async () => {
  const { network, b, run } = await openTwo();
  const fault = await network.drop({ messages: ['action'] });
  await b.cluster.put('plain', 1);
  await expect(network.verify()).rejects.toThrow('hit no message');
  const call = run('add');
  expect(await Promise.race([call, network.sleep(1500)])).toBeUndefined();
  await fault.heal();
  await network.duplicate({ messages: ['action'] });
  expect([await call, await run('add')]).toEqual([2, 3]);
  expect(await b.cluster.entries()).toHaveLength(4);
  await network.verify();
});

test('verification accepts timers restored from a backup', async () => {
  const { network, a, run } = await openTwo();
  await run('plan', 'add', 3000);
  const tab = network.openTab();
  tab.browser.setDate(a.cluster.now());
  const restored = await tab.createCluster({ ...APP, from: await a.cluster.export() });
  actionsOf(restored);
  await network.until(() => restored.get('item/2'));
  await network.verify();
});

test('time stops when actions are idle, and runs while a call or a timer waits', async () => {
  const { network, a, b, run } = await openTwo();
  expect(await whenStopped(network, 60_000)).toBeLessThan(60_000);
  await run('plan', 'add', 90_000);
  await new Promise((resolve) =>
    b.cluster.live({ key: 'item/2' }).subscribe(({ entries }) => entries[0] && resolve(0)),
  );
  await a.crash();
  await expect(actionsOf(a.cluster).run('add')).rejects.toThrow('has ended');
  await expect(actionsOf(b.cluster, 100_000).run('add')).rejects.toMatchObject({ code: 'no-leader' });
});

test('a repeating timer does not keep time running forever', async () => {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [{ cluster }] = await network.openTabs(1, APP);
  await actionsOf(cluster).run('repeat');
  expect(await whenStopped(network, 700_000)).toBeLessThan(700_000);
});

test('a test can put a device to sleep and set its clock', async () => {
  const { network, a, b, heard, chat } = await openTwo();
  b.browser.setDate(new Date('2040-01-01'));
  await b.browser.sleep();
  await network.sleep(5000);
  await network.verify();
  await b.browser.wake();
  await network.ready();
  await network.sleep(2000);
  expect(b.browser.date - Date.parse('2040-01-01')).toSatisfy((ms: number) => ms >= 7000 && ms < 20_000);
  expect(Math.abs(b.cluster.now() - a.cluster.now())).toBeLessThan(50);
  await a.browser.sleep();
  chat.send('late');
  await network.sleep(200);
  expect(heard).toEqual([]);
  expect(() => b.browser.setDate(NaN)).toThrow('setDate: expected');
});
