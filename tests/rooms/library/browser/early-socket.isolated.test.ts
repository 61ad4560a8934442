import { afterEach, expect, it, vi } from 'vitest';
import { withEarlySocket } from '../../../../src/rooms/library/browser/early-socket.ts';
import type { Web } from '../../../../src/tab/net/web.ts';

const NAME = 'tabraft/early-socket';
const WEB: Pick<Web, 'openSocket'> = { openSocket: () => 'new' as never };

afterEach(() => vi.unstubAllGlobals());

it.each([
  { readyState: 0, isUsed: true },
  { readyState: 1, isUsed: true },
  { readyState: 2, isUsed: false },
])('a preopened socket in the state $readyState is used at most once', ({ readyState, isUsed }) => {
  const early = { url: 'wss://app.test/signaling', readyState, OPEN: 1, close: vi.fn() };
  vi.stubGlobal(Symbol.for(NAME), early);
  const web = withEarlySocket(WEB, NAME);
  const sockets = [early.url, early.url].map((url) => web.openSocket(url));
  expect(sockets).toEqual([isUsed ? early : 'new', 'new']);
});

it('a preopened socket to another URL is closed', () => {
  const early = { url: 'wss://app.test/signaling', readyState: 1, OPEN: 1, close: vi.fn() };
  vi.stubGlobal(Symbol.for(NAME), early);
  expect(withEarlySocket(WEB, NAME).openSocket('wss://app.test/other')).toBe('new');
  expect(early.close).toHaveBeenCalledOnce();
});
