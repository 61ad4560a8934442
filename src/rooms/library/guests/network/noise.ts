import { concatenate } from '../../../../core/common/bytes.ts';

/**
 * Noise_NK_25519_AESGCM_SHA256 (The Noise Protocol Framework, revision 34) on WebCrypto. The initiator knows the
 * responder's public key. The handshake is `-> e, es` and `<- e, ee`. A forged or corrupt message rejects the promise.
 */

export type Bytes = Uint8Array<ArrayBuffer>;

export interface KeyPair {
  readonly privateKey: CryptoKey;
  readonly publicKey: Bytes;
}

/** The result of a handshake. `payload` came with the other end's message. */
export interface TransportCiphers {
  readonly sending: Cipher;
  readonly receiving: Cipher;
  readonly payload: Bytes;
}

const PROTOCOL = 'Noise_NK_25519_AESGCM_SHA256';
const KEY_BYTES = 32;

/** The Noise CipherState (section 5.1). Each call uses the next nonce, so messages must be decrypted in order. */
export class Cipher {
  #nonce = 0n;

  constructor(
    private readonly subtle: SubtleCrypto,
    private readonly key: CryptoKey,
  ) {}

  async run(use: 'encrypt' | 'decrypt', bytes: Bytes, additionalData = new Uint8Array()): Promise<Bytes> {
    const iv = new DataView(new ArrayBuffer(12));
    iv.setBigUint64(4, this.#nonce);
    this.#nonce += 1n;
    return new Uint8Array(await this.subtle[use]({ name: 'AES-GCM', iv, additionalData }, this.key, bytes));
  }
}

/** Performs the initiator's handshake. `exchange` must send the first message and resolve with the response. */
export async function initiate(
  subtle: SubtleCrypto,
  prologue: Bytes,
  responder: Bytes,
  ephemeral: KeyPair,
  payload: Bytes,
  exchange: (message: Bytes) => Promise<Bytes>,
): Promise<TransportCiphers> {
  const state = await Handshake.start(subtle, prologue, responder);
  const answer = await exchange(await state.write(ephemeral, responder, payload));
  const received = await state.read(ephemeral, answer);
  const [sending, receiving] = await state.split();
  return { sending, receiving, payload: received };
}

/**
 * Performs the responder's handshake for the initiator's `message`. The caller must send back the returned `answer`.
 */
export async function respond(
  subtle: SubtleCrypto,
  prologue: Bytes,
  own: KeyPair,
  ephemeral: KeyPair,
  payload: Bytes,
  message: Bytes,
): Promise<TransportCiphers & { readonly answer: Bytes }> {
  const state = await Handshake.start(subtle, prologue, own.publicKey);
  const received = await state.read(own, message);
  const answer = await state.write(ephemeral, message.subarray(0, KEY_BYTES), payload);
  const [receiving, sending] = await state.split();
  return { sending, receiving, payload: received, answer };
}

/**
 * The Noise SymmetricState (section 5.2). `write` and `read` serve both messages of the NK pattern, because each
 * involves an ephemeral key, one Diffie-Hellman operation and a payload.
 */
class Handshake {
  #hash = new Uint8Array(KEY_BYTES);
  #chainingKey = this.#hash;

  private constructor(private readonly subtle: SubtleCrypto) {}

  static async start(subtle: SubtleCrypto, prologue: Bytes, responder: Bytes): Promise<Handshake> {
    const state = new Handshake(subtle);
    state.#hash.set(new TextEncoder().encode(PROTOCOL));
    await state.#mixHash(prologue);
    await state.#mixHash(responder);
    return state;
  }

  async write(ephemeral: KeyPair, other: Bytes, payload: Bytes): Promise<Bytes> {
    await this.#mixHash(ephemeral.publicKey);
    const cipher = await this.#mixKey(ephemeral, other);
    const sealed = await cipher.run('encrypt', payload, this.#hash);
    await this.#mixHash(sealed);
    return concatenate([ephemeral.publicKey, sealed]);
  }

  async read(own: KeyPair, message: Bytes): Promise<Bytes> {
    const other = message.subarray(0, KEY_BYTES);
    const sealed = message.subarray(KEY_BYTES);
    await this.#mixHash(other);
    const cipher = await this.#mixKey(own, other);
    const payload = await cipher.run('decrypt', sealed, this.#hash);
    await this.#mixHash(sealed);
    return payload;
  }

  async split(): Promise<[Cipher, Cipher]> {
    const [first, second] = await hkdf(this.subtle, this.#chainingKey, new Uint8Array());
    return Promise.all([cipherOf(this.subtle, first), cipherOf(this.subtle, second)]);
  }

  async #mixHash(bytes: Bytes): Promise<void> {
    this.#hash = new Uint8Array(await this.subtle.digest('SHA-256', concatenate([this.#hash, bytes])));
  }

  async #mixKey({ privateKey }: KeyPair, other: Bytes): Promise<Cipher> {
    const key = await this.subtle.importKey('raw', other, 'X25519', true, []);
    const shared = await this.subtle.deriveBits({ name: 'X25519', public: key }, privateKey, 8 * KEY_BYTES);
    const [chainingKey, cipherKey] = await hkdf(this.subtle, this.#chainingKey, new Uint8Array(shared));
    this.#chainingKey = chainingKey;
    return cipherOf(this.subtle, cipherKey);
  }
}

async function cipherOf(subtle: SubtleCrypto, key: Bytes): Promise<Cipher> {
  return new Cipher(subtle, await subtle.importKey('raw', key, 'AES-GCM', false, ['encrypt', 'decrypt']));
}

/**
 * The Noise HKDF function (section 4.3). It is built from HMAC because `split` passes empty key material, which
 * WebCrypto's own HKDF would have to import as a key.
 */
async function hkdf(subtle: SubtleCrypto, chainingKey: Bytes, material: Bytes): Promise<[Bytes, Bytes]> {
  const key = await hmac(subtle, chainingKey, material);
  const first = await hmac(subtle, key, Uint8Array.of(1));
  return [first, await hmac(subtle, key, Uint8Array.of(...first, 2))];
}

async function hmac(subtle: SubtleCrypto, secret: Bytes, bytes: Bytes): Promise<Bytes> {
  const key = await subtle.importKey('raw', secret, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
  return new Uint8Array(await subtle.sign('HMAC', key, bytes));
}
