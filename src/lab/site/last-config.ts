import { parseConfig, type Config } from '../../shared/config/schema.ts';
import { UnreachableError } from './start-error.ts';
import { pageCache } from './offline-contract.ts';
import { newestBuild, serverTimeoutMs, within } from './server.ts';

/**
 * Returns the server's configuration, or the cached one if the server is slow or `fresh` rejects with an
 * `UnreachableError`.
 */
export async function freshOrLast(fresh: Promise<Config>): Promise<Config> {
  // Cache even a late response, for the next reload.
  const remembering = fresh.then((config) => {
    void remember(config);
    return config;
  });
  // Avoid an unhandled rejection while the cache is being read.
  remembering.catch(() => undefined);
  const last = await remembered();
  if (last === null) return remembering;
  const reached = remembering.catch(async (error: unknown) => {
    // Also use the cache if this page is outdated, because it may have rejected an option meant for a newer build.
    if (error instanceof UnreachableError || (await isOutdated())) return null;
    throw error;
  });
  return (await within(serverTimeoutMs(location.hostname), reached)) ?? last;
}

async function isOutdated(): Promise<boolean> {
  const newest = await newestBuild();
  return newest !== null && newest !== document.documentElement.dataset['build'];
}

/** Each folder of an origin has its own configuration. */
function folder(): string {
  return new URL('.', location.href).href;
}

/** Uses the Cache API, because browsers delay writing `localStorage` to disk. */
async function remember(config: Config): Promise<void> {
  try {
    const cache = await caches.open(pageCache(folder()));
    const address = `${folder()}config.json`;
    // Write only if the configuration changed, because a browser killed during the write may lose the entry entirely.
    const isKept = (await (await cache.match(address))?.text()) === JSON.stringify(config);
    if (!isKept) await cache.put(address, Response.json(config));
  } catch {
    // Without storage, the page cannot open offline anyway.
  }
}

async function remembered(): Promise<Config | null> {
  try {
    const stored = await caches.match(`${folder()}config.json`, { cacheName: pageCache(folder()) });
    const checked = parseConfig(await stored?.json());
    return checked.ok ? checked.config : null;
  } catch {
    return null;
  }
}
