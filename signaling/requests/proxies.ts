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
 * The IP address of a request's client. Each proxy appends its peer to `X-Forwarded-For`, and a client can write only
 * what comes before that. So the last untrusted entry is the client. Null: the socket has no address, as a Unix socket.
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

/** A proxy that adds no header shows too: a page with HTTPS cannot open a plain WebSocket to another machine. */
export function seemsProxied({ headers, socket }: IncomingMessage): boolean {
  if (PROXY_HEADERS.some((name) => name in headers)) return true;
  return headers.origin?.startsWith('https:') === true && !(socket instanceof TLSSocket);
}

/** Some proxies add the client's port, which differs for each connection. Null: the entry has no IP address. */
function addressIn(entry = ''): string | null {
  const address = entry.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
  return isIP(address) === 0 ? null : address;
}
