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
