import { parseUrl } from './parse-url.ts';

/** Validates the `redis` option, both in the configuration file and in an embedded signaling server. */
export function isRedisUrl(text: string): boolean {
  return /^rediss?:\/\/[^/]/.test(text) && parseUrl(text) !== null;
}
