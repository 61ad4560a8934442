import { parseUrl } from './parse-url.ts';

/**
 * Returns a page's origin as browsers send it: `https://example.org`, `chrome-extension://ID`, `app://bundle` or
 * `file://`. Returns null if `address` is not a page URL.
 */
export function originOf(address: string): string | null {
  const url = parseUrl(address);
  if (url === null || /^wss?:$/.test(url.protocol)) return null;
  // Avoid `url.origin`, which is "null" for custom schemes such as `app:`.
  return url.host === '' && url.protocol !== 'file:' ? null : `${url.protocol}//${url.host}`.toLowerCase();
}

export const WILDCARD_ADVICE = 'origins are compared exactly, so list each one';

/** Whether `address` is a pattern such as `https://*.example.org`, which is no page's origin. */
export function hasWildcardHost(address: string): boolean {
  return originOf(address)?.includes('*') === true;
}
