import { applyUrlOverrides, parseConfig, type Config, type PageConfig } from '../../shared/config/schema.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { sleep, systemClock } from '../../shared/base/clock.ts';
import { decodeText } from '../../shared/text/decode.ts';
import { isGatewayError, newestBuild, serverTimeoutMs, within } from './server.ts';
import { StartError, UnreachableError } from './start-error.ts';
import { pageCache } from './offline-contract.ts';
import { IceServers } from '../../tab/index.ts';

/** The delays before the retries of a first visit, which has no cached configuration to use instead. */
const RETRY_DELAYS_MS = [200, 800];

let remembering = Promise.resolve();

/** Returns the server's configuration, or the cached one if the server is slow or unreachable. */
async function freshOrLast(): Promise<Config> {
  const fresh = fetchAndRemember();
  // Avoid an unhandled rejection while the cache is being read.
  fresh.catch(() => undefined);
  const last = await remembered();
  if (last === null) return withRetries(fresh);
  const reached = fresh.catch(async (error: unknown) => {
    // Also use the cache if this page is outdated, because it may have rejected an option meant for a newer build.
    if (error instanceof UnreachableError || (await isOutdated())) return null;
    throw error;
  });
  return (await within(serverTimeoutMs(location.hostname), reached)) ?? last;
}

/** Caches even a late response, for the next reload. */
async function fetchAndRemember(): Promise<Config> {
  const config = await fetchConfig();
  remembering = remember(config);
  return config;
}

async function withRetries(first: Promise<Config>): Promise<Config> {
  let attempt = first;
  for (const delayMs of RETRY_DELAYS_MS) {
    try {
      return await attempt;
    } catch (error) {
      if (!(error instanceof UnreachableError)) throw error;
    }
    await sleep(systemClock, delayMs);
    attempt = fetchAndRemember();
  }
  return attempt;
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
    // The user's algorithm comes first, so that a cached configuration never names one that is missing.
    const algorithm = config.algorithm === undefined ? null : new Request(config.algorithm).url;
    if (algorithm !== null && (await cache.match(algorithm)) === undefined) await cache.add(algorithm);
    // Write only if the configuration changed, because a browser killed during the write may lose the entry entirely.
    const isKept = (await (await cache.match(address))?.text()) === JSON.stringify(config);
    if (!isKept) await cache.put(address, Response.json(config));
    for (const { url } of await cache.keys())
      if (url !== algorithm && url.startsWith(`${folder()}algorithm/`)) await cache.delete(url);
  } catch {
    // Without storage, the page cannot open offline anyway.
  }
}

/** Whether the page would have a user's algorithm if it opened offline. */
export async function isAlgorithmCached(): Promise<boolean> {
  await remembering;
  return (await remembered())?.algorithm !== undefined;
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

/** Returns the host's configuration (the cached one if offline) with URL overrides. Throws a `StartError`. */
export async function loadConfig(): Promise<PageConfig> {
  const config = await freshOrLast();
  const overridden = applyUrlOverrides(config, new URLSearchParams(location.search));
  if (!overridden.ok) throw new StartError('The page’s address is not valid', overridden.problems);
  return overridden.config;
}

/** Fetches `config.json` from the page's folder, using the defaults if it is missing. Throws a `StartError`. */
async function fetchConfig(): Promise<Config> {
  const response = await fetch('config.json', { cache: 'no-store' }).catch(throwUnreachable);
  const text = textOf(response, new Uint8Array(await response.arrayBuffer().catch(throwUnreachable)));
  const parsed = parseConfig(isMissing(response, text) ? {} : await parseAnswer(response, text));
  if (!parsed.ok) throw new StartError('config.json is not valid', parsed.problems);
  if (parsed.config.signaling.turnSecret !== null)
    throw new StartError('config.json is not valid', [
      'signaling.turnSecret: this host exposes it publicly; only tabraft’s server keeps it private',
    ]);
  return parsed.config;
}

function throwUnreachable(error: unknown): never {
  throw new UnreachableError('config.json cannot be loaded', [
    `The server is not responding: ${messageOf(error)}`,
  ]);
}

function textOf({ ok }: Response, bytes: Uint8Array): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    // A host's own error page may have any encoding.
    if (!ok) return '';
    throw new StartError('config.json cannot be read', [messageOf(error)]);
  }
}

/** Whether the file is missing. HTML counts as missing, because some hosts serve index.html for unknown paths. */
function isMissing({ ok, status }: Response, text: string): boolean {
  return status === 404 || status === 410 || (ok && text.trimStart().startsWith('<'));
}

async function parseAnswer({ ok, status, statusText }: Response, text: string): Promise<unknown> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    if (ok) {
      // Loaded on demand, because it only describes errors.
      const { jsonError } = await import('../../shared/text/json.ts');
      const problem = `It is not JSON: ${messageOf(jsonError(text) ?? error)}`;
      throw new StartError('config.json is not valid', [problem]);
    }
  }
  if (ok) {
    await warnOfRepeatedKeys(text, json);
    return json;
  }
  // If the error response comes from tabraft's own server, it lists the problems with the configuration.
  const { problems } = (json ?? {}) as { problems?: unknown };
  if (!Array.isArray(problems)) {
    const Problem = isGatewayError(status) ? UnreachableError : StartError;
    throw new Problem('config.json cannot be loaded', [`The server returned ${status} ${statusText}`]);
  }
  const title = status === 403 ? 'The server does not recognize this address' : 'config.json is not valid';
  throw new StartError(title, problems.map(String));
}

/**
 * Warns of duplicate keys, because static hosts do not validate the file. The parser that finds them is loaded only if
 * `json` has fewer keys than the source text.
 */
async function warnOfRepeatedKeys(text: string, json: unknown): Promise<void> {
  const keyEnd = /"\s*:/;
  if (text.split(keyEnd).length === JSON.stringify(json).split(keyEnd).length) return;
  // The page starts even if the parser does not load.
  const parser = await import('../../shared/text/json.ts').catch(() => null);
  // oxlint-disable-next-line no-console -- it is for the host's operator, and the page has no log yet
  for (const key of parser?.repeatedKeys(text) ?? []) console.warn(`config.json: ${key}`);
}

/** Provides the ICE servers. If they have credentials, rereads config.json to pick up any that the host has renewed. */
export function createIceServers(
  { iceServers }: Pick<PageConfig, 'iceServers'>,
  onFailure: (reason: string) => void,
): IceServers {
  const mayExpire = iceServers.some(({ credential }) => credential !== undefined);
  const ask = async (): Promise<RTCIceServer[]> => (await loadConfig()).iceServers;
  return new IceServers(iceServers.length === 0 ? null : iceServers, mayExpire ? ask : null, onFailure);
}
