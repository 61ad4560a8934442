import { DecodeError, type Reader, type Writer } from '../../../core/common/bytes.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base/base64url.ts';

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

export function writeDescription(writer: Writer, description: Description): void {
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

export function readDescription(reader: Reader): Description {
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
