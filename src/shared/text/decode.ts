import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';

/** Why a file cannot be read as text. */
export const UNDECODABLE = 'its encoding is not supported; save it as UTF-8';

/** Decodes a whole file of UTF-8, or of UTF-16 with a byte-order mark. Throws if it has invalid bytes. */
export function decodeText(bytes: Uint8Array): string {
  try {
    return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new Error(UNDECODABLE, { cause });
  }
}
