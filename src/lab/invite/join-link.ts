import { parseUrl } from '../../config/parse-url.ts';

/** Whether the link works only on this machine: on every device, such an address means the device itself. */
export function opensHereOnly(link: string): boolean {
  return /^(localhost|.*\.localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(parseUrl(link)?.hostname ?? '');
}
