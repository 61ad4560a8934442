import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js';

/** Why a file cannot be read as text. */
export const UNDECODABLE = 'its encoding is not supported; save it as UTF-8';

/** Decodes a whole file of UTF-8, or of UTF-16 with a byte-order mark. Throws for any other file. */
export function decodeText(bytes: Uint8Array): string {
  const text = legacyHookDecode(bytes);
  // The decoder never throws. UTF-16 without the mark leaves NUL characters in the text, and invalid bytes U+FFFD.
  if (text.includes('\0') || (text.includes('\uFFFD') && !isUtf8(bytes))) throw new Error(UNDECODABLE);
  return text;
}

/** A valid file can contain U+FFFD too. */
function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
