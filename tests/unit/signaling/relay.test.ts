import { expect, test } from 'vitest';
import { sendJoin, startSite } from '../../support/signaling-site.ts';

const ALICE = 'alice-0123456789abcdef';
const BOB = 'bob-0123456789abcdef';

test('a frame reaches the peer that it names, with the id of its sender', async () => {
  const site = await startSite();
  const alice = await sendJoin(site, ALICE);
  expect(await alice.next()).toEqual({ type: 'joined', peers: [], circuits: true });
  const bob = await sendJoin(site, BOB);
  await alice.next();
  bob.sendFrame(ALICE, 'sealed');
  expect(await alice.next()).toEqual({ type: 'frame', peer: BOB, payload: 'sealed' });
});
