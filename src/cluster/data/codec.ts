import { toJson } from './to-json.ts';

/** Turns an app's values into the texts that a cluster stores, and back. */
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
