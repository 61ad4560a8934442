import { expect, it } from 'vitest';
import { MeshPages, pageOf } from '../../../../support/mesh-pages.ts';

it('a page creates no connection for a candidate whose offer was lost', async () => {
  const web = await MeshPages.create();
  let signals = 0;
  web.isRelayed = (from) => from === pageOf('b') && (signals += 1) > 1;
  const a = web.open('a');
  const b = web.open('b');
  await web.pass(200);
  expect(signals).toBeGreaterThan(1);
  expect([a.connections.length, b.connections.length]).toEqual([0, 1]);
});

it('an offer that arrives after a newer one does not replace it', async () => {
  const web = await MeshPages.create();
  web.browserOf('a').iceDelayMs = 500;
  web.isRelayed = () => false;
  const a = web.open('a');
  const b = web.open('b');
  await web.pass(200);
  const late = web.sent.filter((message) => message.type === 'relay');
  expect([late.length, a.connections.length]).toEqual([2, 0]);

  web.isRelayed = () => true;
  b.connections[0]?.fail();
  while (a.connections.length === 0 && web.time.now < 5000) await web.pass(50);
  for (const { payload } of late) web.socketOf('a')?.tell({ type: 'relayed', from: pageOf('b'), payload });
  await web.pass(1000);
  expect([a.peers, a.connections.length, a.refused]).toEqual([{ b: 'direct' }, 1, []]);
});

it('a page answers the next offer after the other page’s clock was set back', async () => {
  const web = await MeshPages.create();
  let shiftMs = 0;
  const a = web.open('a');
  const b = web.open('b', {
    web: ({ clock }) => ({ clock: { ...clock, now: () => clock.now() - shiftMs } }),
  });
  await web.pass(200);
  shiftMs = 60_000;
  for (const end of [a.endTo(b), b.endTo(a)]) end.fail();
  await web.pass(1000);
  expect([a.peers, a.connections.length]).toEqual([{ b: 'direct' }, 2]);
});
