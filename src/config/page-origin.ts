import { parseUrl } from './parse-url.ts';

/**
 * The origin of a page's address, as browsers send it: `https://example.org`, `chrome-extension://ID`, `app://bundle` or
 * `file://`. Null: it is no such address.
 */
export function originOf(address: string): string | null {
  const url = parseUrl(address);
  if (url === null || /^wss?:$/.test(url.protocol)) return null;
  // `url.origin` is "null" for a scheme that only the page's browser knows.
  return url.host === '' && url.protocol !== 'file:' ? null : `${url.protocol}//${url.host}`.toLowerCase();
}
