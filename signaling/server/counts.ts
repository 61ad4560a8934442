import type { DropReason } from '../redis/fleet-messages.ts';
import { type ClientMessage, REJECTION_CODES, type RefusalCode } from '../protocol/messages.ts';

/** The state of a signaling server, for a health check. */
export interface SignalingHealth {
  /** Open WebSocket connections. */
  connections: number;
  /** Rooms with at least one peer. Each cluster has one room, and a second one if it has guests. */
  rooms: number;
  /** Pages in all rooms together. */
  peers: number;
  /** Rejections since the start, by code. */
  refused: Partial<Record<RefusalCode, number>>;
  relay: RelayCounts;
  text: TextCounts;
  stun: StunCounts;
}

/** The three byte rates of the relay. */
export type RelayRate = 'room' | 'address' | 'server';

/** The relay's counters since the start. */
export interface RelayCounts {
  /** The frames that pages have sent to this server. */
  frames: number;
  /** The bytes of those frames. */
  bytes: number;
  /** Dropped frames: the receiver accepts no frames, its queue is full, or Redis has not taken the frame. */
  drops: Record<DropReason, number>;
  /** How often a sender was paused, by the rate that it exceeded. */
  pauses: Record<RelayRate, number>;
  /** Connections that were closed for having the longest queue when all queues together were full. */
  closedReaders: number;
  /** The bytes that are queued for receivers now. */
  queuedBytes: number;
}

/** The counters for text messages since the start. */
export interface TextCounts {
  /** How often a sender was paused, by the rate that it exceeded. */
  pauses: Record<'connection' | 'address' | 'server', number>;
  /** Connections that were closed for having the longest queue when all queues together were full. */
  closedReaders: number;
  /** The bytes that are queued for receivers now. */
  queuedBytes: number;
}

/** The packets at the STUN port since the start. */
export interface StunCounts {
  answered: number;
  /** Requests dropped because they exceeded a rate limit. */
  limited: number;
  /** Packets other than Binding requests. */
  ignored: number;
}

/** A server's counters since its start. */
export class Counts {
  readonly relay: RelayCounts = {
    frames: 0,
    bytes: 0,
    drops: { absent: 0, busy: 0, redis: 0 },
    pauses: { room: 0, address: 0, server: 0 },
    closedReaders: 0,
    queuedBytes: 0,
  };
  readonly text: TextCounts = {
    pauses: { connection: 0, address: 0, server: 0 },
    closedReaders: 0,
    queuedBytes: 0,
  };
  readonly stun: StunCounts = { answered: 0, limited: 0, ignored: 0 };
  readonly #rejected = new Map<RefusalCode, number>();
  readonly #messages: Record<ClientMessage['type'], number> = { join: 0, relay: 0, leave: 0, ping: 0 };

  get refused(): SignalingHealth['refused'] {
    return Object.fromEntries(this.#rejected);
  }

  reject(code: RefusalCode): void {
    this.#rejected.set(code, (this.#rejected.get(code) ?? 0) + 1);
  }

  receive(type: ClientMessage['type']): void {
    this.#messages[type] += 1;
  }

  /** The counts and the state of a server in the text format of Prometheus. */
  toMetrics({ connections, rooms, peers, relay, text, stun }: SignalingHealth, otherServers: number): string {
    const rejected = REJECTION_CODES.map((code) => [code, this.#rejected.get(code) ?? 0] as const);
    return [
      ...gauge('tabraft_connections', 'Open client connections.', connections),
      ...gauge('tabraft_rooms', 'Rooms with at least one page. Each cluster has one.', rooms),
      ...gauge('tabraft_peers', 'Pages across all rooms.', peers),
      ...gauge('tabraft_other_servers', 'Servers that share their rooms with this one.', otherServers),
      ...counter(
        'tabraft_messages_total',
        'Valid messages received from pages.',
        'type',
        Object.entries(this.#messages),
      ),
      ...counter('tabraft_refusals_total', 'Refused messages and connections.', 'code', rejected),
      ...total('tabraft_relay_frames_total', 'Frames that pages have sent to the relay.', relay.frames),
      ...total('tabraft_relay_bytes_total', 'Bytes that pages have sent to the relay.', relay.bytes),
      ...counter('tabraft_relay_drops_total', 'Dropped frames.', 'reason', Object.entries(relay.drops)),
      ...counter('tabraft_relay_pauses_total', 'Throttling events.', 'rate', Object.entries(relay.pauses)),
      ...total('tabraft_relay_closed_readers_total', 'Closed slow readers.', relay.closedReaders),
      ...gauge('tabraft_relay_queued_bytes', 'Bytes queued for receivers.', relay.queuedBytes),
      ...counter(
        'tabraft_text_pauses_total',
        'Throttling events for messages.',
        'rate',
        Object.entries(text.pauses),
      ),
      ...total('tabraft_text_closed_readers_total', 'Closed slow readers of messages.', text.closedReaders),
      ...gauge('tabraft_text_queued_bytes', 'Bytes of messages queued for receivers.', text.queuedBytes),
      ...counter(
        'tabraft_stun_packets_total',
        'Packets received on the STUN port.',
        'outcome',
        Object.entries({ ...stun }),
      ),
      '',
    ].join('\n');
  }
}

function gauge(name: string, help: string, value: number): string[] {
  return [`# HELP ${name} ${help}`, `# TYPE ${name} gauge`, `${name} ${value}`];
}

function total(name: string, help: string, value: number): string[] {
  return [`# HELP ${name} ${help}`, `# TYPE ${name} counter`, `${name} ${value}`];
}

/** The label values are fixed identifiers, so they need no escaping. */
function counter(
  name: string,
  help: string,
  label: string,
  values: readonly (readonly [string, number])[],
): string[] {
  return [
    `# HELP ${name} ${help}`,
    `# TYPE ${name} counter`,
    ...values.map(([value, count]) => `${name}{${label}="${value}"} ${count}`),
  ];
}
