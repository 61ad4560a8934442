import { randomBytes } from 'node:crypto';
import type { JoinRejection } from '../requests/admission.ts';
import {
  type DropReason,
  type FleetMessage,
  parseFleetMessage,
  type PeerPlace,
  readFleetFrame,
  type FleetRoute,
  writeFleetFrame,
} from './fleet-messages.ts';
import type { Bus, BusChannels, BusHandlers } from './redis.ts';

/** The interface through which `Fleet` accesses this server's rooms. */
export interface OwnRooms {
  places(): PeerPlace[];
  onJoinedElsewhere(place: PeerPlace): void;
  onLeftElsewhere(room: string, peer: string): void;
  /** Passes a message on to a peer of this server, or says why not. */
  deliver(room: string, from: string, to: string, payload: string): JoinRejection | null;
  /** Reports that a message sent by one of this server's peers was not delivered. */
  onUndelivered(room: string, peer: string, rejection: JoinRejection): void;
}

/** The interface through which `Fleet` accesses this server's relay. */
export interface OwnRelay {
  /** Queues a frame that names its sender for a peer of this server. Returns the reason if it drops the frame. */
  deliver(route: FleetRoute, frame: Buffer): DropReason | null;
  /** Reports that a frame sent by one of this server's peers was not delivered. */
  onDropped(route: FleetRoute, reason: DropReason): void;
}

/** This server's copy of another server's state. */
interface OtherServer {
  /** The number of changes that this copy contains. Null: the copy has a gap, or has not arrived yet. */
  count: number | null;
  /** The ticks in a row without a message from that server. */
  silences: number;
  /** Like `silences`, but counts only ticks in which Redis was reachable, so an outage does not evict the server. */
  absences: number;
  /** That server's peers, by room and peer id. */
  rooms: Map<string, Map<string, PeerPlace>>;
  /** The parts of a new copy that have arrived so far. */
  parts: PeerPlace[];
}

/** All servers subscribe to this channel. Each also has two of its own: for messages, and for the relay's frames. */
const ALL = 'tabraft:all';
const MAX_SILENCES = 3;
const PLACES_IN_PART = 1000;

/**
 * The servers that share their rooms over a bus. A place is a peer in a room. Each server announces its joins and
 * leaves, so each knows all places and responds to a join at once. The bus may lose messages. Changes are therefore
 * numbered, and a server that notices a gap requests a full copy.
 */
export class Fleet {
  readonly #id = randomBytes(12).toString('hex');
  readonly #servers = new Map<string, OtherServer>();
  readonly #bus: Bus;
  readonly #timer: NodeJS.Timeout;
  #count = 0;
  #lastTime = 0;

