import { createHash } from 'node:crypto';

const DIGEST_BYTES = 16;

/** The digest of a browser's `GuestNetwork`. It is synchronous, so that the reports of pages stay in order. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest().toString('base64url', 0, DIGEST_BYTES);
}
