import { concatenate } from '../../../core/common/bytes.ts';
import {
  deriveCircuitKey,
  sealBytes,
  unsealBytes,
  type ClusterKeys,
  type SignalEnvelope,
} from '../../net/secret.ts';

type Bytes = Uint8Array<ArrayBuffer>;

export type CircuitKeys = readonly [sending: CryptoKey, receiving: CryptoKey];

/** Guests use X25519, but members also run in browsers that lack it (docs/browsers.md). */
const CURVE = { name: 'ECDH', namedCurve: 'P-256' };
const SHARED_BYTES = 32;
/** The size of the random nonce that release 2.0.0 sends as its share. */
const NONCE_BYTES = 16;

/** False if the share is a nonce from release 2.0.0, or the server has replaced it with one. */
export function hasEphemeralKey(share: Bytes): boolean {
  return share.length !== NONCE_BYTES;
}

/**
 * One end of a circuit's key agreement (docs/decisions/network.md). Each end sends a *share*: an ephemeral public key,
 * sealed with the cluster's key so that the server cannot substitute its own. The circuit's keys depend on the cluster's
 * secret, the Diffie-Hellman secret and both shares.
 *
 * Release 2.0.0 treats a share of any length as a nonce, so a circuit with it only omits the Diffie-Hellman secret. The
 * server cannot make two newer pages do that. It would have to give each of them a nonce, and their salts would then
 * differ, because each contains the page's own, longer share.
 */
export class CircuitHandshake {
  readonly share: Promise<Bytes>;
  readonly #pair: Promise<CryptoKeyPair>;

  constructor(
    private readonly keys: ClusterKeys,
    private readonly envelope: SignalEnvelope,
    private readonly isInitiator: boolean,
  ) {
    const { subtle } = keys.crypto;
    this.#pair = subtle.generateKey(CURVE, false, ['deriveBits']);
    this.share = this.#pair.then(async ({ publicKey }) =>
      sealBytes(keys, envelope, new Uint8Array(await subtle.exportKey('raw', publicKey))),
    );
  }

  /** Derives the keys from the other page's share. If that is forged, nobody else has them, so no record decrypts. */
  async agree(other: Bytes): Promise<CircuitKeys> {
    const { keys, envelope } = this;
    const back = { from: envelope.to, to: envelope.from };
    const own = await this.share;
    const salt = concatenate(this.isInitiator ? [own, other] : [other, own]);
    const shared = hasEphemeralKey(other)
      ? ((await this.#sharedSecret(back, other)) ?? keys.crypto.getRandomValues(new Uint8Array(SHARED_BYTES)))
      : new Uint8Array();
    return Promise.all([
      deriveCircuitKey(keys, envelope, salt, shared),
      deriveCircuitKey(keys, back, salt, shared),
    ]);
  }

  /** Returns the Diffie-Hellman secret, or null if the share is forged. */
  async #sharedSecret(back: SignalEnvelope, share: Bytes): Promise<Bytes | null> {
    const { subtle } = this.keys.crypto;
    const raw = await unsealBytes(this.keys, back, share);
    // A signal is sealed in the same way, so the server can present one as a share. It is not a point on the curve.
    const publicKey = raw && (await subtle.importKey('raw', raw, CURVE, true, []).catch(() => null));
    if (publicKey === null) return null;
    const { privateKey } = await this.#pair;
    const how = { name: CURVE.name, public: publicKey };
    return new Uint8Array(await subtle.deriveBits(how, privateKey, 8 * SHARED_BYTES));
  }
}
