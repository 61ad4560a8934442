import { concatenate } from '../../core/common/bytes.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base/base64url.ts';
import type { WebCrypto } from './web.ts';

/**
 * A cluster's secret consists of 128 random bits, and is shared in member links (`fragment.ts`). These values are
 * derived from it with HKDF-SHA-256 (RFC 5869):
 *
 * - the public cluster id, which also names the signaling room;
 * - the AES-256-GCM key that seals (encrypts and authenticates) signals between tabs;
 * - the keys of circuits, which also depend on ephemeral keys.
 */

export const SECRET_BYTES = 16;
const ROOM_BYTES = 16;
const NONCE_BYTES = 12;

export interface ClusterKeys {
  /** The secret as it appears in a member link: 22 characters of base64url. */
  readonly secret: string;
  readonly clusterId: string;
  readonly roomId: string;
  readonly sealKey: CryptoKey;
  /** The WebCrypto implementation that created `sealKey`. */
  readonly crypto: WebCrypto;
}

export function createSecret(): string {
  return toBase64Url(crypto.getRandomValues(new Uint8Array(SECRET_BYTES)));
}

/**
 * Derives a cluster's ids and key from its secret. Different values of `app` give different clusters, even with the
 * same secret. The lab passes null.
 */
export async function deriveKeys(
  secret: string,
  app: string | null = null,
  crypto: WebCrypto = globalThis.crypto,
): Promise<ClusterKeys> {
  const infoOf = (use: string): string => `${use}${app === null ? '' : ` of app ${app}`}`;
  const base = await baseKey(crypto, secret);
  const room = await crypto.subtle.deriveBits(hkdf(infoOf('room')), base, ROOM_BYTES * 8);
  const sealKey = await deriveKey(crypto, base, hkdf(infoOf('signaling')));
  const roomId = await roomIdOf(secret, crypto);
  return { secret, clusterId: toBase64Url(new Uint8Array(room)), roomId, sealKey, crypto };
}

/** Derives the short room id that apps may display. Never change the derivation: keepers name backup folders by it. */
export async function roomIdOf(secret: string, crypto: WebCrypto = globalThis.crypto): Promise<string> {
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`tabraft keep ${secret}`));
  return new DataView(digest).getUint32(0).toString(16).padStart(8, '0');
}

/** The key for one direction of one circuit. `salt` has both ends' shares, and `shared` is their Diffie-Hellman secret. */
export async function deriveCircuitKey(
  { secret, clusterId, crypto }: ClusterKeys,
  { from, to }: SignalEnvelope,
  salt: Uint8Array<ArrayBuffer>,
  shared: Uint8Array,
): Promise<CryptoKey> {
  const base = await baseKey(crypto, secret, shared);
  return deriveKey(crypto, base, hkdf(`circuit ${clusterId} ${from} ${to}`, salt));
}

async function baseKey(crypto: WebCrypto, secret: string, ...more: Uint8Array[]): Promise<CryptoKey> {
  const material = fromBase64Url(secret);
  if (material?.length !== SECRET_BYTES) throw new Error('a cluster’s secret has 128 bits');
  return crypto.subtle.importKey('raw', concatenate([material, ...more]), 'HKDF', false, [
    'deriveBits',
    'deriveKey',
  ]);
}

async function deriveKey(crypto: WebCrypto, base: CryptoKey, parameters: HkdfParams): Promise<CryptoKey> {
  const algorithm = { name: 'AES-GCM', length: 256 };
  return crypto.subtle.deriveKey(parameters, base, algorithm, false, ['encrypt', 'decrypt']);
}

function hkdf(info: string, salt = new Uint8Array()): HkdfParams {
  return { name: 'HKDF', hash: 'SHA-256', salt, info: new TextEncoder().encode(`tabraft 1 ${info}`) };
}

/** A message's sender and receiver. Encryption authenticates both ids, so that a server cannot redirect the message. */
export interface SignalEnvelope {
  readonly from: string;
  readonly to: string;
}

function associatedData(keys: ClusterKeys, { from, to }: SignalEnvelope): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(JSON.stringify([keys.clusterId, from, to]));
}

/** Encrypts a JSON value, and returns the nonce followed by the ciphertext, as base64url. */
export async function seal(keys: ClusterKeys, envelope: SignalEnvelope, plain: unknown): Promise<string> {
  return toBase64Url(await sealBytes(keys, envelope, new TextEncoder().encode(JSON.stringify(plain))));
}

/** Decrypts the result of `seal`. Returns null if the payload was not sealed with this key and envelope. */
export async function unseal(keys: ClusterKeys, envelope: SignalEnvelope, payload: string): Promise<unknown> {
  const whole = fromBase64Url(payload);
  const bytes = whole === null ? null : await unsealBytes(keys, envelope, whole);
  if (bytes === null) return null;
  try {
    return JSON.parse(new TextDecoder().decode(bytes)) as unknown;
  } catch {
    return null;
  }
}

/**
 * Encrypts bytes, and returns the nonce followed by the ciphertext. Random 96-bit nonces are safe for 2³² messages per
 * key.
 */
export async function sealBytes(
  keys: ClusterKeys,
  envelope: SignalEnvelope,
  bytes: Uint8Array<ArrayBuffer>,
): Promise<Uint8Array<ArrayBuffer>> {
  const { crypto } = keys;
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const additionalData = associatedData(keys, envelope);
  const sealed = await crypto.subtle.encrypt({ name: 'AES-GCM', iv, additionalData }, keys.sealKey, bytes);
  const whole = new Uint8Array(NONCE_BYTES + sealed.byteLength);
  whole.set(iv);
  whole.set(new Uint8Array(sealed), NONCE_BYTES);
  return whole;
}

/** Decrypts the result of `sealBytes`. Returns null if the bytes are forged, corrupt or meant for another receiver. */
export async function unsealBytes(
  keys: ClusterKeys,
  envelope: SignalEnvelope,
  whole: Uint8Array<ArrayBuffer>,
): Promise<Uint8Array<ArrayBuffer> | null> {
  if (whole.length <= NONCE_BYTES) return null;
  const iv = whole.subarray(0, NONCE_BYTES);
  const additionalData = associatedData(keys, envelope);
  const sealed = whole.subarray(NONCE_BYTES);
  try {
    return new Uint8Array(
      await keys.crypto.subtle.decrypt({ name: 'AES-GCM', iv, additionalData }, keys.sealKey, sealed),
    );
  } catch {
    return null;
  }
}
