// The only voter's storage is reverted, so it sells a seat twice. `verify` may reject this history.

import assert from 'node:assert';
import { createTestNetwork } from 'tabraft/testing';

const network = createTestNetwork();
const [ada, bob] = await network.openTabs(2, { app: 'seats' });
const options = { app: 'seats', signaling: '/signaling', invitation: ada.cluster.invitation };
const backup = ada.browser.backUp();
await bob.cluster.put('seat/1', 'Bob');
await bob.close();
await ada.close();

ada.browser.restore(backup); // or network.openBrowser().restore(backup)
const reverted = await ada.browser.openTab().openCluster(options);
await reverted.put('seat/1', 'Ada');
const returned = await bob.browser.openTab().openCluster(options);
await network.until(() => reverted.status.isForked && returned.status.isForked);
assert.equal((await returned.get('seat/1', { consistency: 'local' }))?.value, 'Bob');
network.close();
