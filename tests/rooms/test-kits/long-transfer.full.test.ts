import { expect, it, onTestFinished } from 'vitest';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { transactionOf } from '../../support/large-transaction.ts';

it('virtual time keeps running during a transfer of more than ten minutes', async () => {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const [, follower] = await network.openTabs(2, { app: 'test' });
  follower.browser.setUplink({ mbps: 0.1 });
  const calledAt = network.now;
  await follower.cluster.transact(transactionOf(120));
  expect(network.now - calledAt).toBeGreaterThan(660_000);
});
