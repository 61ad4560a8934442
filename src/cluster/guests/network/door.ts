import { toBase64Url } from '../../../runtime/base64url.ts';
import { ClusterError } from '../../cluster-error.ts';
import type { Door } from './network.ts';

/**
 * A door's secret is an X25519 private key. Its address is the hash of the room's key, followed by the public key. The
 * room's key is a hash of the secret. A member shows it to the signaling server, which learns nothing else from it.
 */

const DIGEST_BYTES = 16;
const DIGEST_CHARS = 22;

export async function digest(text: string): Promise<string> {
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text));
  return toBase64Url(new Uint8Array(hash, 0, DIGEST_BYTES));
}

export async function createDoor(): Promise<Door> {
  const { privateKey } = await createKeyPair();
  const { d: secret = '', x: publicKey = '' } = await crypto.subtle.exportKey('jwk', privateKey);
  return { address: (await digest(await roomKeyOf(secret))) + publicKey, secret };
}

export async function roomKeyOf(secret: string): Promise<string> {
  return digest(`tabraft 1 room key ${secret}`);
}

export function splitAddress(address: string): [roomHash: string, publicKey: string] {
  return [address.slice(0, DIGEST_CHARS), address.slice(DIGEST_CHARS)];
}

/** Rejects with `not-running` in a browser that lacks X25519. */
export async function createKeyPair(): Promise<CryptoKeyPair> {
  try {
    return (await crypto.subtle.generateKey('X25519', true, ['deriveBits'])) as CryptoKeyPair;
  } catch (cause) {
    const problem = 'Guests need X25519 in crypto.subtle, which this browser lacks: it may be too old.';
    throw new ClusterError('not-running', 'failed', problem, { cause });
  }
}
