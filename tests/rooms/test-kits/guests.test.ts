import { assert, expect, onTestFinished, test, vi } from 'vitest';
import { withActions, type ActionScope } from '../../../src/rooms/library/actions/index.ts';
import { openGuest } from '../../../src/rooms/library/guest.ts';
import { GuestSession } from '../../../src/rooms/library/guests/server/session/guest-session.ts';
import { createTestNetwork, explore, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };
const RULES = {
  version: 1,
  timeoutMs: 120_000,
  actions: {
    async add(tx: ActionScope<string>) {
      tx.put('open/count', String(Number((await tx.get('open/count'))?.value ?? 0) + 1));
    },
  },
};

async function invite(network: TestNetwork, count: 1 | 3) {
  const hosts = await network.openTabs(count, OPTIONS);
  const { cluster } = hosts[0];
  return { hosts, cluster, invitation: await cluster.invite({ read: ['open/'], actions: ['add'] }) };
}

async function withGuest(count: 1 | 3) {
  const network = createTestNetwork();
  onTestFinished(() => {
    network.close();
    vi.restoreAllMocks();
  });
  const room = await invite(network, count);
  const tab = network.openTab({ name: 'guest' });
  const guest = await tab.openGuest({ ...OPTIONS, invitation: room.invitation });
  await network.ready();
  return { ...room, network, tab, guest };
}

test('ready waits for a guest, whose reads are in the history', async () => {
  const { network, cluster, guest } = await withGuest(1);
  expect(guest.status.phase).toBe('ready');
  await cluster.put('open/a', '1');
  expect((await guest.get('open/a'))?.value).toBe('1');
  await network.verify();
  const [history] = (
    network as unknown as { session: { histories(): { events: object[] }[] } }
  ).session.histories();
  expect(history?.events).toContainEqual(
    expect.objectContaining({ process: 'guest', type: 'ok', value: '1' }),
  );
});

test('a stale read by a guest is not linearizable', async () => {
  // oxlint-disable-next-line typescript/unbound-method
  const { handle } = GuestSession.prototype;
  vi.spyOn(GuestSession.prototype, 'handle').mockImplementation(function (
    this: GuestSession<unknown>,
    request,
  ) {
    handle.call(this, request.type === 'read' ? { ...request, isLocal: true } : request);
  });
  const network = createTestNetwork();
  onTestFinished(() => (network.close(), void vi.restoreAllMocks()));
  const { hosts, cluster, invitation } = await invite(network, 3);
  const last = hosts.at(-1);
  assert(last);
  await network.sleep(1000);
  const tab = last.browser.openTab({ name: 'guest' });
  const guest = await tab.openGuest({ ...OPTIONS, invitation });
  await network.until(() => guest.status.path === 'local');
  await network.partition([last, tab]);
  await cluster.put('open/a', 'new');
  expect(await guest.get('open/a')).toBeNull();
  await network.heal();
  await network.sleep(3000);
  await expect(network.verify()).rejects.toThrow(/is not linearizable.\n.*no valid order exists.*\n +guest/);
});

test('an isolated guest waits, and its view resumes once the network heals', async () => {
  const { network, cluster, tab, guest } = await withGuest(1);
  const view = guest.live({ prefix: 'open/' });
  await network.isolate(tab);
  await cluster.put('open/a', '1');
  await network.until(() => guest.status.phase === 'waiting');
  expect(view.getSnapshot().entries).toEqual([]);
  await network.heal();
  await network.until(() => view.getSnapshot().entries.length === 1);
  await network.verify();
});

test('a guest moves to the member that it can reach', async () => {
  const { network, hosts, tab, guest } = await withGuest(3);
  for (const kept of hosts) {
    const fault = await network.partition(
      [tab],
      hosts.filter((host) => host !== kept),
    );
    expect(await guest.get('open/a', { timeoutMs: 30_000 })).toBeNull();
    await fault.heal();
  }
});

test('a delay on guest messages applies in both directions, and guest reads survive a lossy link', async () => {
  const { network, tab, guest } = await withGuest(1);
  const start = network.now;
  const delay = await network.delay(400, { messages: ['guest'] });
  await guest.get('open/a');
  expect(network.now - start).toBeGreaterThanOrEqual(800);
  expect(network.now - start).toBeLessThan(1000);
  await delay.heal();
  await network.drop({ to: tab, probability: 0.5 });
  const phases = new Set<string>();
  guest.addEventListener('change', ({ status }) => phases.add(status.phase));
  await Promise.all(Array.from({ length: 10 }, () => guest.get('open/a')));
  expect([...phases].filter((phase) => phase !== 'ready')).toEqual([]);
  await network.verify();
});

test('healing a delay delivers a guest’s delayed messages at once', async () => {
  const { network, guest } = await withGuest(1);
  await network.delay(30_000, { messages: ['guest'] });
  const reading = guest.get('open/a');
  await network.sleep(300);
  await network.heal();
  const healedAt = network.now;
  await reading;
  expect(network.now - healedAt).toBeLessThan(200);
});

test('the kit rejects faults that cannot apply to a guest, and does not wait for a revoked guest', async () => {
  const { network, cluster, invitation, tab, guest } = await withGuest(1);
  await expect(network.crashWorker(tab)).rejects.toThrow('crashWorker: guest is a guest, and has no worker.');
  await expect(network.reorder({ messages: ['guest'] })).rejects.toThrow('arrive once, and in order');
  await cluster.revoke(invitation);
  await network.until(() => guest.status.phase === 'revoked');
  await network.ready();
  await expect(network.ready([tab])).rejects.toThrow('guest: This invitation is no longer valid.');
  await tab.crash();
  await expect(withActions(guest, RULES).run('add')).rejects.toThrow('The page of guest has ended.');
});

test('explore also ends guest pages whose app calls openGuest', async () => {
  const ids: string[] = [];
  const { faults } = await explore(
    async (network) => {
      const tab = network.openTab();
      const [host] = await network.openTabs(1, OPTIONS);
      withActions(host.cluster, RULES);
      const invitation = await host.cluster.invite({ read: ['open/'], actions: ['add'] });
      await tab.run(async () => {
        const guest = await openGuest({ ...OPTIONS, invitation });
        const { run } = withActions(guest, RULES);
        ids.push(guest.self.id);
        while (Number((await guest.get('open/count', { timeoutMs: 60_000 }))?.value ?? 0) < 10) {
          await run('add');
          await network.sleep(500);
        }
      });
    },
    { seeds: 3, faults: ['crash-tab', 'close-tab', 'isolate', 'swizzle', 'majorities-ring', 'restart'] },
  );
  expect(faults).toBeGreaterThan(3);
  expect(ids.length).toBeGreaterThan(3);
  expect(new Set(ids).size).toBe(3);
});
