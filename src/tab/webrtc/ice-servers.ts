import { messageOf } from '../../core/common/error-text.ts';
import { hasWebRtc } from '../net/needs.ts';

/** Returns the newest STUN and TURN servers. */
export type AskForIceServers = () => readonly RTCIceServer[] | Promise<readonly RTCIceServer[]>;

/** Servers that were fetched less than this long ago are reused. */
const FRESH_MS = 30_000;
/**
 * The timeout for fetching servers. It is shorter than the connection timeout, because the peer may already be
 * connecting.
 */
const RESPONSE_TIMEOUT_MS = 5000;

/**
 * The STUN and TURN servers of a page. TURN servers often give credentials that expire, so the page asks for new ones
 * before it connects again.
 */
export class IceServers {
  /** The current servers. The array is updated in place, and each new connection reads it. */
  readonly list: RTCIceServer[];
  #askedAt: number;
  #renewal: Promise<void> | null = null;
  #hasFailed = false;

  /** If `own` is null, the signaling server's list is used. If `ask` is null, the page never requests a new list. */
  constructor(
    private readonly own: readonly RTCIceServer[] | null,
    private readonly ask: AskForIceServers | null,
    private readonly onFailure: (reason: string) => void,
  ) {
    this.list = [...(own ?? [])];
    this.#askedAt = this.list.length === 0 ? -Infinity : Date.now();
  }

  /**
   * Adopts the list that the signaling server offers, unless the page has its own. Throws a `TypeError` if it is
   * invalid.
   */
  offer(servers: RTCIceServer[]): void {
    if (this.own === null) this.#replace(servers);
  }

  #replace(servers: RTCIceServer[]): void {
    checkIceServers(servers);
    this.list.splice(0, this.list.length, ...servers);
  }

  /** Whether the servers never change, or are new enough. */
  get isFresh(): boolean {
    // Use the absolute difference, because the clock may have been set back.
    return this.ask === null || Math.abs(Date.now() - this.#askedAt) < FRESH_MS;
  }

  /** Resolves once the servers are fresh. If there is no valid response, the previous servers stay. */
  async renew(): Promise<void> {
    if (this.ask === null || this.isFresh) return;
    this.#renewal ??= this.#renew(this.ask);
    await this.#renewal;
  }

  async #renew(ask: AskForIceServers): Promise<void> {
    try {
      this.#replace(readIceServers(await within(RESPONSE_TIMEOUT_MS, ask)));
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed) this.onFailure(messageOf(error));
      this.#hasFailed = true;
    } finally {
      this.#askedAt = Date.now();
      this.#renewal = null;
    }
  }
}

/** Throws a `TypeError` if the value is not a list of servers. */
export function readIceServers(servers: unknown): RTCIceServer[] {
  const isServer = (server: unknown): boolean =>
    typeof server === 'object' && server !== null && 'urls' in server;
  if (Array.isArray(servers) && servers.every(isServer)) return servers as RTCIceServer[];
  throw new TypeError('iceServers: expected a list such as [{ urls: "stun:stun.example.org" }]');
}

/**
 * Validates the servers by creating a connection, because only the browser knows which it accepts. An invalid server
 * would otherwise make every later connection fail.
 */
export function checkIceServers(iceServers: RTCIceServer[]): void {
  if (iceServers.length === 0 || !hasWebRtc()) return;
  try {
    new RTCPeerConnection({ iceServers }).close();
  } catch (error) {
    throw new TypeError(`iceServers: ${messageOf(error)}`, { cause: error });
  }
}

async function within(timeoutMs: number, ask: AskForIceServers): Promise<unknown> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const silence = new Promise<never>((_, reject) => {
    const tooLate = new Error(`no answer within ${timeoutMs / 1000} seconds`);
    timer = setTimeout(() => reject(tooLate), timeoutMs);
  });
  try {
    return await Promise.race([ask(), silence]);
  } finally {
    clearTimeout(timer);
  }
}
