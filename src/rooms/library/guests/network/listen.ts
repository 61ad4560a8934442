import { HOST_PREFIX } from '../../../../../signaling/protocol/messages.ts';
import type { Web } from '../../../../tab/net/web.ts';
import { checkX25519, createKeyPair, keyPairOf, prologueOf, roomKeyOf, roomOf } from './guest-keys.ts';
import { JobLimiter } from './job-limiter.ts';
import { MemberWire } from './member-wire.ts';
import type { GuestKeys, GuestNetworkOptions, Wire, WireListener } from './network.ts';
import { respond, type Bytes, type KeyPair } from './noise.ts';
import { EARLY_DATA_BIT, PayloadType, sendPayload, type WireRoute } from './secure-wire.ts';
import { WireRouter } from './wire-router.ts';

/** The minimum time between two handshakes from one peer. */
const HANDSHAKE_PAUSE_MS = 1000;
const HANDSHAKES = { atOnce: 16, perSecond: 200, burst: 500 };
/** The size limit for a guest's handshake message. It currently has 49 bytes, but later releases may extend it. */
const MAX_HANDSHAKE_BYTES = 256;
/** The maximum number of wires awaiting admission, enough for a full room. A new wire evicts the oldest. */
export const MAX_STRANGERS = 512;
/**
 * Limits on WebRTC connections to guests. Chromium allows 500 peer connections per page, including closed ones that are
 * not yet garbage-collected, and the member needs some for its cluster. Guests use the relay while they wait.
 */
const CONNECTIONS = { atOnce: 128, perSecond: 2, burst: 128 };

/** The keys and signaling room that a member derives from the cluster's `GuestKeys`. */
interface ListeningKeys {
  readonly room: string;
  readonly roomKey: string;
  readonly keyPair: KeyPair;
}

/** Listens for guests. Without X25519 support it calls `onFailure` instead, so that guests do not dial this page. */
export function listen(
  web: Web,
  keys: GuestKeys,
  options: GuestNetworkOptions,
  onWire: (wire: Wire) => void,
  onFailure: (error: unknown) => void = () => undefined,
): WireListener {
  let isClosed = false;
  let acceptor: WireAcceptor | null = null;
  const start = (derived: ListeningKeys): void => {
    if (!isClosed) acceptor = new WireAcceptor(web, derived, options, onWire);
  };
  void deriveListeningKeys(web, keys).then(start, onFailure);
  return {
    close() {
      isClosed = true;
      acceptor?.close();
    },
  };
}

async function deriveListeningKeys({ crypto }: Web, keys: GuestKeys): Promise<ListeningKeys> {
  await checkX25519(crypto);
  const [keyPair, roomKey] = await Promise.all([keyPairOf(crypto, keys), roomKeyOf(crypto, keys.secret)]);
  return { room: roomOf(keys.address), roomKey, keyPair };
}

/** Responds to handshakes from unauthenticated peers, and limits the resources that they can consume. */
class WireAcceptor {
  readonly #router: WireRouter;
  readonly #handshakes: JobLimiter;
  readonly #connections: JobLimiter;
  /** The wires that are not admitted, oldest first. */
  readonly #strangers = new Set<MemberWire>();
  /** When each peer last opened a wire, oldest first. Entries expire after `HANDSHAKE_PAUSE_MS`. */
  readonly #openedAt = new Map<string, number>();

  constructor(
    private readonly web: Web,
    private readonly keys: ListeningKeys,
    private readonly options: GuestNetworkOptions,
    private readonly onWire: (wire: Wire) => void,
  ) {
    const { room, roomKey } = keys;
    this.#handshakes = new JobLimiter(web.clock, HANDSHAKES);
    this.#connections = new JobLimiter(web.clock, CONNECTIONS);
    const onHandshake = (route: WireRoute, message: Bytes): void => this.#onHandshake(route, message);
    this.#router = new WireRouter(web, { room, key: roomKey, prefix: HOST_PREFIX, onHandshake }, options);
  }

  close(): void {
    this.#router.close();
  }

  #onHandshake(route: WireRoute, message: Bytes): void {
    if (message.length > MAX_HANDSHAKE_BYTES || !this.#mayOpen(route.peer)) {
      sendPayload(route, PayloadType.close);
      return;
    }
    let hasStarted = false;
    const handshake = (): void => {
      hasStarted = true;
      void this.#shakeHands(wire, message).finally(() => this.#handshakes.end(handshake));
    };
    const wire: MemberWire = new MemberWire(this.web, route, this.options.iceServers, this.#connections, {
      onAdmitted: () => this.#strangers.delete(wire),
      onGone: () => {
        this.#strangers.delete(wire);
        this.#router.remove(wire);
        // A running handshake keeps its slot in the limiter until it finishes.
        if (!hasStarted) this.#handshakes.end(handshake);
      },
    });
    this.#router.add(wire);
    this.#strangers.add(wire);
    const [oldest] = this.#strangers;
    if (this.#strangers.size > MAX_STRANGERS) oldest?.fail();
    this.#handshakes.add(handshake);
  }

  /** Checks the peer's rate limit, and records the attempt if it is allowed. */
  #mayOpen(peer: string): boolean {
    const now = this.web.clock.now();
    for (const [other, at] of this.#openedAt) {
      if (now - at < HANDSHAKE_PAUSE_MS) break;
      this.#openedAt.delete(other);
    }
    if (this.#openedAt.has(peer)) return false;
    this.#openedAt.set(peer, now);
    return true;
  }

  async #shakeHands(wire: MemberWire, message: Bytes): Promise<void> {
    // `#respondTo` rejects if the message is forged or corrupt.
    const response = await this.#respondTo(message, wire.route).catch(() => null);
    if (response === null || wire.isClosed || !sendPayload(wire.route, PayloadType.more, response.answer)) {
      wire.close();
      return;
    }
    wire.begin(response);
    this.onWire(wire);
  }

  async #respondTo(message: Bytes, { carrier }: WireRoute): ReturnType<typeof respond> {
    const { crypto } = this.web;
    const ephemeral = await createKeyPair(crypto);
    const prologue = prologueOf(this.options.app);
    const payload = Uint8Array.of(carrier.allowsData ? EARLY_DATA_BIT : 0);
    return respond(crypto.subtle, prologue, this.keys.keyPair, ephemeral, payload, message);
  }
}
