import { parseUrl } from './parse-url.ts';

/** For the configuration and for apps that embed the signaling server. */
export function isRedisUrl(text: string): boolean {
  return /^rediss?:\/\/[^/]/.test(text) && parseUrl(text) !== null;
}
