import { messageOf } from '../../core/common/error-text.ts';
import { buildIn, buildCache, pageCache, type KeepResponse } from './offline-contract.ts';
import { ask, serverTimeoutMs, within } from './server.ts';

/** The cache entry that marks a build as completely downloaded. */
const COMPLETE = 'complete';
/** Prevents a stalled download from blocking later attempts. */
const FILE_TIMEOUT_MS = 60_000;

/** dist/build.json, which scripts/page/offline-build.ts writes. */
interface BuildList {
  readonly build: string;
  /** The hash of each file, by its address within the folder. */
  readonly files: Readonly<Record<string, string>>;
}

/** The builds of the page that this browser has cached. */
class Builds {
  /** `folder` is the address of the page's folder. */
  constructor(private readonly folder: string) {}

  /** The cached HTML page of the newest fully downloaded build. */
  async page(): Promise<Response | undefined> {
    return find(this.folder, pageCache(this.folder));
  }

  /** Finds a file in any cached build. File names contain a content hash, so builds never conflict. */
  async file(request: Request): Promise<Response | undefined> {
    return find(request);
  }

  async isComplete(build: string): Promise<boolean> {
    return (await find(this.#address(COMPLETE), buildCache(this.folder, build))) !== undefined;
  }

  /** Caches the server's build. Rejects if a file is missing or belongs to another build. */
  async keepNewest(): Promise<void> {
    await navigator.locks.request(`${pageCache(this.folder)} keep`, async () => {
      const { build, files } = (await (await this.#get('build.json')).json()) as BuildList;
      if (!(await this.isComplete(build))) await this.#keepFiles(build, files);
      const page = await this.#get('');
      const html = await page.text();
      if (buildIn(html) !== build) throw new Error('The server’s build changed during the download');
      await this.#makeNewest(build, new Response(html, { headers: page.headers }));
    });
  }

  async #keepFiles(build: string, files: BuildList['files']): Promise<void> {
    const cacheName = buildCache(this.folder, build);
    const cache = await caches.open(cacheName);
    await Promise.all(
      Object.entries(files).map(async ([path, integrity]) => {
        // Skip files that an interrupted earlier attempt has already cached.
        if ((await cache.match(this.#address(path))) !== undefined) return;
        await cache.put(this.#address(path), await this.#get(path, { integrity }));
      }),
    ).catch(async (error: unknown) => {
      if (!(error instanceof DOMException && error.name === 'QuotaExceededError')) throw error;
      // Delete the partial build to free space for the node, which stops if it cannot write.
      await caches.delete(cacheName);
      throw new Error('This site’s storage quota is exhausted', { cause: error });
    });
    await cache.put(this.#address(COMPLETE), new Response());
  }

  async #makeNewest(build: string, page: Response): Promise<void> {
    const previous = buildIn((await (await this.page())?.text()) ?? '');
    if (previous !== build) await this.#deleteUnused([build, previous ?? build]);
    const cache = await caches.open(pageCache(this.folder));
    await cache.put(this.folder, page);
  }

  /**
   * Deletes the cached builds that no tab has locked, except for `builds`. That list includes the previous build,
   * because a tab may have loaded its HTML without having acquired its lock yet.
   */
  async #deleteUnused(builds: readonly string[]): Promise<void> {
    const { held = [] } = await navigator.locks.query();
    const used = new Set([
      ...held.map(({ name }) => name),
      ...builds.map((build) => buildCache(this.folder, build)),
    ]);
    for (const name of await caches.keys())
      if (name.startsWith(buildCache(this.folder, '')) && !used.has(name)) await caches.delete(name);
  }

  async #get(path: string, init?: RequestInit): Promise<Response> {
    const signal = AbortSignal.timeout(FILE_TIMEOUT_MS);
    const response = await ask(this.#address(path), { cache: 'no-cache', signal, ...init });
    if (response?.ok === true) return response;
    throw new Error(`The server did not return ${path === '' ? 'the page' : path}`);
  }

  #address(path: string): string {
    return new URL(path, this.folder).href;
  }
}

/** Treats an unreadable cache as a miss, so that the page can still load from the server. */
async function find(request: Request | string, cacheName?: string): Promise<Response | undefined> {
  const options = { ignoreVary: true, ...(cacheName === undefined ? {} : { cacheName }) };
  return caches.match(request, options).catch(() => undefined);
}

// The service worker that lets the page load offline. See docs/decisions/lab.md for the design.

/** The part of a service worker's scope that this script uses. TypeScript's library for pages does not have it. */
interface ServiceWorkerScope {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: { claim(): Promise<void> };
  skipWaiting(): Promise<void>;
  addEventListener(type: 'install', listener: () => void): void;
  addEventListener(type: 'fetch', listener: (event: FetchEvent) => void): void;
  addEventListener(type: 'message', listener: (event: LongMessageEvent) => void): void;
}

interface FetchEvent extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
  waitUntil(work: Promise<unknown>): void;
}

interface LongMessageEvent extends MessageEvent {
  waitUntil(work: Promise<unknown>): void;
}

const scope = self as unknown as ServiceWorkerScope;
const folder = scope.registration.scope;
const timeoutMs = serverTimeoutMs(new URL(folder).hostname);
const builds = new Builds(folder);

/** Matches file names with a content hash, such as `assets/main-B2x.js`, `theme.js?0123abcd` and a user's algorithm. */
const HASHED = /^(?:assets\/[^?]+|(?:[\w.-]+|algorithm\/[^?]+)\?[\da-f]{8})$/;
const PAGE = /^(?:index\.html)?(?:\?.*)?$/;
/** How long a tab waits for a new build before it opens the cached one. */
const NEW_BUILD_MS = 3000;

// The worker is independent of the build, so it can be replaced while tabs are running.
scope.addEventListener('install', () => void scope.skipWaiting());

scope.addEventListener('fetch', (event) => {
  const { method, mode, url } = event.request;
  if (method !== 'GET' || !url.startsWith(folder)) return;
  const path = url.slice(folder.length).replace(/#.*/, '');
  if (mode === 'navigate') {
    if (PAGE.test(path)) event.respondWith(servePage(event));
  } else if (HASHED.test(path)) {
    event.respondWith(serveFile(event.request));
  }
});

scope.addEventListener('message', (event) => {
  const { type } = event.data as { type?: unknown };
  // Ignore unknown requests, which may come from a newer release.
  if (type === 'keep') event.waitUntil(keep().then((response) => event.ports[0]?.postMessage(response)));
});

async function serveFile(request: Request): Promise<Response> {
  return (await builds.file(request)) ?? fetch(request);
}

/** Serves the server's page once its build is fully cached. Otherwise serves the cached page. */
async function servePage(event: FetchEvent): Promise<Response> {
  const { request } = event;
  const kept = await builds.page();
  if (kept === undefined) return fetch(request);
  const response = await within(timeoutMs, ask(request));
  if (response === null) return kept;
  const build = response.ok ? buildIn(await response.clone().text()) : null;
  // Pass on a response without a build id, such as a login page, an error, or a page from the dev server or another
  // program.
  if (build === null || (await builds.isComplete(build))) return response;
  const keeping = builds.keepNewest().then(
    () => builds.page(),
    // Caching failed because storage is full or the host modifies files. Serve the page from the network.
    () => within(timeoutMs, ask(request)),
  );
  event.waitUntil(keeping);
  return (await within(Math.max(timeoutMs, NEW_BUILD_MS), keeping)) ?? kept;
}

async function keep(): Promise<KeepResponse> {
  try {
    // Claim the page, because the worker does not control it after a first visit or a hard reload.
    await scope.clients.claim();
    await builds.keepNewest();
    return { isReady: true, problem: null };
  } catch (error) {
    return { isReady: (await builds.page()) !== undefined, problem: messageOf(error) };
  }
}
