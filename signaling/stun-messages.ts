import { bytesOf } from './ip-address.ts';

/** The Binding method of STUN (RFC 8489), as far as a server without credentials needs it. */

const HEADER_BYTES = 20;
const BINDING_REQUEST = 0x0001;
const BINDING_SUCCESS = 0x0101;
const MAGIC_COOKIE = 0x2112a442;
const XOR_MAPPED_ADDRESS = 0x0020;

/** Checks the header (section 6.3). No attribute of a request changes the response. */
export function isBindingRequest(packet: Buffer): boolean {
  return (
    packet.length >= HEADER_BYTES &&
    packet.length % 4 === 0 &&
    packet.readUInt16BE(0) === BINDING_REQUEST &&
    packet.readUInt16BE(2) === packet.length - HEADER_BYTES &&
    packet.readUInt32BE(4) === MAGIC_COOKIE
  );
}

/** The response has only the address (section 14.2), so that a spoofed request is hardly amplified. */
export function bindingResponse(request: Buffer, address: string, port: number): Buffer {
  const bytes = bytesOf(address);
  const response = Buffer.alloc(HEADER_BYTES + 8 + bytes.length);
  response.writeUInt16BE(BINDING_SUCCESS, 0);
  response.writeUInt16BE(response.length - HEADER_BYTES, 2);
  // The cookie and the transaction id. They are also the mask of the address.
  request.copy(response, 4, 4, HEADER_BYTES);
  response.writeUInt16BE(XOR_MAPPED_ADDRESS, 20);
  response.writeUInt16BE(4 + bytes.length, 22);
  response.writeUInt16BE(bytes.length === 4 ? 1 : 2, 24);
  response.writeUInt16BE(port ^ (MAGIC_COOKIE >>> 16), 26);
  for (const [at, byte] of bytes.entries()) response[28 + at] = byte ^ request.readUInt8(4 + at);
  return response;
}
