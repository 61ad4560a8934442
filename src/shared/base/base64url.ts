import { base64urlnopad } from '@scure/base';

/** Encodes bytes as base64url (RFC 4648, section 5), without padding. */
export function toBase64Url(bytes: Uint8Array): string {
  return base64urlnopad.encode(bytes);
}

/** Decodes base64url. Returns null unless `text` is exactly what `toBase64Url` returns for some bytes. */
export function fromBase64Url(text: string): Uint8Array<ArrayBuffer> | null {
  try {
    return base64urlnopad.decode(text);
  } catch {
    return null;
  }
}

/** A random id of 128 bits, for members, pages, connections and links. */
export function createId(source: Pick<Crypto, 'getRandomValues'> = crypto): string {
  return toBase64Url(source.getRandomValues(new Uint8Array(16)));
}
