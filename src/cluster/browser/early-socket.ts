import type { Web } from '../net/web.ts';

/** The hint of `tabraft/vite` keeps a socket in this global, which it has opened while the page's scripts were loading. */
const EARLY_SOCKET = Symbol.for('tabraft/early-socket');

/** The first socket to its URL is the early one, unless that has closed. */
export function withEarlySocket(web: Web): Web {
  const openSocket = (url: string): WebSocket => {
    const early = Reflect.get(globalThis, EARLY_SOCKET) as WebSocket | undefined;
    if (early?.url !== url || early.readyState > early.OPEN) return web.openSocket(url);
    Reflect.deleteProperty(globalThis, EARLY_SOCKET);
    return early;
  };
  return { ...web, openSocket };
}
