import type { CDPSession, Page } from 'playwright';

// `tabraft keep` holds an app's page open for weeks. These functions keep the memory of the page and of Playwright
// bounded.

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

declare global {
  /** The bytes that the page has downloaded since the last forced garbage collection. */
  var tabraftDownloadedBytes: number;
}

const COLLECT_AFTER_BYTES = 8e6;
const silenced = new WeakSet<Session>();

/**
 * Frees the debugging data that the browser and Playwright retain for a page: logged and thrown objects, and requests
 * with their bodies. Request recording can be disabled only through Playwright's internals, so it stays on if those
 * change. Called while polling the page, so that it also covers workers that start later. `own` is the keeper's own
 * DevTools session with the page.
 */
export function freeDebugData(page: Page, own: CDPSession): void {
  own.send('Runtime.discardConsoleEntries').catch(() => undefined);
  for (const session of playwrightSessionsOf(page)) {
    if (!silenced.has(session)) session.send('Network.disable').catch(() => undefined);
    silenced.add(session);
  }
}

function playwrightSessionsOf(page: Page): Iterable<Session> {
  try {
    const sessions = (page as Internals)._connection?.toImpl?.(page)?.delegate?._networkManager?._sessions;
    return sessions?.keys() ?? [];
  } catch {
    // `toImpl` throws a TypeError once the page has ended. The poll itself then reports the cause.
    return [];
  }
}

/**
 * Counts downloads for `collectGarbageIfDue`. Playwright injects its source text before the app's scripts. A response of
 * another site hides its size, so each response counts as at least 20 KB.
 */
export function countDownloads(): void {
  globalThis.tabraftDownloadedBytes = 0;
  new PerformanceObserver((list) => {
    for (const { decodedBodySize } of list.getEntries() as PerformanceResourceTiming[])
      globalThis.tabraftDownloadedBytes += Math.max(decodedBodySize, 20_000);
  }).observe({ type: 'resource' });
}

/**
 * Forces a garbage collection in the page after each `COLLECT_AFTER_BYTES` of downloads. V8 does not count the bodies
 * of responses, so it would let hundreds of megabytes of them pile up. The polls of the page call this with the
 * command's DevTools session.
 */
export async function collectGarbageIfDue(own: CDPSession): Promise<void> {
  // If a collection is due, this resets the counter and gives 0. Otherwise it gives false.
  const expression = `tabraftDownloadedBytes >= ${COLLECT_AFTER_BYTES} && (tabraftDownloadedBytes = 0)`;
  const { result } = await own.send('Runtime.evaluate', { expression });
  if (result.value === 0) await own.send('HeapProfiler.collectGarbage');
}
