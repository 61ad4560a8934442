import { concatenate, DecodeError, encoded, Reader } from '../../../core/common/bytes.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';
import { readDescription, writeDescription, type Description } from './description.ts';
import { sealBytes, unsealBytes, type ClusterKeys } from '../../../tab/index.ts';

/**
 * The codes that connect two devices without a signaling server. One device shows an offer, and the other shows an
 * answer. Users type or scan them, so they use Crockford's base 32, whose capital letters and digits are hard to
 * confuse and compact in a QR code.
 */
export type PairingMessage =
  | {
      readonly kind: 'offer';
      readonly page: string;
      readonly endsAtMs: number;
      readonly description: Description;
    }
  /** `to` is the id of the offer being answered. */
  | {
      readonly kind: 'answer';
      readonly page: string;
      readonly to: string;
      readonly description: Description;
    };

/** `damaged`: not a code, or mistyped. `foreign`: intact, but encrypted with another cluster's secret. */
export type ReadCode = PairingMessage | { readonly kind: 'damaged' } | { readonly kind: 'foreign' };

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const PAGE_BYTES = 16;
const OFFER_ID_BYTES = 4;
const CHECK_BYTES = 2;
const OFFER = 1;
const ANSWER = 2;
/** Separates pairing codes from signaling messages, which are encrypted with the same key. */
const ENVELOPE = { from: 'pairing', to: 'pairing' };

/** Derives an offer's id from its certificate fingerprint, which is unique to each connection. */
export function offerIdOf({ fingerprint }: Description): string {
  return toBase64Url(fingerprint.subarray(0, OFFER_ID_BYTES));
}

export async function writeCode(keys: ClusterKeys, message: PairingMessage): Promise<string> {
  const plain = encoded((writer) => {
    writer.byte(message.kind === 'offer' ? OFFER : ANSWER);
    writer.raw(bytesOf(message.page));
    if (message.kind === 'offer') writer.word(Math.round(message.endsAtMs / 1000));
    else writer.raw(bytesOf(message.to));
    writeDescription(writer, message.description);
  });
  const sealed = await sealBytes(keys, ENVELOPE, plain);
  return toBase32(concatenate([sealed, await checkOf(sealed)], sealed.length + CHECK_BYTES));
}

export async function readCode(keys: ClusterKeys, text: string): Promise<ReadCode> {
  const bytes = fromBase32(text);
  const sealed = bytes.slice(0, -CHECK_BYTES);
  if (sealed.length === 0 || toBase64Url(await checkOf(sealed)) !== toBase64Url(bytes.slice(-CHECK_BYTES)))
    return { kind: 'damaged' };
  const plain = await unsealBytes(keys, ENVELOPE, sealed);
  if (plain === null) return { kind: 'foreign' };
  try {
    return readMessage(new Reader(plain));
  } catch (error) {
    if (error instanceof DecodeError) return { kind: 'damaged' }; // a later release may use another format
    throw error;
  }
}

function readMessage(reader: Reader): PairingMessage {
  const kind = reader.byte();
  const page = toBase64Url(readBytes(reader, PAGE_BYTES));
  if (kind === OFFER) {
    const endsAtMs = (reader.word() >>> 0) * 1000;
    return { kind: 'offer', page, endsAtMs, description: readDescription(reader) };
  }
  if (kind !== ANSWER) throw new DecodeError('an unknown kind of code');
  const to = toBase64Url(readBytes(reader, OFFER_ID_BYTES));
  return { kind: 'answer', page, to, description: readDescription(reader) };
}

function readBytes(reader: Reader, length: number): Uint8Array {
  return Uint8Array.from({ length }, () => reader.byte());
}

function bytesOf(id: string): Uint8Array {
  const bytes = fromBase64Url(id);
  if (bytes === null) throw new Error('an id is base64url');
  return bytes;
}

/** A checksum that distinguishes a mistyped code from another cluster's code, since neither can be decrypted. */
async function checkOf(sealed: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.digest('SHA-256', sealed)).subarray(0, CHECK_BYTES);
}

function toBase32(bytes: Uint8Array): string {
  let text = '';
  let bits = 0;
  let rest = 0;
  for (const byte of bytes) {
    rest = (rest << 8) | byte;
    for (bits += 8; bits >= 5; bits -= 5) text += ALPHABET.charAt((rest >> (bits - 5)) & 31);
    rest &= 0xff;
  }
  return bits === 0 ? text : text + ALPHABET.charAt((rest << (5 - bits)) & 31);
}

/**
 * Decodes base 32, allowing lower case, spaces, hyphens and letters that look like digits. Returns an empty array if
 * the input contains any other invalid character.
 */
function fromBase32(text: string): Uint8Array<ArrayBuffer> {
  const bytes: number[] = [];
  let bits = 0;
  let rest = 0;
  for (const char of text.toUpperCase().replace(/[\s-]/g, '').replaceAll('O', '0').replace(/[IL]/g, '1')) {
    const digit = ALPHABET.indexOf(char);
    if (digit < 0) return new Uint8Array();
    rest = ((rest << 5) | digit) & 0xfff;
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes.push((rest >> bits) & 0xff);
  }
  return Uint8Array.from(bytes);
}
