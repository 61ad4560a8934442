import { createHash } from 'node:crypto';

const DIGEST_BYTES = 16;

/** Computes the same digest as `GuestNetwork` in a browser, but synchronously, so that page reports stay in order. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest().toString('base64url', 0, DIGEST_BYTES);
}
