import * as v from 'valibot';
import { SECRET_BYTES } from '../../../tab/index.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';

/**
 * Authenticates the teacher's messages. The class secret alone cannot do that, because all followers know it. The
 * teacher's page therefore signs each message with a private key, and the secret is a hash of the public key.
 */

const KEY = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNATURE = { name: 'ECDSA', hash: 'SHA-256' } as const;

const Bytes = v.pipe(v.string(), v.regex(/^[\w-]+$/), v.maxLength(200));
const SignedSchema = v.object({
  type: v.literal('signed'),
  text: v.string(),
  key: Bytes,
  signature: Bytes,
});
export type Signed = v.InferOutput<typeof SignedSchema>;

/** The signed content of a teacher's message. */
const ContentSchema = v.object({
  /** Increases with each message, to prevent replay. */
  number: v.pipe(v.number(), v.safeInteger(), v.minValue(1)),
  /** The recipient's page id, or null for the whole class. */
  to: v.nullable(v.string()),
  message: v.looseObject({}),
});
type Content = v.InferOutput<typeof ContentSchema>;

/** Signs what a teacher's page sends. */
export class TeacherKey {
  #number = 0;

  private constructor(
    private readonly pair: CryptoKeyPair,
    private readonly publicKey: Uint8Array<ArrayBuffer>,
    /** The secret of the class. */
    readonly secret: string,
  ) {}

  static async create(): Promise<TeacherKey> {
    const pair = await crypto.subtle.generateKey(KEY, false, ['sign', 'verify']);
    const publicKey = new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey));
    return new TeacherKey(pair, publicKey, await secretOf(publicKey));
  }

  async sign(message: object, to: string | null = null): Promise<Signed> {
    this.#number += 1;
    const text = JSON.stringify({ number: this.#number, to, message });
    const signature = await crypto.subtle.sign(
      SIGNATURE,
      this.pair.privateKey,
      new TextEncoder().encode(text),
    );
    return {
      type: 'signed',
      text,
      key: toBase64Url(this.publicKey),
      signature: toBase64Url(new Uint8Array(signature)),
    };
  }
}

export function parseSigned(message: object): Signed | null {
  const parsed = v.safeParse(SignedSchema, message);
  return parsed.success ? parsed.output : null;
}

/** Verifies the teacher's messages to one page, and rejects replays. */
export class TeacherVerifier {
  #lastNumber = 0;

  constructor(
    private readonly secret: string,
    private readonly page: string,
  ) {}

  /** Returns the verified message, or null if it is not from the teacher, is for another page, or is a replay. */
  async open(signed: Signed): Promise<object | null> {
    const content = await this.#verified(signed).catch(() => null); // invalid key or JSON
    if (content === null || content.number <= this.#lastNumber) return null;
    if (content.to !== null && content.to !== this.page) return null;
    this.#lastNumber = content.number;
    return content.message;
  }

  async #verified({ text, key, signature }: Signed): Promise<Content | null> {
    const publicKey = fromBase64Url(key);
    const bytes = fromBase64Url(signature);
    if (publicKey === null || bytes === null || (await secretOf(publicKey)) !== this.secret) return null;
    const teacher = await crypto.subtle.importKey('raw', publicKey, KEY, false, ['verify']);
    const isSigned = await crypto.subtle.verify(SIGNATURE, teacher, bytes, new TextEncoder().encode(text));
    const parsed = v.safeParse(ContentSchema, isSigned ? JSON.parse(text) : null);
    return parsed.success ? parsed.output : null;
  }
}

async function secretOf(publicKey: Uint8Array<ArrayBuffer>): Promise<string> {
  const digest = await crypto.subtle.digest('SHA-256', publicKey);
  return toBase64Url(new Uint8Array(digest, 0, SECRET_BYTES));
}
