import { concatenate, DecodeError, encoded, Reader, type Writer } from '../../../core/common/bytes.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';
import { sealBytes, unsealBytes, type ClusterKeys } from '../../../tab/index.ts';

/**
 * The parts of a WebRTC session description that vary between connections. They fit in about 80 bytes, whereas the full
 * SDP has about 500 characters, most of which are the same for every data channel connection.
 */
export interface Description {
  readonly fragment: string;
  readonly password: string;
  /** The SHA-256 hash of the certificate. */
  readonly fingerprint: Uint8Array;
  readonly candidates: readonly Candidate[];
}

interface Candidate {
  readonly kind: CandidateKind;
  /** An IP address or an mDNS name. */
  readonly address: string;
  readonly port: number;
}

const KINDS = ['host', 'srflx', 'relay'] as const;
type CandidateKind = (typeof KINDS)[number];

/** The ICE type preference of each kind of candidate. Higher is better (RFC 8445, section 5.1.2.2). */
const PREFERENCE: Readonly<Record<CandidateKind, number>> = { host: 126, srflx: 100, relay: 0 };
/** More ICE candidates would make the QR code too large to scan. Browsers list the best ones first. */
const MAX_CANDIDATES = 6;
const FINGERPRINT_BYTES = 32;
const MAX_NAME_BYTES = 64;
const MDNS_NAME = /^([0-9a-f]{8})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{12})\.local$/;
const IPV4 = /^\d{1,3}(\.\d{1,3}){3}$/;

/** How an address is encoded. */
const AddressForm = { ipv4: 0, mdns: 1, text: 2 } as const;

/** Returns null if the SDP lacks ICE credentials, a SHA-256 fingerprint or a usable candidate. */
export function parseDescription(sdp: string): Description | null {
  const valueOf = (name: string): string | undefined =>
    new RegExp(`^a=${name}:(.+)$`, 'm').exec(sdp)?.[1]?.trim();
  const fragment = valueOf('ice-ufrag');
  const password = valueOf('ice-pwd');
  const hash = /^sha-256 ([0-9A-F:]+)$/i.exec(valueOf('fingerprint') ?? '')?.[1];
  const candidates = [...sdp.matchAll(/^a=candidate:(.+)$/gm)].flatMap(([, line = '']) => candidateOf(line));
  if (fragment === undefined || password === undefined || hash === undefined || candidates.length === 0)
    return null;
  return {
    fragment,
    password,
    fingerprint: Uint8Array.from(hash.split(':'), (byte) => Number.parseInt(byte, 16)),
    candidates: candidates.slice(0, MAX_CANDIDATES),
  };
}

/** Parses an ICE candidate. Skips TCP candidates, which offer no path between two browsers that UDP lacks. */
function candidateOf(line: string): Candidate[] {
  const [, , protocol = '', , address = '', port, , kind] = line.trim().split(/\s+/);
  const known = KINDS.find((each) => each === kind);
  if (protocol.toLowerCase() !== 'udp' || known === undefined) return [];
  return [{ kind: known, address, port: Number(port) }];
}

export function toSdp(
  { fragment, password, fingerprint, candidates }: Description,
  isOffer: boolean,
): string {
  const hash = Array.from(fingerprint, (byte) => byte.toString(16).padStart(2, '0').toUpperCase()).join(':');
  return [
    'v=0',
    'o=- 1 1 IN IP4 127.0.0.1',
    's=-',
    't=0 0',
    'a=group:BUNDLE 0',
    'm=application 9 UDP/DTLS/SCTP webrtc-datachannel',
    'c=IN IP4 0.0.0.0',
    ...candidates.map(({ kind, address, port }, at) => {
      const priority = PREFERENCE[kind] * 2 ** 24 + (65_535 - at) * 2 ** 8 + 255;
      const base = kind === 'host' ? '' : ' raddr 0.0.0.0 rport 0';
      return `a=candidate:${at + 1} 1 udp ${priority} ${address} ${port} typ ${kind}${base}`;
    }),
    `a=ice-ufrag:${fragment}`,
    `a=ice-pwd:${password}`,
    `a=fingerprint:sha-256 ${hash}`,
    `a=setup:${isOffer ? 'actpass' : 'active'}`,
    'a=mid:0',
    'a=sctp-port:5000',
    'a=max-message-size:262144',
    '',
  ].join('\r\n');
}

