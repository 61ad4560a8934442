import { EventEmitter } from 'node:events';
import type { Page } from 'playwright';
import { expect, test } from 'vitest';
import { ChromiumPage } from '../../../../src/tools/keep/room-page.ts';
import { LINK } from '../../../support/kept-room.ts';

test.each([
  ['script', 404, 'The script /main has status 404.'],
  ['script', 302, null],
  ['image', 404, null],
])('a response of type %s with status %i leaves the error %j', async (kind, status, error) => {
  const done = () => Promise.resolve(null);
  const tab = Object.assign(new EventEmitter(), {
    addInitScript: done,
    goto: done,
    context: () => ({ newCDPSession: () => Promise.resolve({ send: done }) }),
  });
  const page = new ChromiumPage(tab as unknown as Page, 60_000, () => undefined);
  await page.load(LINK, 'keep');
  tab.emit('response', {
    url: () => 'https://app.test/main?token=secret',
    request: () => ({ resourceType: () => kind }),
    status: () => status,
    ok: () => false,
  });
  expect(page.lastError).toBe(error);
});
