import { hasWebRtc } from '../../../tab/index.ts';
import { CONNECT_TIMEOUT_MS, type Connection } from '../../../tab/index.ts';
import type { ShownCode, CodeProblem, Entered, CodeExchange } from '../../model/pairing.ts';
import {
  parseDescription,
  toSdp,
  offerIdOf,
  readCode,
  writeCode,
  type Description,
  type PairingMessage,
} from './pairing-code.ts';
import { fragmentWithOffer, offerIn, parseFragment } from '../../../tab/index.ts';
import type { ClusterKeys } from '../../../tab/index.ts';

/** Creates connections that use manual signaling. `Mesh` implements it. */
export interface PairingHost {
  /** This page's id. */
  readonly self: string;
  createCarried(initiator: boolean, carriedWithinMs: number): Connection;
  adopt(page: string, connection: Connection): void;
  giveUp(connection: Connection): void;
}

/** How long an offer is valid. Transferring each code takes about a minute, plus the time to find a camera. */
const LIFETIME_MS = 10 * 60_000;
/** How far the clocks of two devices may be apart. */
const CLOCK_ERROR_MS = 2 * 60_000;
/** The timeout for gathering ICE candidates, which never finishes in Chromium without a network interface. */
const DESCRIBE_TIMEOUT_MS = 5000;

type MessageOf<K extends PairingMessage['kind']> = Extract<PairingMessage, { kind: K }>;

interface Handshake {
  readonly connection: Connection;
  readonly connected: Promise<boolean>;
  /** The other page's id. On the offering side, it is null until the answer arrives. */
  page: string | null;
}

interface Offer {
  readonly handshake: Handshake;
  /** The id by which an answer refers to this offer. */
  readonly id: string;
  readonly code: ShownCode;
}

/**
 * Connects two devices without a signaling server. The first shows an offer, the second shows an answer, and the user
 * enters that answer on the first. The two pages then introduce their other tabs to each other.
 *
 * One code is not enough, because browsers offer neither fixed certificates nor fixed ports.
 */
export class Pairing implements CodeExchange {
  #offer: Promise<Offer | null> | null = null;
  #answering: Connection | null = null;

  constructor(
    private readonly keys: ClusterKeys,
    private readonly host: PairingHost,
  ) {}

  /** The code for another device, reused until a device connects or it expires. Null without a network. */
  async offer(): Promise<ShownCode | null> {
    const offer = await (this.#offer ??= this.#createOffer());
    return offer?.code ?? null;
  }

  /** Accepts the code that the other device shows: the link with its offer, or the answer to this page's offer. */
  async enter(text: string): Promise<Entered> {
    const hash = text.slice(text.indexOf('#') + 1).trim();
    const link = parseFragment(hash);
    const isLink = link.kind === 'secret' || link.kind === 'invalid';
    const code = isLink ? (offerIn(hash) ?? '') : hash;
    if (link.kind === 'secret' && link.secret !== this.keys.secret && code !== '')
      return { kind: 'elsewhere', fragment: fragmentWithOffer(link.secret, code) };
    const message = await readCode(this.keys, code);
    if (message.kind === 'damaged' || message.kind === 'foreign') return rejected(message.kind);
    if (message.page === this.host.self) return rejected('own');
    if (message.kind === 'answer') return this.#accept(message);
    return message.endsAtMs + CLOCK_ERROR_MS < Date.now() ? rejected('ended') : this.#answer(message);
  }

  async #createOffer(): Promise<Offer | null> {
    if (!hasWebRtc()) return null;
    const handshake = this.#begin(true, null);
    const { connected } = handshake;
    void connected.then(() => (this.#offer = null));
    const description = await describe(handshake);
    if (description === null) return null;
    const endsAtMs = Date.now() + LIFETIME_MS;
    const text = await writeCode(this.keys, { kind: 'offer', page: this.host.self, endsAtMs, description });
    return { handshake, id: offerIdOf(description), code: { text, endsAtMs, connected } };
  }

  async #answer({ page, endsAtMs, description }: MessageOf<'offer'>): Promise<Entered> {
    if (!hasWebRtc()) return rejected('offline');
    this.#answering?.close();
    const handshake = this.#begin(false, page);
    const { connection, connected } = handshake;
    this.#answering = connection;
    connection.signal({ type: 'offer', sdp: toSdp(description, true) });
    const own = await describe(handshake);
    if (own === null) return rejected('offline');
    const answer = {
      kind: 'answer',
      page: this.host.self,
      to: offerIdOf(description),
      description: own,
    } as const;
    return { kind: 'answer', code: { text: await writeCode(this.keys, answer), endsAtMs, connected } };
  }

  async #accept({ page, to, description }: MessageOf<'answer'>): Promise<Entered> {
    const offer = await this.#offer;
    if (offer?.id !== to) return rejected('stale');
    const { connection, connected } = offer.handshake;
    offer.handshake.page = page;
    connection.signal({ type: 'answer', sdp: toSdp(description, false) });
    const timer = setTimeout(() => connection.close(), CONNECT_TIMEOUT_MS);
    const isConnected = await connected;
    clearTimeout(timer);
    return isConnected ? { kind: 'connected' } : rejected('unreachable');
  }

  #begin(isOffer: boolean, page: string | null): Handshake {
    const connection = this.host.createCarried(isOffer, LIFETIME_MS);
    const connected = new Promise<boolean>((resolve) => {
      connection.onOpen = () => {
        if (handshake.page !== null) this.host.adopt(handshake.page, connection);
        resolve(connection.isOpen);
      };
      connection.onClose = () => {
        this.host.giveUp(connection);
        resolve(false);
      };
    });
    const handshake: Handshake = { connection, connected, page };
    return handshake;
  }
}

function rejected(problem: CodeProblem): Entered {
  return { kind: 'refused', problem };
}

/** Waits for the connection's local description. Resolves with null if the browser finds no network. */
async function describe({ connection, connected }: Handshake): Promise<Description | null> {
  const described = new Promise<Description | null>((resolve) => {
    connection.onSignal = (data) => {
      const description = 'sdp' in data ? parseDescription(data.sdp) : null;
      if (description === null) connection.close();
      resolve(description);
    };
  });
  const timer = setTimeout(() => connection.close(), DESCRIBE_TIMEOUT_MS);
  const result = await Promise.race([described, connected.then(() => null)]);
  clearTimeout(timer);
  return result;
}
