/**
 * Replaces WebCrypto, which would respond in real time. It is not secure and hides nothing, but a message decrypts only
 * if it is unchanged and the key and IV match.
 */

import type { WebCrypto } from '../../library/platform.ts';
import { concatenate } from '../../../core/common/bytes.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';
import type { Thread } from '../../../sim/threads/thread.ts';

type Bytes = Uint8Array<ArrayBuffer>;

interface Key {
  readonly bytes: Bytes;
}

interface Sealing {
  readonly iv: ArrayBufferView;
  readonly additionalData?: ArrayBufferView;
}

type Derivation = { readonly salt: Bytes; readonly info: Bytes } | { readonly public: Key };

const KEY_BYTES = 32;
const TAG_BYTES = 16;
const DIGEST_BYTES = 16;
/** A public key is its private key with these bits flipped. */
const PUBLIC_BITS = 0x5a;

/** The digest that the library computes for a string in a simulated page. */
export function digestOf(text: string): string {
  return toBase64Url(hashOf(DIGEST_BYTES, new TextEncoder().encode(text)));
}

export function createCipher(page: Thread): WebCrypto {
  const fillRandomly = (bytes: Bytes): Bytes => {
    for (let at = 0; at < bytes.length; at += 1) bytes[at] = page.time.draw([0, 255]);
    return bytes;
  };
  const subtle = {
    digest: (_name: string, data: Bytes) => Promise.resolve(hashOf(KEY_BYTES, data).buffer),
    sign: (_name: string, key: Key, data: Bytes) =>
      Promise.resolve(hashOf(KEY_BYTES, key.bytes, data).buffer),
    importKey: (_format: string, data: Bytes | { readonly d: string }) =>
      Promise.resolve({ bytes: 'd' in data ? fromBase64Url(data.d) : data.slice() }),
    exportKey: (format: string, { bytes }: Key) =>
      Promise.resolve(format === 'jwk' ? { d: toBase64Url(bytes) } : bytes.slice().buffer),
    generateKey: () => {
      const privateKey = { bytes: fillRandomly(new Uint8Array(KEY_BYTES)) };
      return Promise.resolve({ privateKey, publicKey: counterpartOf(privateKey) });
    },
    // Resolve in a later task, so that other events can interleave with the steps of a handshake.
    deriveBits: (how: Derivation, key: Key, bits: number) =>
      page.sleep(0).then(() => derive(how, key, bits / 8).buffer),
    deriveKey: (how: Derivation, key: Key) =>
      page.sleep(0).then(() => ({ bytes: derive(how, key, KEY_BYTES) })),
    encrypt: (how: Sealing, key: Key, plain: Bytes) =>
      Promise.resolve(concatenate([plain, tagOf(how, key, plain)]).buffer),
    decrypt: (how: Sealing, key: Key, sealed: Bytes) => {
      const plain = sealed.slice(0, -TAG_BYTES);
      const isWhole = tagOf(how, key, plain).every((byte, at) => byte === sealed[plain.length + at]);
      return isWhole
        ? Promise.resolve(plain.buffer)
        : Promise.reject(new Error('The text does not decrypt.'));
    },
  };
  return { subtle, getRandomValues: fillRandomly } as unknown as WebCrypto;
}

function counterpartOf({ bytes }: Key): Key {
  return { bytes: bytes.map((byte) => byte ^ PUBLIC_BITS) };
}

/** HKDF, or the secret that the two ends of X25519 share. */
function derive(how: Derivation, key: Key, length: number): Bytes {
  if ('salt' in how) return hashOf(length, key.bytes, how.salt, how.info);
  const other = counterpartOf(how.public).bytes;
  return key.bytes.map((byte, at) => byte ^ (other[at] ?? 0));
}

function tagOf({ iv, additionalData = new Uint8Array() }: Sealing, key: Key, plain: Bytes): Bytes {
  return hashOf(TAG_BYTES, key.bytes, iv, additionalData, plain);
}

/** A non-cryptographic hash with two 32-bit lanes, similar to FNV-1a. A shorter output is a prefix of a longer one. */
function hashOf(length: number, ...parts: readonly ArrayBufferView[]): Bytes {
  let first = 0x811c9dc5;
  let second = 0x9e3779b9;
  const absorb = (value: number): void => {
    first = Math.imul(first ^ value, 0x01000193);
    second = Math.imul(second ^ value ^ (second >>> 15), 0x85ebca6b);
  };
  for (const { buffer, byteOffset, byteLength } of parts) {
    for (const byte of new Uint8Array(buffer, byteOffset, byteLength)) absorb(byte);
    absorb(byteLength);
  }
  return new Uint8Array(length).map(() => {
    absorb(first >>> 16);
    return (first ^ second) >>> 24;
  });
}
