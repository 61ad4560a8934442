import { GUEST_ROOM_PREFIX } from '../../../../../signaling/protocol/messages.ts';
import { fromBase64Url, toBase64Url } from '../../../../shared/base/base64url.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { WebCrypto } from '../../../../tab/net/web.ts';
import type { GuestKeys } from './network.ts';
import type { Bytes, KeyPair } from './noise.ts';

/**
 * Derives the keys with which guests find and authenticate members.
 *
 * - `GuestKeys.secret` is an X25519 private key.
 * - The room key is a hash of the secret. Members present it to the signaling server, which cannot recover the secret.
 * - `GuestKeys.address` is the hash of the room key, followed by the X25519 public key.
 */

const DIGEST_BYTES = 16;
const DIGEST_CHARS = 22;

export async function digest(crypto: WebCrypto, text: string): Promise<string> {
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text));
  return toBase64Url(new Uint8Array(hash, 0, DIGEST_BYTES));
}

export async function createGuestKeys(crypto: WebCrypto): Promise<GuestKeys> {
  const { privateKey, publicKey } = await createKeyPair(crypto);
  const { d: secret = '' } = await crypto.subtle.exportKey('jwk', privateKey);
  const room = await digest(crypto, await roomKeyOf(crypto, secret));
  return { address: room + toBase64Url(publicKey), secret };
}

export async function roomKeyOf(crypto: WebCrypto, secret: string): Promise<string> {
  return digest(crypto, `tabraft 1 room key ${secret}`);
}

export function roomOf(address: string): string {
  return GUEST_ROOM_PREFIX + address.slice(0, DIGEST_CHARS);
}

/** Extracts the public key from an address. If the address is corrupt, every handshake with the result fails. */
export function publicKeyOf(address: string): Bytes {
  return fromBase64Url(address.slice(DIGEST_CHARS)) ?? new Uint8Array();
}

export async function keyPairOf(crypto: WebCrypto, { address, secret }: GuestKeys): Promise<KeyPair> {
  const key = { kty: 'OKP', crv: 'X25519', x: address.slice(DIGEST_CHARS), d: secret };
  const privateKey = await crypto.subtle.importKey('jwk', key, 'X25519', false, ['deriveBits']);
  return { privateKey, publicKey: publicKeyOf(address) };
}

/** Returns the Noise prologue. Both ends must use the same one, so a handshake between different apps fails. */
export function prologueOf(app: string): Bytes {
  return new TextEncoder().encode(`tabraft 1 guests of app ${app}`);
}

/** Rejects with `not-running` if the browser lacks X25519, because handshakes would otherwise fail silently. */
export async function checkX25519(crypto: WebCrypto): Promise<void> {
  await createKeyPair(crypto);
}

export async function createKeyPair(crypto: WebCrypto): Promise<KeyPair> {
  try {
    const pair = await crypto.subtle.generateKey('X25519', true, ['deriveBits']);
    return { ...pair, publicKey: new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey)) };
  } catch (cause) {
    const problem = 'Guests need X25519 in crypto.subtle. This browser is too old.';
    throw new ClusterError('not-running', 'failed', problem, { cause });
  }
}
