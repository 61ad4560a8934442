/** A reverse proxy returns these statuses when the server behind it is down. */
export function isGatewayError(status: number): boolean {
  return status >= 502 && status <= 504;
}

/** Like `fetch`, but waits for the whole body. Returns null if the server is down, or the connection fails. */
export async function ask(request: Request | string, init?: RequestInit): Promise<Response | null> {
  try {
    const response = await fetch(request, init);
    if (isGatewayError(response.status)) return null;
    await response.clone().arrayBuffer();
    return response;
  } catch {
    return null;
  }
}

/** The id of the server's newest build, or null if the server does not respond or has no build. */
export async function newestBuild(): Promise<string | null> {
  const response = await ask('build.json', { cache: 'no-cache' });
  if (response?.ok !== true) return null;
  const list = (await response.json().catch(() => null)) as { build?: string } | null;
  return list?.build ?? null;
}

/**
 * How long to wait for the server before using the cache, since a network that drops packets causes no error. Localhost
 * gets longer: a stopped local server refuses connections at once, so a slow one is merely busy.
 */
export function serverTimeoutMs(hostname: string): number {
  return /^(?:localhost|.*\.localhost|127\.[\d.]+|\[::1\])$/.test(hostname) ? 10_000 : 1000;
}

/** Resolves with the promise's value, or with null if that takes longer than `limitMs`. */
export async function within<T>(limitMs: number, promise: Promise<T>): Promise<T | null> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), limitMs);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}
