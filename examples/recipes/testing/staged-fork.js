// Both sides of a fork write, and one gives up its write.

import assert from 'node:assert';
import { createTestNetwork } from 'tabraft/testing';

const network = createTestNetwork();
const [ada, bob] = await network.openTabs(2, { app: 'seats' });
await network.stageFork(bob); // in Playwright: await tabraft.stageFork(page)
assert(ada.cluster.status.isForked && bob.cluster.status.isForked);

await bob.cluster.put('seat/1', 'Bob');
await ada.cluster.put('seat/1', 'Ada'); // now each side has a write to lose
await assert.rejects(ada.cluster.joinOtherSide(), { code: 'newer-copy' });
await network.until(() => ada.cluster.status.advice === 'drop-writes');
await ada.cluster.joinOtherSide({ dropWrites: true });
assert.equal((await ada.cluster.rollbacks()).length, 1); // a backup with Ada's write
await network.until(() => !ada.cluster.status.isForked && !bob.cluster.status.isForked);
await network.verify();
network.close();
