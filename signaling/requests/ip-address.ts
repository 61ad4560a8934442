import { isIPv4 } from 'node:net';

/** The first twelve bytes of an IPv6 address that stands for an IPv4 address. */
const MAPPED_IPV4 = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/**
 * The 4 or 16 bytes of a valid IP address. A socket for both families reports an IPv4 address as `::ffff:192.0.2.7`. A
 * link-local address ends with `%eth0`.
 */
export function bytesOf(address: string): number[] {
  const plain = address.replace(/%.*$/, '');
  if (isIPv4(plain)) return plain.split('.').map(Number);
  const [head = [], tail = []] = plain.split('::').map((half) => half.match(/[^:]+/g)?.flatMap(bytesOfGroup));
  const bytes = [...head, ...new Array<number>(16 - head.length - tail.length).fill(0), ...tail];
  return MAPPED_IPV4.every((byte, at) => bytes[at] === byte) ? bytes.slice(MAPPED_IPV4.length) : bytes;
}

/** The key for per-address limits. For IPv6 it is the /64 prefix, because a client can use any address in it. */
export function limitKeyOf(address: string): string {
  return bytesOf(address).slice(0, 8).join('.');
}

function bytesOfGroup(group: string): number[] {
  if (isIPv4(group)) return bytesOf(group);
  const value = parseInt(group, 16);
  return [value >> 8, value & 0xff];
}
