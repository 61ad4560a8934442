import type { PageConfig } from '../../config/schema.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { loadConfig } from './load-config.ts';
import type { OfflineView } from '../model/view.ts';
import { buildCache, pageCache, type KeepResponse, type KeepRequest } from './offline-contract.ts';
import { newestBuild } from './server.ts';

/** Tabs stay open for days. */
const CHECK_EVERY_MS = 3_600_000;
/** People return to a tab many times an hour. */
const REST_MS = 60_000;

const FOLDER = new URL('.', location.href).href;

/** Lets this browser keep the page, so that it opens without its server. Notices what a reload would change. */
export class OfflineCopy {
  view: OfflineView = { state: 'preparing', detail: null, update: null };
  onChange: () => void = () => undefined;
  /** The build that this page runs. Null: the page comes from the dev server. */
  readonly #build = document.documentElement.dataset['build'] ?? null;
  /** What the page runs with. Null: its node has not started yet. */
  #config: PageConfig | null = null;
  #checkedAtMs = -Infinity;

  constructor() {
    if (this.#build === null) return;
    // The tab holds the lock until it is gone. The service worker then keeps the files of this build.
    const untilGone = (): Promise<never> => new Promise(() => undefined);
    // WebKit rejects the request when the page enters the back/forward cache.
    navigator.locks
      .request(buildCache(FOLDER, this.#build), { mode: 'shared' }, untilGone)
      .catch(() => undefined);
  }

  /** Call it once the node has started, because the copy can wait. */
  start(config: PageConfig): void {
    this.#config = config;
    if (this.#build === null) {
      this.#change({ state: 'impossible', detail: 'The dev server does not support offline use' });
      void removeWorker();
      return;
    }
    setInterval(() => this.check(), CHECK_EVERY_MS);
    document.addEventListener('visibilitychange', () => {
      const isRested = performance.now() - this.#checkedAtMs > REST_MS;
      if (document.visibilityState === 'visible' && isRested) this.check();
    });
    this.check();
  }

  /** Keeps the server's newest build and configuration for the next reload. */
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
    this.#change(isReady ? { state: 'ready', detail: null } : { state: 'impossible', detail: problem });
    const newest = await newestBuild();
    // Without an answer, a reload changes what it would have changed before.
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

/** A host may make new credentials for each answer. */
function comparable(config: PageConfig): string {
  return JSON.stringify({ ...config, iceServers: null });
}

/** Rejects if this browser has no service worker for this page. */
async function askWorker(request: KeepRequest): Promise<KeepResponse> {
  // Types promise it everywhere. Private windows of some browsers lack it.
  if (!('serviceWorker' in navigator)) throw new Error('This browser does not support offline pages');
  const registration = await navigator.serviceWorker.register(`${FOLDER}sw.js`);
  const worker = registration.active ?? (await navigator.serviceWorker.ready).active;
  if (worker === null) throw new Error('The browser has not started the service worker');
  const { port1, port2 } = new MessageChannel();
  const answered = new AbortController();
  return new Promise<KeepResponse>((resolve) => {
    port1.onmessage = ({ data }: MessageEvent<KeepResponse>) => resolve(data);
    // A new worker may take over before the old one has the question.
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
 * `npm start` may have served this address before. Its tabs keep their worker until they are closed, and new tabs have
 * none.
 */
async function removeWorker(): Promise<void> {
  if (!('serviceWorker' in navigator)) return;
  const registration = await navigator.serviceWorker.getRegistration(FOLDER);
  if (registration?.scope === FOLDER) await registration.unregister();
  await caches.delete(pageCache(FOLDER));
}
