// Pages and the service worker share these names and messages. One worker serves tabs of all releases, so names never
// change, and new fields are optional.

/** The cache with the page of the newest build. `folder` is the address of the page's folder. */
export function pageCache(folder: string): string {
  return `tabraft ${folder}`;
}

/**
 * The cache with the files of one build. Each tab that runs the build holds a lock of this name. The worker deletes no
 * cache whose lock is held.
 */
export function buildCache(folder: string, build: string): string {
  return `${pageCache(folder)} ${build}`;
}

/** Asks the service worker to cache the server's newest build. */
export interface KeepRequest {
  readonly type: 'keep';
}

export interface KeepResponse {
  /** The browser can open the page without its server, perhaps in an older build. */
  readonly isReady: boolean;
  /** Why the newest build could not be cached. Null on success. */
  readonly problem: string | null;
}

/** Reads the build id from a page's HTML. Null if the page is not tabraft's, or comes from the dev server. */
export function buildIn(html: string): string | null {
  return /<html\b[^>]*\sdata-build="(\w+)"/.exec(html)?.[1] ?? null;
}
