import { expect, it, onTestFinished } from 'vitest';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';

it('an update preserves an ephemeral key’s owner, unless the key was deleted first', async () => {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const room = await network.openTab().openCluster({ app: 'test', signaling: '/signaling' });
  const join = () =>
    network.openTab().openCluster({ app: 'test', signaling: '/signaling', invitation: room.invitation });
  // These two keep the majority once the other two have closed.
  await (await join()).ready();
  await (await join()).ready();
  const owner = await join();
  const other = await join();
  const keys = async () => (await room.entries()).map(({ key }) => key);
  const all = ['other', 'overtaken', 'own', 'put', 'recreated'];
  for (const key of all) await owner.put(key, 'a', { ephemeral: true });
  await owner.update('own', () => 'b');
  await other.update('other', () => 'b');
  await owner.put('put', 'b');
  await Promise.all([owner.update('recreated', () => null), owner.update('recreated', () => 'b')]);
  expect(await room.get('own')).not.toHaveProperty('owner');
  await other.close();
  await network.sleep(15_000);
  expect(await keys()).toEqual(all);

  const { value } = await room.update('overtaken', async (old) => {
    await owner.close();
    await network.sleep(1000);
    return old ?? 'missing';
  });
  expect([value, await keys()]).toEqual(['missing', ['overtaken', 'put', 'recreated']]);
  await network.verify();
});
