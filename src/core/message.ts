import { REGISTER_MESSAGE_TYPES, type RegisterMessage } from './abd/message.ts';
import type { MemberId } from './common/ids.ts';
import type { RaftMessage } from './raft/message.ts';

interface Probe {
  readonly from: MemberId;
  readonly to: MemberId;
  /** A pong repeats the nonce of its ping. */
  readonly nonce: number;
  /** Set if the sender's browser has no storage space left. */
  readonly isDiskFull?: true;
  /**
   * Present in the ping rounds of a quiescent room, where `nonce` is the round number. Sent only to nodes that have
   * announced the `rests` capability.
   */
  readonly rest?: IdleNote;
}

/** The payload of a ping or pong in a quiescent room (docs/decisions/time.md). */
export interface IdleNote {
  /** The term of the leader that sends the pings. */
  readonly term: number;
  /** In a ping, the leader's last log index. It is 0 in the first round, which only prepares for quiescence. */
  readonly index: number;
  /** In a pong, the id of the session that serves as the sender's lease, or 0 if it has none. */
  readonly lease: number;
}

/** A message with which the driver tests a link. It passes through the fault proxies like any other message. */
export type PingMessage = (Probe & { readonly type: 'ping' }) | (Probe & { readonly type: 'pong' });

/** A message of a user's algorithm. Only the lab's nodes encode and decode it. */
export interface CustomMessage {
  readonly type: 'custom';
  readonly from: MemberId;
  readonly to: MemberId;
  /** Identifies the module's text and the voters. */
  readonly instance: string;
  /** The type that the user gave it. A response has its request's, followed by `Response`. */
  readonly name: string;
  /** The number that pairs a call with its response, or 0 if the sender expects none. */
  readonly call: number;
  readonly isResponse: boolean;
  /** JSON, of at most `MAX_CUSTOM_BYTES`. */
  readonly body: string;
}

export const MAX_CUSTOM_BYTES = 1_048_576;

/** Every message that crosses a link between two members. A fault rule can name each of them. */
export type Message = RaftMessage | RegisterMessage | PingMessage | CustomMessage;
export type MessageType = Message['type'];

export const MESSAGE_TYPES = [
  'preVoteRequest',
  'preVoteResponse',
  'voteRequest',
  'voteResponse',
  'appendRequest',
  'appendResponse',
  'heartbeat',
  'heartbeatResponse',
  'snapshotRequest',
  'snapshotResponse',
  'forwardRequest',
  'forwardResponse',
  'commitOffer',
  'readIndexRequest',
  'readIndexResponse',
  'timeoutNow',
  'joinRequest',
  'removedNotice',
  ...REGISTER_MESSAGE_TYPES,
  'ping',
  'pong',
  'custom',
] as const satisfies readonly MessageType[];

const REGISTER_TYPES: ReadonlySet<MessageType> = new Set(REGISTER_MESSAGE_TYPES);

export function isRegisterType(type: MessageType): type is RegisterMessage['type'] {
  return REGISTER_TYPES.has(type);
}

export function isRaftMessage(message: Message): message is RaftMessage {
  return 'term' in message;
}

export function isRegisterMessage(message: Message): message is RegisterMessage {
  return isRegisterType(message.type);
}
