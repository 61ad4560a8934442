import type { JoinRejection } from '../requests/admission.ts';
import type { ClientConnection } from './connection.ts';
import type { Fleet, OwnRooms } from '../redis/fleet.ts';
import type { PeerPlace } from '../redis/fleet-messages.ts';
import { whoMakesRoom } from '../protocol/fair-share.ts';
import { reaches, roleOf, type PeerRole } from './guests.ts';
import type { SignalingLimits } from '../options/options.ts';
import type { Ice, ServerMessage } from '../protocol/messages.ts';
import type { RelayQueues } from './relay-queues.ts';

type Room = Map<string, ClientConnection>;

interface Offer {
  readonly circuits?: true;
  readonly ice?: Ice;
}

const REPLACED: JoinRejection = { code: 'replaced', reason: 'the same peer connected again' };

/**
 * Keeps rooms of peers, and relays messages between the peers of one room. A room's name is a hash, and the server
 * cannot read the payloads (see signaling/protocol/messages.ts). Peers of the same room may be connected to other servers.
 */
export class Rooms implements OwnRooms {
  /** Null: there is only this server. */
  fleet: Fleet | null = null;
  /** Invariants: no room is empty. `get(place.room).get(place.peer)` is the connection that has this place. */
  readonly #rooms = new Map<string, Room>();

  constructor(
    private readonly limits: Readonly<SignalingLimits>,
    private readonly queues: RelayQueues,
  ) {}

  get size(): number {
    return this.#rooms.size;
  }

