import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { TLSSocket } from 'node:tls';
import proxyAddr from 'proxy-addr';
import { limitKeyOf } from './ip-address.ts';

/** Whether an address belongs to a trusted proxy. Hop 0 is the one that has connected to the server. */
export type ProxyTrust = (address: string, hop: number) => boolean;

/** Matches a proxy count given as a string. We reject it, because `proxy-addr` reads "1" as the address 0.0.0.1. */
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

/** The key under which the request's client is counted for per-address limits. */
export function clientKeyOf(request: IncomingMessage, trust: ProxyTrust | null): string {
  const address = clientAddressOf(request, trust);
  return address === null ? 'unknown' : limitKeyOf(address);
}

/**
 * Whether the request appears to have passed through a proxy. An HTTPS origin on a plain socket also indicates one,
 * because an HTTPS page cannot open an unencrypted WebSocket to another machine.
 */
export function seemsProxied({ headers, socket }: IncomingMessage): boolean {
  if (PROXY_HEADERS.some((name) => name in headers)) return true;
  return headers.origin?.startsWith('https:') === true && !(socket instanceof TLSSocket);
}

/** The IP address in an `X-Forwarded-For` entry, without the port that some proxies add. Null if there is none. */
function addressIn(entry = ''): string | null {
  const address = entry.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
  return isIP(address) === 0 ? null : address;
}