  constructor(
    open: (channels: BusChannels, handlers: BusHandlers) => Bus,
    private readonly own: OwnRooms,
    /** Null: the relay is off. */
    private readonly ownRelay: OwnRelay | null,
    aliveMs: number,
  ) {
    const channels = { texts: [ALL, channelOf(this.#id)], frames: frameChannelOf(this.#id) };
    this.#bus = open(channels, {
      onFrame: (bytes) => this.#onFrame(bytes),
      onText: (text) => this.#onText(text),
      onReady: () => this.#send(ALL, { type: 'ask', from: this.#id }),
    });
    this.#timer = setInterval(() => this.#onTick(), aliveMs);
    this.#timer.unref();
  }

  /** The number of other servers that are alive. */
  get size(): number {
    return [...this.#servers.values()].filter(({ silences }) => silences <= MAX_SILENCES).length;
  }

  /** See `Server.levels`. */
  get levels(): Record<string, number> {
    const others = [...this.#servers.values()];
    return {
      'rooms of other servers': others.reduce((sum, { rooms, parts }) => sum + rooms.size + parts.length, 0),
      'lost connections to Redis': Number(!this.#bus.isReady),
    };
  }

  /** The peers of a room at other servers, with the time at which they joined. */
  peersOf(room: string): ReadonlyMap<string, number> {
    const peers = new Map<string, number>();
    for (const { rooms } of this.#servers.values()) {
      for (const [peer, { joinedAt }] of rooms.get(room) ?? [])
        peers.set(peer, Math.max(joinedAt, peers.get(peer) ?? 0));
    }
    return peers;
  }

  /** Returns a join timestamp later than any that this server has seen, even if the servers' clocks differ. */
  now(): number {
    this.#lastTime = Math.max(Date.now(), this.#lastTime + 1);
    return this.#lastTime;
  }

  tellJoined(place: PeerPlace): void {
    this.#count += 1;
    this.#send(ALL, { type: 'joined', from: this.#id, count: this.#count, place });
  }

  tellLeft(room: string, peer: string): void {
    this.#count += 1;
    this.#send(ALL, { type: 'left', from: this.#id, count: this.#count, room, peer });
  }

  /** Sends a message to a peer at another server. Returns false if none has the peer. */
  relay(room: string, sender: string, to: string, payload: string): boolean {
    const server = this.#find(room, to)?.server;
    if (server === undefined) return false;
    const reject = (): void => {
      const reason = `${to} is on another server, which is unreachable`;
      this.own.onUndelivered(room, sender, { code: 'no-such-peer', reason });
    };
    this.#publish(server, { type: 'relay', from: this.#id, room, sender, to, payload }).catch(reject);
    return true;
  }

  /** The id of the server to which the receiver is connected, provided that the receiver accepts relay frames. */
  circuitServerOf({ room, to }: FleetRoute): string | undefined {
    const found = this.#find(room, to);
    return found?.place.circuits === true ? found.server : undefined;
  }

  /** Sends a frame that names its sender. Rejects if the bus cannot be reached. */
  async forward(server: string, route: FleetRoute, frame: Buffer): Promise<void> {
    return this.#bus.publish(frameChannelOf(server), writeFleetFrame(this.#id, route, frame));
  }

  /** Disconnects without notice. Other servers keep listing this server's pages, giving them time to reconnect. */
  close(): void {
    clearInterval(this.#timer);
    this.#bus.close();
  }

  /** Finds the peer's most recent connection to another server. */
  #find(room: string, peer: string): { server: string; place: PeerPlace } | undefined {
    let newest: { server: string; place: PeerPlace } | undefined;
    for (const [server, { rooms }] of this.#servers) {
      const place = rooms.get(room)?.get(peer);
      if (place !== undefined && place.joinedAt > (newest?.place.joinedAt ?? -1)) newest = { server, place };
    }
    return newest;
  }

  async #publish(server: string, message: FleetMessage): Promise<void> {
    return this.#bus.publish(server === ALL ? ALL : channelOf(server), JSON.stringify(message));
  }

  /** Ignores failures. The other servers notice a lost message, because changes are numbered. */
  #send(server: string, message: FleetMessage): void {
    this.#publish(server, message).catch(() => undefined);
  }

  /** Silence is counted in ticks, not time, because messages may still be unread after this process was paused. */
  #onTick(): void {
    this.#send(ALL, { type: 'alive', from: this.#id, count: this.#count });
    for (const server of this.#servers.values()) server.silences += 1;
  }

  /** Called when this server receives its own heartbeat, which proves that the bus works. Evicts silent servers. */
  #onEcho(): void {
    for (const [id, server] of this.#servers) {
      server.absences += 1;
      if (server.absences <= MAX_SILENCES) continue;
      this.#servers.delete(id);
      for (const place of placesIn(server.rooms)) this.#onLeft(place.room, place.peer);
    }
  }

  #onFrame(bytes: Buffer): void {
    const { from, route, frame } = readFleetFrame(bytes);
    const reason = this.ownRelay?.deliver(route, frame) ?? null;
    if (reason !== null) this.#send(from, { type: 'dropped', from: this.#id, ...route, reason });
  }

