import type { CDPSession, Page } from 'playwright';

interface Session {
  send(method: 'Network.disable'): Promise<unknown>;
}

/** The private parts of Playwright that lead to its own sessions with a page and its workers. */
interface Internals {
  readonly _connection?: {
    toImpl?(
      page: Page,
    ): { delegate?: { _networkManager?: { _sessions?: Map<Session, unknown> } } } | undefined;
  };
}

const silenced = new WeakSet<Session>();

/**
 * Frees what the browser and Playwright keep of a page for a debugger: logged and thrown objects, and each request with its
 * body. Playwright has no public way to stop recording requests. If its internals change, they are recorded again.
 */
export function freeDebugData(page: Page, own: CDPSession): void {
  own.send('Runtime.discardConsoleEntries').catch(() => undefined);
  const sessions = (page as Internals)._connection?.toImpl?.(page)?.delegate?._networkManager?._sessions;
  for (const session of sessions?.keys() ?? []) {
    if (!silenced.has(session)) session.send('Network.disable').catch(() => undefined);
    silenced.add(session);
  }
}
