import { HOST_PREFIX } from '../../../../signaling/protocol/messages.ts';
import type { IceServers } from '../../net/ice-servers.ts';
import type { Web } from '../../net/web.ts';
import { MAX_WAITING_BYTES } from './carrier.ts';
import { checkX25519, createKeyPair, keyPairOf, prologueOf, roomKeyOf, roomOf } from './guest-keys.ts';
import type { GuestKeys, GuestNetworkOptions, Wire } from './network.ts';
import { respond, type Bytes, type KeyPair } from './noise.ts';
import { Offers, Payload, SecureWire, sendPayload, type Route } from './secure-wire.ts';
import { WireRouter } from './wire-router.ts';
import { JobLimiter } from './job-limiter.ts';

/** The least time between two handshakes of one peer. */
const HANDSHAKE_PAUSE_MS = 1000;
const HANDSHAKES = { atOnce: 16, perSecond: 200, burst: 500 };
/** A guest's opening has 49 bytes. The rest is room for later releases. */
const MAX_OPENING_BYTES = 256;
/** Wires that are not admitted yet. The oldest one makes room for a new one. A full room of guests fits in. */
export const MAX_STRANGERS = 512;
const MAX_STRANGER_BYTES = 64 * 1024;
/**
 * Chromium lets a page have 500 connections, and counts closed ones until they are collected. The member needs some for
 * its cluster. A guest that waits for its turn uses the signaling server.
 */
const CONNECTIONS = { atOnce: 128, perSecond: 2, burst: 128 };

/** The member's half of the network. In a browser without X25519, the page does not become a host. */
export function listen(
  web: Web,
  door: GuestKeys,
  options: GuestNetworkOptions,
  onWire: (wire: Wire) => void,
  onFailure: (error: unknown) => void = () => undefined,
): { close(): void } {
  let isClosed = false;
  let listener: Listener | undefined;
  void checkX25519(web.crypto)
    .then(async () => Promise.all([keyPairOf(web.crypto, door), roomKeyOf(web.crypto, door.secret)]))
    .then(([keys, key]) => {
      if (!isClosed) listener = new Listener(web, { room: roomOf(door.address), key, keys }, options, onWire);
    }, onFailure);
  return {
    close() {
      isClosed = true;
      listener?.station.close();
    },
  };
}

class Listener {
  readonly station: WireRouter;
  readonly #handshakes: JobLimiter;
  readonly #connections: JobLimiter;
  readonly #strangers = new Set<MemberWire>();
  /** The peers that have opened a wire within the pause, oldest first. */
  readonly #openedAtMs = new Map<string, number>();

  constructor(
    private readonly web: Web,
    private readonly door: { readonly room: string; readonly key: string; readonly keys: KeyPair },
    private readonly options: GuestNetworkOptions,
    private readonly onWire: (wire: Wire) => void,
  ) {
    const { room, key } = door;
    this.#handshakes = new JobLimiter(web.clock, HANDSHAKES);
    this.#connections = new JobLimiter(web.clock, CONNECTIONS);
    const onOpening = (route: Route, message: Bytes): void => this.#onOpening(route, message);
    this.station = new WireRouter(web, { room, key, prefix: HOST_PREFIX, onOpening }, options);
  }

  #onOpening(route: Route, message: Bytes): void {
    if (message.length > MAX_OPENING_BYTES || !this.#mayOpen(route.peer)) {
      sendPayload(route, Payload.close);
      return;
    }
    const shakeHands = (): void =>
      void this.#shakeHands(wire, message).finally(() => this.#handshakes.end(shakeHands));
    const wire: MemberWire = new MemberWire(this.web, route, this.options.iceServers, this.#connections, {
      onAdmitted: () => this.#strangers.delete(wire),
      onGone: () => {
        this.#strangers.delete(wire);
        this.station.remove(wire);
        if (!wire.hasHadTurn) this.#handshakes.end(shakeHands);
      },
    });
    this.station.add(wire);
    this.#strangers.add(wire);
    const [oldest] = this.#strangers;
    if (this.#strangers.size > MAX_STRANGERS) oldest?.fail();
    this.#handshakes.add(shakeHands);
  }

  #mayOpen(peer: string): boolean {
    const nowMs = this.web.clock.now();
    for (const [other, atMs] of this.#openedAtMs) {
      if (nowMs - atMs < HANDSHAKE_PAUSE_MS) break;
      this.#openedAtMs.delete(other);
    }
    if (this.#openedAtMs.has(peer)) return false;
    this.#openedAtMs.set(peer, nowMs);
    return true;
  }

  async #shakeHands(wire: MemberWire, message: Bytes): Promise<void> {
    wire.hasHadTurn = true;
    const prologue = prologueOf(this.options.app);
    const { crypto } = this.web;
    const session = await createKeyPair(crypto)
      .then(async (ephemeral) =>
        respond(crypto.subtle, prologue, this.door.keys, ephemeral, new Uint8Array(), message),
      )
      .catch(() => null);
    if (session === null || wire.isClosed || !sendPayload(wire.route, Payload.more, session.answer)) {
      wire.close();
      return;
    }
    wire.offers = session.payload[0] ?? 0;
    wire.begin(session);
    this.onWire(wire);
  }
}

class MemberWire extends SecureWire {
  hasHadTurn = false;
  /** The `Offers` of the guest. */
  offers = 0;
  protected override maxWaitingBytes = MAX_STRANGER_BYTES;
  #admission: Promise<boolean> | undefined;
  #settle: (isUsable: boolean) => void = () => undefined;
  readonly #offer = (): void => void this.connect(true);

  constructor(
    web: Web,
    route: Route,
    iceServers: IceServers,
    private readonly connections: JobLimiter,
    private readonly handlers: Readonly<Record<'onAdmitted' | 'onGone', () => void>>,
  ) {
    super(web, route, iceServers, handlers.onGone);
  }

  async admit(): Promise<boolean> {
    if (this.isClosed) return false;
    return (this.#admission ??= new Promise((resolve) => {
      const { carrier } = this.route;
      this.#settle = resolve;
      this.maxWaitingBytes = MAX_WAITING_BYTES;
      this.handlers.onAdmitted();
      if (carrier.allowsData && (this.offers & Offers.dataOnCarrier) !== 0) resolve(true);
      if (carrier.kind === 'server' && this.web.hasWebRtc() && (this.offers & Offers.webRtc) !== 0) {
        this.connections.add(this.#offer);
      } else resolve(false);
    }));
  }

  /** Only the member starts WebRTC. */
  protected onSignal(signal: string): void {
    if (this.direct === undefined) this.fail();
    else this.direct.signal(signal);
  }

  protected override onDirect(isOpen: boolean): void {
    this.#settle(isOpen);
    if (!isOpen) this.connections.end(this.#offer);
  }
}
