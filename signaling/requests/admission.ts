import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { originOf } from '../../src/shared/config/page-origin.ts';
import type { ServerLog } from './log.ts';
import type { RefusalCode } from '../protocol/messages.ts';
import { parseTarget } from './request-target.ts';

/** Why a request is rejected. The reason says what to configure. */
export interface JoinRejection {
  readonly code: RefusalCode;
  readonly reason: string;
}

interface AdmissionOptions {
  /** The pages that may use the server besides its own: origins, or `*` for all. Read for each request. */
  readonly origins: () => readonly string[];
  /**
   * The names under which the server is known, besides those of this machine and of `origins`. `.example.org` includes the
   * subdomains. Null: any, because an app's server cannot know its public names.
   */
  readonly names: readonly string[] | null;
  /** Advice on how to add an origin to the list. It ends a sentence of the rejection. */
  readonly advice: (origin: string) => string;
  /** Returns advice on how to allow a host name. If absent, the advice is to allow the corresponding origin. */
  readonly nameAdvice?: (name: string) => string;
  readonly log: ServerLog;
}

/** Limits on the number of rejections logged, and on the length of the client-supplied strings that they quote. */
const MAX_LOGGED = 20;
const MAX_SHOWN = 120;

/** Firefox and Safari give an extension a random host name. */
const RANDOM_ORIGIN = /^(moz|safari-web)-extension:/;

/**
 * Decides which web pages may use a server. Without it, every page of the internet could use a server that only its
 * visitor can reach, such as one at localhost.
 *
 * It admits programs other than browsers, because they can send any `Origin` or none.
 */
export class Admission {
  readonly #logged = new Set<string>();

  constructor(private readonly options: AdmissionOptions) {}

  /** Checks an upgrade to signaling. Null: it is admitted. */
  judgePage(request: IncomingMessage): JoinRejection | null {
    const { origin } = request.headers;
    if (origin === undefined) return null;
    const listed = this.options.origins();
    if (listed.includes('*') || listed.includes(originOf(origin) ?? '')) return null;
    const page = nameIn(origin);
    if (page !== null && isOfThisMachine(page)) return null;
    // The page's host name matches the server's. Still check that name, because DNS rebinding could produce a match.
    if (page !== null && ownNames(request).includes(page)) return this.judgeHost(request);
    return this.#log({ code: 'foreign-origin', reason: this.#whyForeign(origin) });
  }

  #whyForeign(origin: string): string {
    const { advice } = this.options;
    const refusal = `pages from ${origin.slice(0, MAX_SHOWN)} may not use this server`;
    const forAll = `to allow all origins, ${advice('*')}`;
    // Any site can create a page with the origin `null`, so allowing that origin would in effect allow all sites.
    if (origin === 'null')
      return `pages without an origin, such as files and sandboxed frames, may not use this server; ${forAll}`;
    if (RANDOM_ORIGIN.test(origin))
      return `${refusal}, and each installation of that extension has a different origin; ${forAll}`;
    return `${refusal}; ${canBeListed(origin) ? `to allow them, ${advice(origin)}` : forAll}`;
  }

  /**
   * Checks the name by which a request reached the server. A foreign site can point a name of its own at this machine,
   * and then read the server's responses (DNS rebinding). It cannot do so with an address. Null: the name is known.
   */
  judgeHost(request: IncomingMessage): JoinRejection | null {
    const host = hostOf(request);
    const { names, origins, advice, nameAdvice } = this.options;
    if (names === null || host === undefined) return null;
    const name = nameIn(`http://${host}`);
    if (name !== null) {
      if (isIP(name) !== 0 || isOfThisMachine(name)) return null;
      const listed = origins();
      if (listed.includes('*') || listed.map(nameIn).includes(name)) return null;
      if (names.some((own) => (own.startsWith('.') ? `.${name}`.endsWith(own) : own === name))) return null;
    }
    const shown = host.slice(0, MAX_SHOWN);
    const site = `https://${host}`;
    const remedy = nameAdvice?.((name ?? host).slice(0, MAX_SHOWN)) ?? advice(canBeListed(site) ? site : '*');
    const reason = `this server does not recognize the host name ${shown}; if the name belongs to this server, ${remedy}`;
    return this.#log({ code: 'unknown-host', reason });
  }

  /** Logs each distinct rejection once. */
  #log(rejection: JoinRejection): JoinRejection {
    const { reason } = rejection;
    if (this.#logged.size < MAX_LOGGED && !this.#logged.has(reason)) {
      this.#logged.add(reason);
      this.options.log.error(`tabraft refused a page: ${reason}`);
    }
    return rejection;
  }
}

/** Whether the origin is valid, short enough to quote in full, and safe to paste into a shell. */
function canBeListed(origin: string): boolean {
  return origin.length <= MAX_SHOWN && /^[\w+.:/[\]-]+$/.test(origin) && originOf(origin) !== null;
}

/**
 * The names by which the client reached the server. A proxy may have replaced `Host`, and some proxies then tell the
 * original name. No browser lets a page set this header for a WebSocket.
 */
function ownNames(request: IncomingMessage): (string | null)[] {
  const forwarded = request.headers['x-forwarded-host'];
  const hosts = [hostOf(request), ...(typeof forwarded === 'string' ? forwarded.split(',') : [])];
  return hosts.map((host) => (host === undefined ? null : nameIn(`http://${host.trim()}`)));
}

/** A host in the request's target takes precedence over the header (RFC 9112, section 3.2.2). */
function hostOf({ url, headers }: IncomingMessage): string | undefined {
  return parseTarget(url).host ?? headers.host;
}

/** The host name in an address, without the port. An IPv6 address has no brackets. */
function nameIn(address: string): string | null {
  if (!URL.canParse(address)) return null;
  const name = new URL(address).hostname.toLowerCase().replace(/^\[(.*)\]$/, '$1');
  return name.replace(/\.$/, '') || null;
}

/**
 * Whether a host name refers to this machine. `localhost` passes even for a remote client, because such a page is that
 * user's own, and not a public site.
 */
function isOfThisMachine(name: string): boolean {
  if (name === 'localhost' || name.endsWith('.localhost') || name === '::1' || /^127(\.\d+){3}$/.test(name))
    return true;
  const own = hostname().toLowerCase();
  const [short = own] = own.split('.');
  if ([own, short, `${short}.local`].includes(name)) return true;
  return Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === name));
}
