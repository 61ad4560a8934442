import { expect, onTestFinished, test } from 'vitest';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';

test('a guest, a new member and a returning member all report that they have no signaling server', async () => {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const app = 'test';
  const [host, second] = await network.openTabs(2, { app });
  const { invitation } = host.cluster;
  const guestLink = await host.cluster.invite({ read: [''] });
  await second.cluster.close();
  const rooms = [
    await network.openTab().openGuest({ app, invitation: guestLink }),
    await network.openTab().openCluster({ app, invitation }),
    await second.openCluster({ app, invitation }),
  ];
  await network.sleep(15_000);
  for (const { status } of rooms) expect(status.message).toContain('has no signaling server');
});
