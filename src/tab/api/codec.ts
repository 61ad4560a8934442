import { fromBase64Url, toBase64Url } from '../../shared/base/base64url.ts';
import { toJson } from './to-json.ts';

/** Turns an app's values into the strings that a cluster stores, and back. */
export interface Codec<V> {
  encode(value: V): string;
  decode(text: string): V;
}

export type Json = string | number | boolean | null | Json[] | { [key: string]: Json };

export const TEXT: Codec<string> = { encode: (value) => value, decode: (text) => text };

export const JSON_CODEC: Codec<unknown> = {
  encode: toJson,
  decode: (text) => JSON.parse(text) as unknown,
};

export const BYTES: Codec<Uint8Array> = {
  encode(value) {
    // Check the type tag, because `instanceof` would reject an array created in an iframe.
    if (Object.prototype.toString.call(value) !== '[object Uint8Array]')
      throw new TypeError('expected a Uint8Array');
    // Copy it, because the encoder rejects a subclass from another realm, and takes a transferred array for an empty
    // one. Copying a transferred array throws.
    return toBase64Url(new Uint8Array(value));
  },
  decode(text) {
    const bytes = fromBase64Url(text);
    if (bytes === null) throw new TypeError('it is not base64url');
    return bytes;
  },
};
