// A guest is disconnected, and then catches up.

import assert from 'node:assert';
import { createTestNetwork } from 'tabraft/testing';

const network = createTestNetwork();
const [member] = await network.openTabs(1, { app: 'quiz' });
const invitation = await member.cluster.invite({ read: ['public/'] });
const tab = network.openTab();
const guest = await tab.openGuest({ app: 'quiz', signaling: '/signaling', invitation });
await network.ready();

await network.isolate(tab);
await network.until(() => guest.status.phase === 'waiting');
await member.cluster.put('public/question', 'Why?');
await network.heal();
assert.equal((await guest.get('public/question', { timeoutMs: 20_000 }))?.value, 'Why?');
await assert.rejects(guest.get('secret/answer'), { code: 'forbidden' });
await network.verify();
network.close();
