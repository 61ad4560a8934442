import { createId } from '../../../../shared/base/base64url.ts';
import type { Web } from '../../../../tab/net/web.ts';
import type { PayloadCarrier, CarrierHandlers } from './carrier.ts';
import { LocalCarrier } from './local-carrier.ts';
import type { GuestNetworkOptions } from './network.ts';
import type { Bytes } from './noise.ts';
import { decodePayload, PayloadType, type WireRoute, type SecureWire } from './secure-wire.ts';
import { ServerCarrier } from './server-carrier.ts';

interface RouterOptions {
  readonly room: string;
  /** The prefix of this page's peer id, which identifies it as a member or a guest. */
  readonly prefix: string;
  /** The key that proves membership to the signaling server. Absent for a guest. */
  readonly key?: string;
  /** Called when a peer starts a handshake. Absent for a guest, which accepts no incoming wires. */
  onHandshake?(route: WireRoute, message: Bytes): void;
  /** Called when the list of members or the state of the signaling connection changes. */
  onChange?(): void;
}

/** Owns a page's carriers for connections between guests and members, and routes each incoming payload to its wire. */
export class WireRouter {
  readonly local: LocalCarrier;
  /** The carrier through the signaling server, or null if the page has no server. */
  readonly server: ServerCarrier | null;
  readonly #wires = new Set<SecureWire>();
  /** The newest wire to each peer. */
  readonly #routed = { server: new Map<string, SecureWire>(), local: new Map<string, SecureWire>() };
  /** The pending sends of closed wires. The carriers stay open until these finish. */
  readonly #lastSends = new Set<Promise<unknown>>();
  readonly #stopListening: readonly (() => void)[];
  #isClosed = false;

  constructor(
    web: Web,
    private readonly own: RouterOptions,
    options: GuestNetworkOptions,
  ) {
    const { room, prefix, key } = own;
    const peer = prefix + createId(web.crypto);
    // Suppresses the `onChange` that a carrier fires from its constructor.
    let isStarted = false;
    const handlers: CarrierHandlers = {
      onPayload: (...received) => this.#onPayload(...received),
      onLost: ({ kind }, lostPeer) => this.#routed[kind].get(lostPeer)?.loseCarrier(),
      onJoined: (joinedPeer) => this.#routed.server.get(joinedPeer)?.onDisturbed(),
      onAllLost: ({ kind }) => {
        for (const wire of [...this.#routed[kind].values()]) wire.loseCarrier();
      },
      onChange: () => {
        if (isStarted && !this.#isClosed) own.onChange?.();
      },
    };
    const url = options.signalingUrl;
    this.local = new LocalCarrier(web, room, peer, handlers);
    this.server = url === null ? null : new ServerCarrier(web, { url, room, peer, key }, options, handlers);
    isStarted = true;
    this.#stopListening = [web.listen('pagehide', this.#onPageHide), web.listen('online', this.#onOnline)];
  }

  /** Registers a wire. It replaces any older wire to the same peer on that carrier. */
  add(wire: SecureWire): void {
    const wires = this.#routed[wire.route.carrier.kind];
    const older = wires.get(wire.route.peer);
    wires.set(wire.route.peer, wire);
    this.#wires.add(wire);
    older?.loseCarrier();
  }

  remove(wire: SecureWire): void {
    const { route, sending } = wire;
    const wires = this.#routed[route.carrier.kind];
    if (wires.get(route.peer) === wire) wires.delete(route.peer);
    this.#wires.delete(wire);
    this.#lastSends.add(sending);
    void sending.then(() => this.#lastSends.delete(sending));
  }

  close(): void {
    this.#isClosed = true;
    for (const stop of this.#stopListening) stop();
    for (const wire of this.#wires) wire.close();
    void Promise.all(this.#lastSends).then(() => {
      this.local.close();
      this.server?.close();
    });
  }

  #onPayload(carrier: PayloadCarrier, peer: string, payload: Bytes): void {
    const decoded = decodePayload(payload);
    if (decoded === null || this.#isClosed) return;
    const { type, number, body } = decoded;
    const wire = this.#routed[carrier.kind].get(peer);
    if (type === PayloadType.open) this.own.onHandshake?.({ carrier, peer, number }, body);
    else if (wire?.route.number === number) wire.receive(type, body);
  }

  readonly #onOnline = (): void => {
    for (const wire of this.#routed.server.values()) wire.onDisturbed();
  };

  /** Closes the wires explicitly. Carriers detect a closed page, but a WebRTC peer would wait for ICE to time out. */
  readonly #onPageHide = (): void => {
    for (const wire of [...this.#wires]) wire.fail();
  };
}
