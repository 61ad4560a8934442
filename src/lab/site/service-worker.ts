import { messageOf } from '../../core/common/error-text.ts';
import { Builds } from './builds.ts';
import { buildIn, type KeepResponse } from './offline-contract.ts';
import { ask, serverTimeoutMs, within } from './server.ts';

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

/** Matches file names with a content hash, such as `assets/main-B2x.js` and `theme.js?0123abcd`. */
const HASHED = /^(?:assets\/[^?]+|[\w.-]+\?[\da-f]{8})$/;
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
