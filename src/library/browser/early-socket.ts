import type { Web } from '../../tab/net/web.ts';

/** The script injected by `tabraft/vite` opens a socket while the page is loading, and stores it in this global. */
const EARLY_SOCKET = Symbol.for('tabraft/early-socket');

/** Reuses the early socket for the first connection to its URL, unless it has closed. */
export function withEarlySocket(web: Web): Web {
  const openSocket = (url: string): WebSocket => {
    const early = Reflect.get(globalThis, EARLY_SOCKET) as WebSocket | undefined;
    if (early?.url !== url || early.readyState > early.OPEN) return web.openSocket(url);
    Reflect.deleteProperty(globalThis, EARLY_SOCKET);
    return early;
  };
  return { ...web, openSocket };
}