function writeDescription(writer: Writer, description: Description): void {
  writeIceText(writer, description.fragment);
  writeIceText(writer, description.password);
  writer.raw(description.fingerprint);
  writer.byte(description.candidates.length);
  for (const { kind, address, port } of description.candidates) {
    const bytes = bytesOfAddress(address);
    writer.byte(KINDS.indexOf(kind) * 4 + bytes.form);
    if (bytes.form === AddressForm.text) writer.text(address);
    else writer.raw(bytes.raw);
    writer.byte(port >> 8);
    writer.byte(port & 255);
  }
}

function readDescription(reader: Reader): Description {
  const fragment = readIceText(reader);
  const password = readIceText(reader);
  const fingerprint = readRaw(reader, FINGERPRINT_BYTES);
  const candidates = Array.from({ length: reader.count(MAX_CANDIDATES) }, (): Candidate => {
    const head = reader.byte();
    const kind = KINDS[head >> 2];
    if (kind === undefined) throw new DecodeError('an unknown kind of candidate');
    const address = readAddress(reader, head & 3);
    return { kind, address, port: reader.byte() * 256 + reader.byte() };
  });
  return { fragment, password, fingerprint, candidates };
}

/** ICE credentials use the base64 alphabet, so four characters fit in three bytes. */
function writeIceText(writer: Writer, text: string): void {
  const padded = text.padEnd(Math.ceil(text.length / 4) * 4, 'A');
  const bytes = fromBase64Url(padded.replaceAll('+', '-').replaceAll('/', '_'));
  if (bytes === null) throw new Error('the browser’s ICE credentials have unexpected characters');
  writer.byte(text.length);
  writer.raw(bytes);
}

function readIceText(reader: Reader): string {
  const length = reader.byte();
  const bytes = readRaw(reader, Math.ceil(length / 4) * 3);
  return toBase64Url(bytes).replaceAll('-', '+').replaceAll('_', '/').slice(0, length);
}

function readRaw(reader: Reader, length: number): Uint8Array {
  return Uint8Array.from({ length }, () => reader.byte());
}

type AddressBytes =
  | { readonly form: typeof AddressForm.ipv4 | typeof AddressForm.mdns; readonly raw: Uint8Array }
  | { readonly form: typeof AddressForm.text };

function bytesOfAddress(address: string): AddressBytes {
  if (IPV4.test(address)) return { form: AddressForm.ipv4, raw: Uint8Array.from(address.split('.'), Number) };
  const hex = MDNS_NAME.exec(address)?.slice(1).join('');
  if (hex === undefined) return { form: AddressForm.text };
  const pairs = hex.match(/../g) ?? [];
  return { form: AddressForm.mdns, raw: Uint8Array.from(pairs, (pair) => Number.parseInt(pair, 16)) };
}

function readAddress(reader: Reader, form: number): string {
  if (form === AddressForm.ipv4) return readRaw(reader, 4).join('.');
  if (form === AddressForm.text) {
    const text = reader.text(MAX_NAME_BYTES);
    // Restrict the characters, because the address is inserted into a line of SDP.
    if (!/^[0-9A-Za-z.:%-]+$/.test(text)) throw new DecodeError('an invalid address');
    return text;
  }
  if (form !== AddressForm.mdns) throw new DecodeError('an unknown form of address');
  const hex = Array.from(readRaw(reader, 16), (byte) => byte.toString(16).padStart(2, '0')).join('');
  return `${hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}.local`;
}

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
