import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { TLSSocket } from 'node:tls';
import proxyAddr from 'proxy-addr';
import { limitKeyOf } from './ip-address.ts';

/** Whether an address belongs to a trusted proxy. Hop 0 is the one that has connected to the server. */
export type ProxyTrust = (address: string, hop: number) => boolean;

/** `proxy-addr` also reads `1` as the address 0.0.0.1, which would hide a number that was given as a string. */
const DIGITS = /^\d+$/;

const PROXY_HEADERS = ['x-forwarded-for', 'x-forwarded-host', 'x-real-ip', 'forwarded'];

/** Reads a number of proxies, or a list of their addresses. Null: the value is neither. */
export function parseTrust(proxies: unknown): ProxyTrust | null {
  if (typeof proxies === 'number') {
    return Number.isInteger(proxies) && proxies >= 1 ? (_address, hop) => hop < proxies : null;
  }
  const list: unknown = typeof proxies === 'string' ? proxies.split(',').map((one) => one.trim()) : proxies;
  if (!Array.isArray(list) || list.length === 0) return null;
  if (!list.every((one): one is string => typeof one === 'string' && !DIGITS.test(one))) return null;
  try {
    const isListed = proxyAddr.compile(list);
    return (entry, hop) => isListed(addressIn(entry) ?? entry, hop);
  } catch {
    return null;
  }
}

/**
 * Returns the client's IP address, or null if there is none, as on a Unix socket. Each proxy appends its peer to
 * `X-Forwarded-For`, so a client can forge only earlier entries. The last untrusted entry is therefore the client.
 */
export function clientAddressOf(request: IncomingMessage, trust: ProxyTrust | null): string | null {
  const named = trust === null ? undefined : proxyAddr(request, trust);
  return addressIn(named) ?? request.socket.remoteAddress ?? null;
}

/** The key under which a request's client counts for the limits of one address. */
export function clientKeyOf(request: IncomingMessage, trust: ProxyTrust | null): string {
  const address = clientAddressOf(request, trust);
  return address === null ? 'unknown' : limitKeyOf(address);
}

/** Also detects a TLS proxy that adds no header: an HTTPS page cannot open a plain WebSocket to another machine. */
export function seemsProxied({ headers, socket }: IncomingMessage): boolean {
  if (PROXY_HEADERS.some((name) => name in headers)) return true;
  return headers.origin?.startsWith('https:') === true && !(socket instanceof TLSSocket);
}

/** Some proxies add the client's port, which differs for each connection. Null: the entry has no IP address. */
function addressIn(entry = ''): string | null {
  const address = entry.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
  return isIP(address) === 0 ? null : address;
}
