import { readCircuitFrame } from '../../../../signaling/protocol/circuit-frames.ts';
import {
  GUEST_ROOM_PREFIX,
  HOST_PREFIX,
  type ClientMessage,
  type ServerMessage,
} from '../../../../signaling/protocol/messages.ts';
import type { Paths } from './paths.ts';
import type { SimSocket, SocketData, SocketServer } from './socket.ts';

interface Place {
  readonly room: string;
  readonly peer: string;
  readonly takesCircuits: boolean;
}

/** The far end of all sockets. It speaks the signaling protocol, without the real server's limits. */
export class SimServer implements SocketServer {
  readonly #places = new Map<SimSocket, Place>();
  readonly #rooms = new Map<string, Map<string, SimSocket>>();

  constructor(private readonly paths: Paths) {}

  find(room: string, peer: string): SimSocket | undefined {
    return this.#rooms.get(room)?.get(peer);
  }

  onData(socket: SimSocket, data: SocketData): void {
    if (typeof data === 'string') {
      this.#onMessage(socket, JSON.parse(data) as ClientMessage);
      return;
    }
    const { peer, payload } = readCircuitFrame(data);
    const sender = this.#places.get(socket);
    if (sender === undefined) return;
    const receiver = this.find(sender.room, peer);
    if (receiver === undefined || this.#places.get(receiver)?.takesCircuits !== true) {
      if (payload.length > 0) socket.pass(peer, new Uint8Array());
    } else if (this.paths.carriesRelayed(socket.browser, receiver.browser)) {
      this.forward(sender.peer, receiver, payload);
    }
  }

  forward(from: string, to: SimSocket, payload: Uint8Array): void {
    to.pass(from, payload);
  }

  onClosed(socket: SimSocket): void {
    const place = this.#places.get(socket);
    if (place === undefined) return;
    this.#places.delete(socket);
    this.#rooms.get(place.room)?.delete(place.peer);
    if (!this.paths.isServerDown) this.#tell(place, { type: 'peer-left', peer: place.peer });
  }

  /** Shuts down gracefully: notifies each client, and reports no peer as having left. */
  shutDown(): void {
    const sockets = [...this.#places.keys()];
    this.#places.clear();
    this.#rooms.clear();
    for (const socket of sockets) {
      socket.tell({ type: 'refused', code: 'shutting-down', reason: 'the server is shutting down' });
      socket.end();
    }
  }

  #onMessage(socket: SimSocket, message: ClientMessage): void {
    const sender = this.#places.get(socket);
    switch (message.type) {
      case 'join':
        this.#join(socket, { ...message, takesCircuits: message.circuits === true });
        return;
      case 'relay': {
        const receiver = sender && this.find(sender.room, message.to);
        if (receiver && this.paths.carriesRelayed(socket.browser, receiver.browser))
          receiver.tell({ type: 'relayed', from: sender.peer, payload: message.payload });
        return;
      }
      case 'ping':
        socket.tell({ type: 'pong' });
        return;
      case 'leave':
        this.onClosed(socket);
    }
  }

  #join(socket: SimSocket, place: Place): void {
    const { peer, takesCircuits } = place;
    const room = this.#rooms.get(place.room) ?? new Map<string, SimSocket>();
    const older = room.get(peer);
    if (older !== undefined) this.#places.delete(older);
    older?.end();
    const peers = roleOf(place) === 'host' ? [] : this.#reachedBy(place).map(([other]) => other);
    this.#rooms.set(place.room, room.set(peer, socket));
    this.#places.set(socket, place);
    socket.tell({ type: 'joined', peers, ...(takesCircuits && { circuits: true }) });
    if (roleOf(place) !== 'guest') this.#tell(place, { type: 'peer-joined', peer });
  }

  #tell(about: Place, message: ServerMessage): void {
    for (const [, socket] of this.#reachedBy(about)) socket.tell(message);
  }

  /** Members reach each other. Guests reach only hosts, and hosts only guests. */
  #reachedBy(place: Place): [string, SimSocket][] {
    const role = roleOf(place);
    return [...(this.#rooms.get(place.room) ?? [])].filter(
      ([peer]) => peer !== place.peer && (role === 'member' || role !== roleOf({ ...place, peer })),
    );
  }
}

function roleOf({ room, peer }: Place): 'member' | 'host' | 'guest' {
  if (!room.startsWith(GUEST_ROOM_PREFIX)) return 'member';
  return peer.startsWith(HOST_PREFIX) ? 'host' : 'guest';
}
