import type { Web } from '../../../tab/net/web.ts';

/**
 * The script that `tabraft/vite` injects opens a socket while the page is loading, and stores it in the global `name`.
 * The first connection takes that socket, or closes it if it has another URL.
 */
export function withEarlySocket<W extends Pick<Web, 'openSocket'>>(web: W, name: string): W {
  const key = Symbol.for(name);
  const openSocket = (url: string): WebSocket => {
    const early = Reflect.get(globalThis, key) as WebSocket | null | undefined;
    // A cached library can run before that script. Null tells the script that its socket is no longer needed.
    Reflect.set(globalThis, key, null);
    if (early?.url === url && early.readyState <= early.OPEN) return early;
    early?.close();
    return web.openSocket(url);
  };
  return { ...web, openSocket };
}