  get peers(): number {
    return [...this.#rooms.values()].reduce((sum, room) => sum + room.size, 0);
  }

  find(room: string, peer: string): ClientConnection | undefined {
    return this.#rooms.get(room)?.get(peer);
  }

  /** `offer`: the other fields of the response to the join. */
  join(connection: ClientConnection, name: string, peer: string, offer: Offer): JoinRejection | null {
    const { rooms } = this.limits;
    if (connection.place !== null) return { code: 'already-joined', reason: 'a second join' };
    const room: Room = this.#rooms.get(name) ?? new Map<string, ClientConnection>();
    const older = room.get(peer);
    const role = roleOf(name, peer);
    const peers = this.#peersIn(name, role);
    if (room.size === 0 && this.#rooms.size >= rooms) {
      return { code: 'too-many-rooms', reason: `this server has at most ${rooms} rooms` };
    }
    if (!peers.includes(peer) && peers.length >= this.#limitOf(role)) {
      const guests = role === 'guest' ? peers.flatMap((each) => room.get(each) ?? []) : [];
      const displaced = whoMakesRoom(guests, ({ address }) => address, connection.address);
      if (displaced === null) return this.#roomFull(role);
      this.#turnAway(displaced, role);
    }
    connection.settle();
    if (older !== undefined) {
      // The peer is still in the room, so it must not be reported as gone when its old socket closes.
      older.place = null;
      older.dismiss(REPLACED);
    }
    room.set(peer, connection);
    this.#rooms.set(name, room);
    const { circuits = false } = offer;
    connection.place = { room: name, peer, joinedAt: this.fleet?.now() ?? 0, circuits };
    const shown = { member: peers, guest: role === 'guest' ? this.#peersIn(name, 'host') : [], host: [] }[
      role
    ];
    connection.send({ type: 'joined', peers: shown.filter((id) => id !== peer), ...offer });
    this.#tell(name, peer, { type: 'peer-joined', peer });
    this.fleet?.tellJoined(connection.place);
    return null;
  }

  relay({ place }: ClientConnection, to: string, payload: string): JoinRejection | null {
    if (place === null) return { code: 'not-joined', reason: 'relay before join' };
    const { room, peer } = place;
    const isHere = this.#rooms.get(room)?.has(to) === true;
    if (!isHere && this.fleet?.relay(room, peer, to, payload) === true) return null;
    return this.deliver(room, peer, to, payload);
  }

  /** Removes a connection from its room. Returns false if it is in none. */
  vacate(connection: ClientConnection): boolean {
    if (connection.place === null) return false;
    const { room, peer } = connection.place;
    this.#remove(connection.place);
    connection.place = null;
    if (this.fleet?.peersOf(room).has(peer) !== true) this.#tell(room, peer, { type: 'peer-left', peer });
    return true;
  }

  /** Empties all rooms. Clients get no `peer-left`, because the other peers are still there. */
  clear(): void {
    for (const room of this.#rooms.values()) for (const connection of room.values()) connection.place = null;
    this.#rooms.clear();
  }

  // ── For other servers ─────────────────────────────────────────────────────────────────────────

  places(): PeerPlace[] {
    return [...this.#rooms.values()].flatMap((room) =>
      [...room.values()].flatMap(({ place }) => (place === null ? [] : [place])),
    );
  }

  onJoinedElsewhere({ room, peer, joinedAt }: PeerPlace): void {
    const older = this.#rooms.get(room)?.get(peer);
    const place = older?.place ?? null;
    if (older !== undefined && place !== null) {
      // Keep the local connection if it is newer. The other server closes its own once it learns of this one.
      if (place.joinedAt >= joinedAt) return;
      this.#remove(place);
      older.place = null;
      older.dismiss(REPLACED);
    }
    this.#tell(room, peer, { type: 'peer-joined', peer });
    this.#holdLimit(room, roleOf(room, peer));
  }

  onLeftElsewhere(room: string, peer: string): void {
    if (this.#rooms.get(room)?.has(peer) !== true) this.#tell(room, peer, { type: 'peer-left', peer });
  }

  deliver(room: string, from: string, to: string, payload: string): JoinRejection | null {
    const receiver = this.#rooms.get(room)?.get(to);
    if (receiver === undefined || !reaches(room, from, to)) {
      return { code: 'no-such-peer', reason: `${to} is not in the room` };
    }
    const fits = roleOf(room, from) === 'guest' || receiver.hasRoomFor(payload.length);
    if (fits && this.#pass(room, from, receiver, { type: 'relayed', from, payload })) return null;
    return { code: 'peer-busy', reason: `${to} is not reading its messages` };
  }

  onUndelivered(room: string, peer: string, rejection: JoinRejection): void {
    this.#rooms.get(room)?.get(peer)?.reject(rejection);
  }

  /**
   * Enforces the room's peer limit, which is exceeded if two servers fill the last slot at the same time. All servers
   * see the same join order, and remove the newest peers.
   */
  #holdLimit(name: string, role: PeerRole): void {
    if (!this.#rooms.has(name)) return;
    for (const peer of this.#peersIn(name, role).slice(this.#limitOf(role))) {
      const connection = this.#rooms.get(name)?.get(peer);
      if (connection !== undefined) this.#turnAway(connection, role);
    }
  }

  #turnAway(connection: ClientConnection, role: PeerRole): void {
    this.vacate(connection);
    connection.dismiss(this.#roomFull(role));
  }

  /**
   * The room's peers with the given role, across all servers, oldest first. The order matters because a page connects
   * to only a limited number of peers, and the oldest are the most likely to be voters.
   */
  #peersIn(name: string, role: PeerRole): string[] {
    const hasRole = (peer: string): boolean => roleOf(name, peer) === role;
    const own = this.#rooms.get(name) ?? new Map<string, ClientConnection>();
    const elsewhere = this.fleet?.peersOf(name) ?? new Map<string, number>();
    if (elsewhere.size === 0) return [...own.keys()].filter(hasRole);
    const times = new Map(elsewhere);
    for (const [peer, { place }] of own) times.set(peer, place?.joinedAt ?? 0);
    return [...times]
      .sort(([a, atA], [b, atB]) => atA - atB || (a < b ? -1 : 1))
      .map(([peer]) => peer)
      .filter(hasRole);
  }

  #limitOf(role: PeerRole): number {
    return role === 'guest' ? this.limits.guestsPerRoom : this.limits.peersPerRoom;
  }

  #roomFull(role: PeerRole): JoinRejection {
    const reason = `a room has at most ${this.#limitOf(role)} ${role === 'guest' ? 'guests' : 'peers'}`;
    return { code: 'room-full', reason };
  }

  #remove({ room: name, peer }: PeerPlace): void {
    const room = this.#rooms.get(name);
    room?.delete(peer);
    if (room?.size === 0) this.#rooms.delete(name);
    this.fleet?.tellLeft(name, peer);
  }

  /**
   * Notifies the local peers that can reach the peer `about`. Hosts are told when a guest leaves, not when it joins.
   */
  #tell(room: string, about: string, message: ServerMessage): void {
    if (message.type === 'peer-joined' && roleOf(room, about) === 'guest') return;
    for (const [peer, connection] of this.#rooms.get(room) ?? [])
      if (peer !== about && reaches(room, about, peer)) this.#pass(room, about, connection, message);
  }

  /**
   * Messages caused by a guest use the relay's queue, which drops them when it is full. Overflowing the ordinary send
   * queue would close the host's connection. Returns false if the message is dropped.
   */
  #pass(room: string, from: string, receiver: ClientConnection, message: ServerMessage): boolean {
    if (roleOf(room, from) === 'guest') return this.queues.send(receiver, from, JSON.stringify(message));
    receiver.send(message);
    return true;
  }
}
