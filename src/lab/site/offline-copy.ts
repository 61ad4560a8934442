import type { PageConfig } from '../../shared/config/schema.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { isAlgorithmCached, loadConfig } from './load-config.ts';
import type { OfflineView } from '../model/view.ts';
import { buildCache, pageCache, type KeepResponse, type KeepRequest } from './offline-contract.ts';
import { newestBuild } from './server.ts';

/** Checks for updates periodically, because tabs stay open for days. */
const CHECK_EVERY_MS = 3_600_000;
/** The minimum interval between checks when the tab becomes visible, which can happen often. */
const CHECK_PERIOD_MS = 60_000;

const FOLDER = new URL('.', location.href).href;

/** Caches the page for offline use, and detects updates that a reload would apply. */
export class OfflineCopy {
  view: OfflineView = { state: 'preparing', detail: null, update: null };
  onChange: () => void = () => undefined;
  /** The id of this page's build, or null if the page comes from the dev server. */
  readonly #build = document.documentElement.dataset['build'] ?? null;
  /** The active configuration. Null until the node has started. */
  #config: PageConfig | null = null;
  #checkedAtMs = -Infinity;

  constructor() {
    if (this.#build === null) return;
    // Hold the lock for the tab's lifetime, so that the service worker retains this build's files.
    const untilGone = (): Promise<never> => new Promise(() => undefined);
    // Ignore errors, because WebKit rejects the request when the page enters the back/forward cache.
    navigator.locks
      .request(buildCache(FOLDER, this.#build), { mode: 'shared' }, untilGone)
      .catch(() => undefined);
  }

  /** Call this after the node has started, because caching is less urgent. */
  start(config: PageConfig): void {
    this.#config = config;
    if (this.#build === null) {
      this.#change({ state: 'impossible', detail: 'The dev server does not support offline use' });
      void removeWorker();
      return;
    }
    setInterval(() => this.check(), CHECK_EVERY_MS);
    document.addEventListener('visibilitychange', () => {
      const isDue = performance.now() - this.#checkedAtMs > CHECK_PERIOD_MS;
      if (document.visibilityState === 'visible' && isDue) this.check();
    });
    this.check();
  }

  /** Caches the server's newest build and configuration for the next reload. */
  check(): void {
    if (this.#build === null || this.#config === null) return;
    this.#checkedAtMs = performance.now();
    void this.#check(this.#build, this.#config);
  }

  async #check(build: string, running: PageConfig): Promise<void> {
    const { isReady, problem } = await askWorker({ type: 'keep' }).catch((error: unknown): KeepResponse => ({
      isReady: false,
      problem: reasonOf(error),
    }));
    if (!isReady) this.#change({ state: 'impossible', detail: problem });
    else if (running.algorithm === undefined || (await isAlgorithmCached()))
      this.#change({ state: 'ready', detail: null });
    else this.#change({ state: 'impossible', detail: 'Your algorithm could not be cached' });
    const newest = await newestBuild();
    // If the server does not respond, the previous update status still applies.
    if (newest === null) return;
    const config = await loadConfig().catch(() => null);
    const isChanged = config !== null && comparable(config) !== comparable(running);
    this.#change({ update: newest !== build ? 'version' : isChanged ? 'configuration' : null });
  }

  #change(change: Partial<OfflineView>): void {
    this.view = { ...this.view, ...change };
    this.onChange();
  }
}

/** Ignores the ICE servers, because a host may generate new credentials for each response. */
function comparable(config: PageConfig): string {
  return JSON.stringify({ ...config, iceServers: null });
}

/** Rejects if this browser has no service worker for this page. */
async function askWorker(request: KeepRequest): Promise<KeepResponse> {
  // Private windows in some browsers lack this API, although the DOM types always declare it.
  if (!('serviceWorker' in navigator)) throw new Error('This browser does not support offline pages');
  const registration = await navigator.serviceWorker.register(`${FOLDER}sw.js`);
  const worker = registration.active ?? (await navigator.serviceWorker.ready).active;
  if (worker === null) throw new Error('The browser has not started the service worker');
  const { port1, port2 } = new MessageChannel();
  const answered = new AbortController();
  return new Promise<KeepResponse>((resolve) => {
    port1.onmessage = ({ data }: MessageEvent<KeepResponse>) => resolve(data);
    // Resend the request if a new worker takes over, because the old one may never have received it.
    const askAgain = (): void => {
      if (worker.state === 'redundant') resolve(askWorker(request));
    };
    worker.addEventListener('statechange', askAgain, { signal: answered.signal });
    worker.postMessage(request, [port2]);
  }).finally(() => {
    answered.abort();
    port1.close();
  });
}

function reasonOf(error: unknown): string {
  return error instanceof DOMException && error.name === 'SecurityError'
    ? 'This browser cannot cache the page, perhaps because it does not trust the certificate'
    : messageOf(error);
}

/**
 * Removes a service worker that `npm start` installed at the dev server's address. Tabs that are already open keep
 * using it until they close.
 */
async function removeWorker(): Promise<void> {
  if (!('serviceWorker' in navigator)) return;
  const registration = await navigator.serviceWorker.getRegistration(FOLDER);
  if (registration?.scope === FOLDER) await registration.unregister();
  await caches.delete(pageCache(FOLDER));
}
