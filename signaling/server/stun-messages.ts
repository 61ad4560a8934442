import { bytesOf } from '../requests/ip-address.ts';

/** The Binding method of STUN (RFC 8489), as far as a server without credentials needs it. */

const HEADER_BYTES = 20;
const ATTRIBUTE_HEADER_BYTES = 4;
const BINDING_REQUEST = 0x0001;
const BINDING_SUCCESS = 0x0101;
const BINDING_ERROR = 0x0111;
const MAGIC_COOKIE = 0x2112a442;

const MESSAGE_INTEGRITY = 0x0008;
const ERROR_CODE = 0x0009;
const UNKNOWN_ATTRIBUTES = 0x000a;
const MESSAGE_INTEGRITY_SHA256 = 0x001c;
const XOR_MAPPED_ADDRESS = 0x0020;
/** Attribute types below this value are comprehension-required (section 14). */
const FIRST_OPTIONAL = 0x8000;
/** The comprehension-required attributes defined in section 18.3. The server accepts and ignores them. */
const KNOWN = new Set([0x01, 0x06, 0x08, 0x09, 0x0a, 0x14, 0x15, 0x1c, 0x1d, 0x1e, 0x20]);

/** Error 420, as its class and its number. It has no reason phrase, to keep the response short. */
const UNKNOWN_ATTRIBUTE_ERROR = Buffer.from([0, 0, 4, 20]);

export interface BindingRequest {
  /** The cookie and the transaction id. */
  readonly id: Buffer;
  /** The comprehension-required attribute types that the server does not know. */
  readonly unknownTypes: readonly number[];
}

/** Null: the packet is malformed or another message, and gets no response (section 6.3). */
export function parseBindingRequest(packet: Buffer): BindingRequest | null {
  const types = hasBindingHeader(packet) ? attributeTypesIn(packet) : null;
  if (types === null) return null;
  // A receiver ignores the attributes after the proof of integrity (section 9).
  const proofAt = types.findIndex((type) => type === MESSAGE_INTEGRITY || type === MESSAGE_INTEGRITY_SHA256);
  const heeded = proofAt === -1 ? types : types.slice(0, proofAt);
  const unknownTypes = heeded.filter((type) => type < FIRST_OPTIONAL && !KNOWN.has(type));
  return { id: packet.subarray(4, HEADER_BYTES), unknownTypes: [...new Set(unknownTypes)] };
}

/** The response has only what section 6.3.1 requires, so that a spoofed request is hardly amplified. */
export function bindingResponse({ id, unknownTypes }: BindingRequest, address: string, port: number): Buffer {
  if (unknownTypes.length > 0) {
    const error = attribute(ERROR_CODE, UNKNOWN_ATTRIBUTE_ERROR);
    return message(BINDING_ERROR, id, [error, attribute(UNKNOWN_ATTRIBUTES, words(unknownTypes))]);
  }
  const masked = Buffer.from(bytesOf(address).map((byte, at) => byte ^ id.readUInt8(at)));
  const family = masked.length === 4 ? 1 : 2;
  const mapped = Buffer.concat([words([family, port ^ (MAGIC_COOKIE >>> 16)]), masked]);
  return message(BINDING_SUCCESS, id, [attribute(XOR_MAPPED_ADDRESS, mapped)]);
}

function hasBindingHeader(packet: Buffer): boolean {
  return (
    packet.length >= HEADER_BYTES &&
    packet.length % 4 === 0 &&
    packet.readUInt16BE(0) === BINDING_REQUEST &&
    packet.readUInt16BE(2) === packet.length - HEADER_BYTES &&
    packet.readUInt32BE(4) === MAGIC_COOKIE
  );
}

/** Null: an attribute is longer than the rest of the packet. */
function attributeTypesIn(packet: Buffer): number[] | null {
  const types: number[] = [];
  let at = HEADER_BYTES;
  while (at < packet.length) {
    types.push(packet.readUInt16BE(at));
    at += ATTRIBUTE_HEADER_BYTES + padded(packet.readUInt16BE(at + 2));
  }
  return at === packet.length ? types : null;
}

function message(type: number, id: Buffer, attributes: readonly Buffer[]): Buffer {
  const body = Buffer.concat(attributes);
  return Buffer.concat([words([type, body.length]), id, body]);
}

function attribute(type: number, value: Buffer): Buffer {
  const padding = Buffer.alloc(padded(value.length) - value.length);
  return Buffer.concat([words([type, value.length]), value, padding]);
}

/** Writes each number in 16 bits, the high byte first. */
function words(values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}

function padded(lengthBytes: number): number {
  return Math.ceil(lengthBytes / 4) * 4;
}
