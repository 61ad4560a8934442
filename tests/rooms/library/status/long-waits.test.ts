import { describe, expect, onTestFinished, test } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';
import { COUNTER } from '../../../support/counter-action.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' } as const;
const PATIENT = { timeoutMs: 60_000 };
const SLOW = 'The other tabs are slow to respond. The network may be slow.';

async function three() {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const [leader, follower, other] = await network.openTabs(3, OPTIONS);
  return { network, leader, follower, other };
}

describe('a member’s ready status', () => {
  test.each(['put', 'get', 'lock', 'presence'] as const)(
    'reports a slow %s call after two seconds, until the call completes',
    async (kind) => {
      const { network, follower } = await three();
      const { cluster } = follower;
      const calls = {
        put: () => cluster.put('key', 'value', PATIENT),
        get: () => cluster.get('key', PATIENT),
        lock: () => cluster.locks.request('free', () => undefined),
        presence: () => cluster.presence('people').set('Bob'),
      };
      const fault = await network.hold({ from: follower, messages: ['forwardRequest', 'readIndexRequest'] });
      const call = calls[kind]();
      await network.sleep(1400);
      expect(cluster.status).toMatchObject({ phase: 'ready', message: null });
      await network.sleep(600);
      expect(cluster.status).toMatchObject({ phase: 'ready', message: SLOW });
      await fault.heal();
      await call;
      await network.sleep(1);
      expect(cluster.status.message).toBeNull();
    },
  );

  test('has no message while a lock request waits for the current holder', async () => {
    const { network, follower, other } = await three();
    const messages = new Set<string | null>();
    for (const { cluster } of [follower, other])
      cluster.addEventListener('change', ({ status }) => messages.add(status.message));
    await Promise.all(
      [follower, other].map(({ cluster }) => cluster.locks.request('seat', () => network.sleep(5000))),
    );
    messages.delete(null);
    expect(messages).toEqual(new Set());
  });

  test('has no message during a steady stream of fast calls', async () => {
    const { network, follower } = await three();
    const messages = new Set<string | null>();
    for (let count = 0; count < 400; count += 1) {
      void follower.cluster.put('key', String(count));
      await network.sleep(10);
      messages.add(follower.cluster.status.message);
    }
    expect(messages).toEqual(new Set([null]));
  });

  test('names the executor if an action waits for it', async () => {
    const { network, leader, follower } = await three();
    await withActions(leader.cluster, COUNTER).run('add', 'n');
    const { run } = withActions(follower.cluster, COUNTER);
    await run('add', 'n');
    const fault = await network.hold({ messages: ['action'] });
    const call = run('add', 'n');
    await network.sleep(2000);
    expect(follower.cluster.status.message).toMatch(/^An action is waiting for the tab that executes it/);
    await fault.heal();
    expect(await call).toBe(3);
  });

  test('reports that close() is waiting for other tabs', async () => {
    const { network, leader } = await three();
    await network.delay(1000);
    await network.sleep(20_000);
    const messages: (string | null)[] = [];
    leader.cluster.addEventListener('change', ({ status }) => messages.push(status.message));
    await leader.cluster.close();
    expect(messages).toEqual([
      'This tab is waiting for the others to take over.',
      'This cluster was closed.',
    ]);
  });

  test('is reached only once the tab has the cluster time', async () => {
    const { network, leader } = await three();
    const fault = await network.hold({ messages: ['clock'] });
    const cluster = await network
      .openTab()
      .openCluster({ ...OPTIONS, invitation: leader.cluster.invitation });
    await network.until(() => cluster.status.hasQuorum);
    expect(cluster.status.phase).toBe('joining');
    await fault.heal();
    await network.until(() => cluster.status.phase === 'ready', { timeoutMs: 1000 });
    expect(Math.abs(cluster.now() - leader.cluster.now())).toBeLessThan(500);
  });
});

test('the status shows new voters only when the cluster no longer needs the old ones', async () => {
  const network = createTestNetwork({ seed: 1, latencyMs: [20, 40] });
  onTestFinished(() => network.close());
  const [host, first, second] = await network.openTabs(3, { ...OPTIONS, quorum: 'dynamic' });
  await first.close();
  await network.until(() => host.cluster.status.members.filter(({ kind }) => kind === 'voter').length === 1);
  await second.crash();
  await expect(host.cluster.put('key', 'value')).resolves.toMatchObject({
    revision: expect.any(Number) as number,
  });
});

test('a guest’s status explains a slow read', async () => {
  const { network, leader } = await three();
  const invitation = await leader.cluster.invite({ read: [''] });
  const guest = await network.openTab().openGuest({ ...OPTIONS, invitation });
  await guest.ready();
  const fault = await network.hold({ messages: ['guest'] });
  const read = guest.get('key', PATIENT);
  await network.sleep(2000);
  expect(guest.status).toMatchObject({
    phase: 'ready',
    code: 'slow',
    message: expect.stringContaining('is slow') as string,
  });
  await fault.heal();
  await read;
  await network.sleep(1);
  expect(guest.status.message).toBeNull();
});

test('a guest’s read does not wait for its member’s write', async () => {
  const { network, leader, follower, other } = await three();
  const invitation = await leader.cluster.invite({ read: [''] });
  const guest = await follower.browser.openTab().openGuest({ ...OPTIONS, invitation });
  await network.until(() => guest.status.path === 'local');
  await other.cluster.put('key', 'old');
  const fault = await network.hold({ from: follower, messages: ['forwardRequest'] });
  const write = follower.cluster.put('key', 'new', PATIENT);
  expect(await guest.get('key', { timeoutMs: 1000 })).toMatchObject({ value: 'old' });
  await fault.heal();
  await write;
});

test('a guest resynchronizes its clock soon after it and all members wake from sleep', async () => {
  const { network, leader, follower, other } = await three();
  const tab = network.openTab();
  const guest = await tab.openGuest({ ...OPTIONS, invitation: await leader.cluster.invite({}) });
  await guest.ready();
  const browsers = [leader, follower, other, tab].map(({ browser }) => browser);
  for (const browser of browsers) await browser.sleep();
  await network.sleep(120_000);
  for (const browser of browsers) await browser.wake();
  await network.sleep(4000);
  expect(Math.abs(guest.now() - leader.cluster.now())).toBeLessThan(500);
});

test('a slow multi-step call gets a status message even if each step is short', async () => {
  const { network, leader } = await three();
  await network.delay(700);
  await network.sleep(20_000);
  const invited = leader.cluster.invite({});
  await network.sleep(2000);
  expect(leader.cluster.status.message).toBe(SLOW);
  await invited;
});
