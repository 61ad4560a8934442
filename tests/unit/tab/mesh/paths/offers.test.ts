import { expect, it } from 'vitest';
import { seal } from '../../../../../src/tab/net/secret.ts';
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

/** Sends an offer without `startedAt`, as a page that is too old does. */
async function offer(web: MeshPages, from: string, to: string, attempt: string): Promise<void> {
  const signal = { type: 'signal', attempt: pageOf(attempt), data: { type: 'offer', sdp: '' } };
  const payload = await seal(web.keys, { from: pageOf(from), to: pageOf(to) }, signal);
  web.socketOf(to)?.tell({ type: 'relayed', from: pageOf(from), payload });
  await web.pass(50);
}

it('each offer from an earlier release replaces the previous offer', async () => {
  const web = await MeshPages.create();
  const a = web.open('a');
  await web.pass(50);
  await offer(web, 'b', 'a', 'first');
  await offer(web, 'b', 'a', 'second');
  expect(a.connections.map(({ isClosed }) => isClosed)).toEqual([true, false]);
});

it('a page responds to an offer with one answer and its candidate', async () => {
  const web = await MeshPages.create();
  web.open('a');
  web.open('b');
  await web.pass(200);
  expect(web.sent.filter((message) => message.type === 'relay' && message.to === pageOf('b'))).toHaveLength(
    2,
  );
});

it('a page ignores offers if it is the dialling side, or is not allowed to use WebRTC', async () => {
  const web = await MeshPages.create();
  const b = web.open('b');
  await web.pass(50);
  await offer(web, 'a', 'b', 'first');
  b.mesh.blockDirect(() => true);
  await offer(web, 'c', 'b', 'second');
  expect([b.connections, b.refused]).toEqual([[], []]);
});

it('a repeated offer creates no second connection', async () => {
  const web = await MeshPages.create();
  const a = web.open('a');
  await web.pass(50);
  await offer(web, 'b', 'a', 'first');
  await offer(web, 'b', 'a', 'first');
  expect(a.connections).toHaveLength(1);
});
