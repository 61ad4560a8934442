import { buildCache, buildIn, pageCache } from './offline-contract.ts';
import { ask } from './server.ts';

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
export class Builds {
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
