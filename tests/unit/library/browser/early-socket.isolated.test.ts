import { afterEach, expect, it, vi } from 'vitest';
import { withEarlySocket } from '../../../../src/library/browser/early-socket.ts';

afterEach(() => vi.unstubAllGlobals());

it.each([
  { readyState: 0, isUsed: true },
  { readyState: 1, isUsed: true },
  { readyState: 2, isUsed: false },
])(
  'an early socket in the state $readyState is used at most once, and only for its URL',
  ({ readyState, isUsed }) => {
    const early = { url: 'wss://app.test/signaling', readyState, OPEN: 1 };
    vi.stubGlobal(Symbol.for('tabraft/early-socket'), early);
    const web = withEarlySocket({ openSocket: () => 'new' } as never);
    const sockets = ['wss://app.test/other', early.url, early.url].map((url) => web.openSocket(url));
    expect(sockets).toEqual(['new', isUsed ? early : 'new', 'new']);
  },
);
