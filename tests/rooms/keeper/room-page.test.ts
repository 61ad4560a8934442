import { EventEmitter } from 'node:events';
import type { Page } from 'playwright';
import { expect, test, vi } from 'vitest';
import { ChromiumPage } from '../../../src/rooms/keeper/room-page.ts';
import { LINK } from '../../support/kept-room.ts';

async function loadPage() {
  const done = () => Promise.resolve(null);
  const answer = { frameTree: { frame: { id: 'main' } }, body: 'code', base64Encoded: false };
  const session = Object.assign(new EventEmitter(), { send: vi.fn().mockResolvedValue(answer) });
  const tab = Object.assign(new EventEmitter(), {
    addInitScript: done,
    goto: done,
    context: () => ({ newCDPSession: () => Promise.resolve(session) }),
  });
  const page = new ChromiumPage(tab as unknown as Page, 60_000, () => undefined);
  const errors: string[] = [];
  page.onError = (message) => errors.push(message);
  await page.load(LINK, 'keep');
  return { page, tab, session, errors };
}

const typed = (value: string) => ({
  resourceType: 'Other',
  responseHeaders: [{ name: 'Content-Type', value }],
});

test.each<[object, string[], string | null]>([
  [{}, ['script'], null],
  [{ resourceType: 'Document' }, ['document'], null],
  [{ resourceType: 'Document', frameId: 'inner' }, [], null],
  [typed('text/javascript'), ['script'], null],
  [typed('image/png'), [], null],
  [{ request: { url: 'https://app.test.example/main' } }, [], null],
  [{ responseStatusCode: 404 }, [], 'The script /main returned status 404.'],
  [{ responseStatusCode: 302 }, [], null],
  [{ responseStatusCode: 404, resourceType: 'Other' }, [], null],
])('a response with %j is recorded as %j, with the error %j', async (changes, kinds, error) => {
  const { page, session } = await loadPage();
  session.emit('Fetch.requestPaused', {
    requestId: '1',
    request: { url: 'https://app.test/main?token=secret' },
    frameId: 'main',
    resourceType: 'Script',
    responseStatusCode: 200,
    ...changes,
  });
  await vi.waitFor(() =>
    expect(session.send).toHaveBeenCalledWith('Fetch.continueRequest', { requestId: '1' }),
  );
  expect([page.code.map(({ kind }) => kind), page.lastError]).toEqual([kinds, error]);
});

test.each([
  ['error', 'It has failed. Error: Two\nlines\n    at run (main.js)', ['It has failed. Error: Two\nlines']],
  ['warning', 'tabraft: The storage is blocked.', ['tabraft: The storage is blocked.']],
  ['warning', 'Deprecated.', []],
  ['error', 'Failed to load resource: 404', []],
])('the console’s %s %j is reported as %j, and its objects are freed', async (type, text, reported) => {
  const { tab, errors } = await loadPage();
  const dispose = vi.fn().mockResolvedValue(undefined);
  tab.emit('console', { type: () => type, text: () => text, args: () => [{ dispose }] });
  expect(errors).toEqual(reported);
  expect(dispose).toHaveBeenCalledOnce();
});

test('a poll reports that the browser exited, even if Playwright has already dropped the page', async () => {
  const { page, tab } = await loadPage();
  Object.assign(tab, {
    evaluate: () => Promise.reject(new Error('Target page, context or browser has been closed')),
    _connection: {
      toImpl() {
        throw new TypeError("Cannot read properties of undefined (reading '_object')");
      },
    },
  });
  await expect(page.poll(0)).rejects.toThrow('The browser exited');
});
