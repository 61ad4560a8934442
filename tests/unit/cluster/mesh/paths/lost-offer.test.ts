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
