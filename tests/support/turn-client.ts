import { createHash, createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

// The part of STUN (RFC 8489) and TURN (RFC 8656, RFC 6062) that requests an allocation.
const ALLOCATE = 0x0003;
const MAGIC_COOKIE = 0x2112a442;
const HEADER_BYTES = 20;
const INTEGRITY_BYTES = 24;
const TYPES = { username: 0x06, integrity: 0x08, error: 0x09, realm: 0x14, nonce: 0x15, transport: 0x19 };
const PROTOCOLS = { tcp: 6, udp: 17 };

/** Requests a relay from a TURN server on this machine. Resolves with the error code, or with `allocated`. */
export async function allocate(
  port: number,
  protocol: keyof typeof PROTOCOLS,
  { username, credential }: { username: string; credential: string },
): Promise<number | 'allocated'> {
  const socket = connect(port, '127.0.0.1');
  try {
    const transport = attribute(TYPES.transport, Buffer.of(PROTOCOLS[protocol], 0, 0, 0));
    const challenge = await exchange(socket, request([transport], 0));
    const realm = challenge.get(TYPES.realm);
    const nonce = challenge.get(TYPES.nonce);
    if (realm === undefined || nonce === undefined) throw new Error('The server requires no credentials.');
    const user = attribute(TYPES.username, Buffer.from(username));
    const unsigned = request(
      [transport, user, attribute(TYPES.realm, realm), attribute(TYPES.nonce, nonce)],
      INTEGRITY_BYTES,
    );
    const key = createHash('md5').update(`${username}:${realm.toString()}:${credential}`).digest();
    const integrity = attribute(TYPES.integrity, createHmac('sha1', key).update(unsigned).digest());
    const error = (await exchange(socket, Buffer.concat([unsigned, integrity]))).get(TYPES.error);
    return error === undefined ? 'allocated' : 100 * error.readUInt8(2) + error.readUInt8(3);
  } finally {
    socket.destroy();
  }
}

function request(attributes: readonly Buffer[], followingBytes: number): Buffer {
  const message = Buffer.concat([randomBytes(HEADER_BYTES), ...attributes]);
  message.writeUInt16BE(ALLOCATE, 0);
  message.writeUInt16BE(message.length - HEADER_BYTES + followingBytes, 2);
  message.writeUInt32BE(MAGIC_COOKIE, 4);
  return message;
}

function attribute(type: number, value: Buffer): Buffer {
  const bytes = Buffer.alloc(4 + padded(value.length));
  bytes.writeUInt16BE(type, 0);
  bytes.writeUInt16BE(value.length, 2);
  value.copy(bytes, 4);
  return bytes;
}

/** Resolves with the attributes of the response, which is small enough to arrive in one segment. */
async function exchange(socket: Socket, message: Buffer): Promise<Map<number, Buffer>> {
  socket.write(message);
  const [response] = (await once(socket, 'data')) as [Buffer];
  const attributes = new Map<number, Buffer>();
  for (let at = HEADER_BYTES; at < response.length;) {
    const length = response.readUInt16BE(at + 2);
    attributes.set(response.readUInt16BE(at), response.subarray(at + 4, at + 4 + length));
    at += 4 + padded(length);
  }
  return attributes;
}

function padded(length: number): number {
  return 4 * Math.ceil(length / 4);
}
