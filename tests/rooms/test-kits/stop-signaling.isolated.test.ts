import { expect, onTestFinished, test } from 'vitest';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';

const APP = { app: 'test', signaling: '/signaling' };

function openNetwork() {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  return network;
}

test('without the server, connected tabs keep writing, and a reloaded tab finds them only once it is back', async () => {
  const network = openNetwork();
  const [a, b, c] = await network.openTabs(3, APP);
  const fault = await network.stopSignaling();
  await network.until(() => [a, b, c].every(({ cluster }) => cluster.status.signaling === 'lost'));
  await c.reload();
  await b.cluster.put('key', 'in the outage');
  await expect(c.cluster.get('key')).rejects.toMatchObject({ code: 'no-leader' });
  await fault.heal();
  await network.ready();
  expect(await c.cluster.get('key')).toMatchObject({ value: 'in the outage' });
  await network.verify();
});

test('the server stays down for a guest until every outage is healed', async () => {
  const network = openNetwork();
  const [{ cluster }] = await network.openTabs(1, APP);
  const invitation = await cluster.invite({ read: [''] });
  const first = await network.stopSignaling();
  await network.stopSignaling();
  await first.heal();
  const guest = await network.openTab().openGuest({ ...APP, invitation });
  await network.sleep(10_000);
  expect(guest.status.phase).not.toBe('ready');
  await network.heal();
  await network.until(() => guest.status.phase === 'ready');
});

test('verify accepts an outage that affects only a later tab, and rejects one that affects none', async () => {
  const network = openNetwork();
  await network.stopSignaling();
  const local = await network.openTab().openCluster({ app: 'local' });
  await local.put('key', 'value');
  await expect(network.verify()).rejects.toThrow('The fault stopSignaling() hit no message');
  await (await network.openTab().openCluster(APP)).put('key', 'value');
  await network.verify();
});

test('verify accepts an outage that is healed before any tab has retried', async () => {
  const network = openNetwork();
  const [{ cluster }] = await network.openTabs(1, APP);
  await (await network.stopSignaling()).heal();
  await cluster.put('key', 'value');
  await network.verify();
});