  #onText(text: string): void {
    const message = parseFleetMessage(text);
    if (message?.from === this.#id && message.type === 'alive') this.#onEcho();
    if (message === null || message.from === this.#id) return;
    const server = this.#servers.get(message.from) ?? {
      count: null,
      silences: 0,
      absences: 0,
      rooms: new Map<string, Map<string, PeerPlace>>(),
      parts: [],
    };
    this.#servers.set(message.from, server);
    server.silences = 0;
    server.absences = 0;
    this.#onMessage(message, server);
  }

  #onMessage(message: FleetMessage, server: OtherServer): void {
    switch (message.type) {
      case 'alive':
        if (server.count !== message.count) this.#ask(message.from, server);
        return;
      case 'ask':
        this.#tellPlaces(message.from);
        if (server.count === null) this.#ask(message.from, server);
        return;
      case 'places':
        server.parts.push(...message.places);
        if (message.isLast) this.#replace(server, message.count);
        return;
      case 'joined':
      case 'left':
        // Ignore the change while a full copy is pending, because that copy will include it.
        if (server.count === null) return;
        if (message.count === server.count + 1) this.#change(message, server);
        else this.#ask(message.from, server);
        return;
      case 'relay': {
        const { room, sender, to, payload } = message;
        const rejection = this.own.deliver(room, sender, to, payload);
        if (rejection !== null)
          this.#send(message.from, { type: 'refused', from: this.#id, room, to: sender, ...rejection });
        return;
      }
      case 'dropped':
        this.ownRelay?.onDropped(message, message.reason);
        return;
      case 'refused':
        this.own.onUndelivered(message.room, message.to, { code: message.code, reason: message.reason });
    }
  }

  #ask(id: string, server: OtherServer): void {
    server.count = null;
    server.parts = [];
    this.#send(id, { type: 'ask', from: this.#id });
  }

  #tellPlaces(to: string): void {
    const places = this.own.places();
    // All parts are sent at once, so no change comes between them.
    do {
      const part = places.splice(0, PLACES_IN_PART);
      const message = { type: 'places', from: this.#id, count: this.#count, places: part } as const;
      this.#send(to, { ...message, isLast: places.length === 0 });
    } while (places.length > 0);
  }

  #change(message: FleetMessage & { type: 'joined' | 'left' }, server: OtherServer): void {
    server.count = message.count;
    if (message.type === 'joined') {
      this.#add(server.rooms, message.place);
      this.own.onJoinedElsewhere(message.place);
    } else {
      const peers = server.rooms.get(message.room);
      peers?.delete(message.peer);
      if (peers?.size === 0) server.rooms.delete(message.room);
      this.#onLeft(message.room, message.peer);
    }
  }

  #replace(server: OtherServer, count: number): void {
    const former = server.rooms;
    const places = server.parts;
    server.count = count;
    server.rooms = new Map();
    server.parts = [];
    for (const place of places) this.#add(server.rooms, place);
    for (const { room, peer } of placesIn(former))
      if (server.rooms.get(room)?.has(peer) !== true) this.#onLeft(room, peer);
    for (const place of places)
      if (former.get(place.room)?.get(place.peer)?.joinedAt !== place.joinedAt)
        this.own.onJoinedElsewhere(place);
  }

  #add(rooms: OtherServer['rooms'], place: PeerPlace): void {
    this.#lastTime = Math.max(this.#lastTime, place.joinedAt);
    const peers = rooms.get(place.room) ?? new Map<string, PeerPlace>();
    rooms.set(place.room, peers.set(place.peer, place));
  }

  /** Reports that a peer has left, unless it is still connected to another server. */
  #onLeft(room: string, peer: string): void {
    if (!this.peersOf(room).has(peer)) this.own.onLeftElsewhere(room, peer);
  }
}

function channelOf(server: string): string {
  return `tabraft:${server}`;
}

function frameChannelOf(server: string): string {
  return `tabraft:${server}:frames`;
}

function placesIn(rooms: OtherServer['rooms']): PeerPlace[] {
  return [...rooms.values()].flatMap((peers) => [...peers.values()]);
}
