import { parseUrl } from '../../shared/config/parse-url.ts';

/** Whether the link has a localhost address, and so works only on this machine. */
export function opensHereOnly(link: string): boolean {
  return /^(localhost|.*\.localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(parseUrl(link)?.hostname ?? '');
}
