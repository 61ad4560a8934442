import { unreachable } from './assert.ts';
import { DecodeError, encoded, Reader, type Writer } from './bytes.ts';
import {
  readHeld,
  readRegister,
  readRegisters,
  writeHeld,
  writeRegister,
  writeRegisters,
} from './abd/codec.ts';
import type { RegisterMessage } from './abd/message.ts';
import { MAX_TEXT_BYTES } from './kv/limits.ts';
import { isRegisterMessage, isRegisterType, type Message, type MessageType } from './message.ts';
import {
  readEntries,
  readMemberId,
  readSnapshotMetadata,
  writeEntries,
  writeMemberId,
  writeSnapshotMetadata,
} from './raft/entry-codec.ts';
import { MAX_ANCESTORS, MAX_COMMAND_BYTES, MAX_MEMBERS } from './raft/log-entry.ts';
import {
  CHANGE_KINDS,
  FAILURE_CODES,
  MAX_PLACEMENTS,
  type AppendResult,
  type CommitOffer,
  type ConfigurationChange,
  type JoinRequest,
  type LeaderOperation,
  type OperationResult,
  type Route,
  type SnapshotRequest,
} from './raft/message.ts';

/**
 * The binary form of every message: a tag, the sender, the receiver, then the fields in the order of their
 * declaration. A tag never changes its meaning. A new form of a message gets a new tag.
 */
const TAGS = {
  preVoteRequest: 1,
  preVoteResponse: 2,
  voteRequest: 3,
  voteResponse: 4,
  appendRequest: 5,
  appendResponse: 6,
  heartbeat: 7,
  heartbeatResponse: 8,
  forwardRequest: 9,
  forwardResponse: 10,
  joinRequest: 11,
  removedNotice: 12,
  ping: 13,
  pong: 14,
  snapshotRequest: 15,
  snapshotResponse: 16,
  readIndexRequest: 17,
  readIndexResponse: 18,
  timeoutNow: 19,
  registerQuery: 20,
  registerQueryResponse: 21,
  registerStore: 22,
  registerStoreResponse: 23,
  registerTransferRequest: 24,
  registerTransferResponse: 25,
  commitOffer: 32,
} as const satisfies Record<MessageType, number>;

/** The tag of a joinRequest from a server that knows it was a member. The older form has no `memberAt`. */
const FORMER_MEMBERS_JOIN = 26;
/** The tags of messages between observers and their parents: a joinRequest with `after`, the others with a `route`. */
const OBSERVERS_JOIN = 27;
const SUPPLIED_APPEND = 28;
const SUPPLIED_SNAPSHOT = 29;
/** The tags of pings and pongs with `isDiskFull`. */
const FULL_DISK_TAGS = { ping: 30, pong: 31 } as const;

const TYPES = new Map<number, MessageType>([
  ...Object.entries(TAGS).map(([type, tag]) => [tag, type as MessageType] as const),
  [FORMER_MEMBERS_JOIN, 'joinRequest'],
  [OBSERVERS_JOIN, 'joinRequest'],
  [SUPPLIED_APPEND, 'appendRequest'],
  [SUPPLIED_SNAPSHOT, 'snapshotRequest'],
  [FULL_DISK_TAGS.ping, 'ping'],
  [FULL_DISK_TAGS.pong, 'pong'],
]);

/**
 * Messages that a server may send before it hears of its first election, while its term is 0. It can ask, or answer
 * that it cannot help. All messages of an election or from a leader, and their answers, have a later term.
 */
const MAY_HAVE_TERM_0: ReadonlySet<MessageType> = new Set<MessageType>([
  'preVoteResponse',
  'forwardRequest',
  'forwardResponse',
  'readIndexRequest',
  'readIndexResponse',
  'joinRequest',
]);

const MAX_REASON_BYTES = 4096;
const MAX_CHANGES = 2 * MAX_MEMBERS;
const OPERATION_KINDS = ['command', 'change', 'transfer'] as const;
const OUTCOMES = ['ok', 'failed', 'unknown'] as const;
const APPEND_RESULT_KINDS = ['accepted', 'rejected'] as const;

function writeChoice<T extends string>(writer: Writer, choices: readonly T[], choice: T): void {
  writer.byte(choices.indexOf(choice));
}

function readChoice<T extends string>(reader: Reader, choices: readonly T[]): T {
  const position = reader.byte();
  const choice = choices[position];
  if (choice === undefined) throw new DecodeError(`${position} is none of ${choices.join(', ')}`);
  return choice;
}

export function encodeMessage(message: Message): Uint8Array<ArrayBuffer> {
  return encoded((writer) => writeMessage(writer, message));
}

/** The sender and the receiver. */
export type Ends = Pick<Message, 'from' | 'to'>;

/** `omitsEnds`: the reader knows them from its link. */
export function writeMessage(writer: Writer, message: Message, omitsEnds = false): void {
  writer.byte(tagOf(message));
  if (!omitsEnds) {
    writeMemberId(writer, message.from);
    writeMemberId(writer, message.to);
  }
  writeFields(writer, message);
}

function tagOf(message: Message): number {
  switch (message.type) {
    case 'joinRequest':
      if (message.after !== undefined) return OBSERVERS_JOIN;
      return message.memberAt > 0 ? FORMER_MEMBERS_JOIN : TAGS.joinRequest;
    case 'appendRequest':
      return message.route === undefined ? TAGS.appendRequest : SUPPLIED_APPEND;
    case 'snapshotRequest':
      return message.route === undefined ? TAGS.snapshotRequest : SUPPLIED_SNAPSHOT;
    case 'ping':
    case 'pong':
      return (message.isDiskFull ? FULL_DISK_TAGS : TAGS)[message.type];
    default:
      return TAGS[message.type];
  }
}

function writeFields(writer: Writer, message: Message): void {
  if (message.type === 'ping' || message.type === 'pong') {
    writer.integer(message.nonce);
    return;
  }
  if (isRegisterMessage(message)) {
    writeRegisterMessage(writer, message);
    return;
  }
  writer.integer(message.term);
  switch (message.type) {
    case 'preVoteRequest':
    case 'voteRequest':
      writer.integer(message.lastIndex);
      writer.integer(message.lastTerm);
      if (message.type === 'voteRequest') writer.bool(message.force);
      return;
    case 'preVoteResponse':
    case 'voteResponse':
      writer.bool(message.granted);
      return;
    case 'appendRequest':
      writeRoute(writer, message.route);
      writer.integer(message.prevIndex);
      writer.integer(message.prevTerm);
      writer.integer(message.commitIndex);
      writeEntries(writer, message.entries);
      return;
    case 'appendResponse':
      writeAppendResult(writer, message.result);
      return;
    case 'heartbeat':
      writer.integer(message.commitIndex);
      writer.integer(message.readRound);
      return;
    case 'heartbeatResponse':
      writer.integer(message.readRound);
      return;
    case 'snapshotRequest':
      writeSnapshotRequest(writer, message);
      return;
    case 'snapshotResponse':
      writer.integer(message.index);
      writer.integer(message.receivedBytes);
      return;
    case 'readIndexRequest':
      writer.integer(message.batch);
      return;
    case 'readIndexResponse':
      writer.integer(message.batch);
      writer.bool(message.readIndex !== null);
      if (message.readIndex !== null) writer.integer(message.readIndex);
      return;
    case 'timeoutNow':
      return;
    case 'forwardRequest':
      writer.integer(message.request);
      writer.integer(message.attempt);
      writeOperation(writer, message.operation);
      return;
    case 'forwardResponse':
      writer.integer(message.request);
      writer.integer(message.attempt);
      writeResult(writer, message.result);
      return;
    case 'commitOffer':
      writeCommitOffer(writer, message);
      return;
    case 'joinRequest':
      writeJoinRequest(writer, message);
      return;
    case 'removedNotice':
      writer.integer(message.configurationIndex);
      return;
    default:
      unreachable(message);
  }
}

function writeSnapshotRequest(writer: Writer, message: SnapshotRequest): void {
  writeRoute(writer, message.route);
  writeSnapshotMetadata(writer, message.metadata);
  writer.integer(message.offset);
  writer.bytes(message.part);
}

function writeCommitOffer(writer: Writer, message: CommitOffer): void {
  writer.integer(message.storedIndex);
  writer.integer(message.placements.length);
  for (const { request, attempt, index } of message.placements) {
    writer.integer(request);
    writer.integer(attempt);
    writer.integer(index);
  }
}

function writeJoinRequest(writer: Writer, message: JoinRequest): void {
  writeMemberId(writer, message.joiner);
  if (message.memberAt > 0 || message.after !== undefined) writer.integer(message.memberAt);
  if (message.after !== undefined) writer.integer(message.after);
}

function writeRegisterMessage(writer: Writer, message: RegisterMessage): void {
  writer.integer(message.epoch);
  if ('operation' in message) writer.integer(message.operation);
  switch (message.type) {
    case 'registerQuery':
      writer.text(message.key);
      return;
    case 'registerQueryResponse':
      writer.bool(message.held !== null);
      if (message.held !== null) writeHeld(writer, message.held);
      return;
    case 'registerStore':
      writeRegister(writer, message.register);
      return;
    case 'registerStoreResponse':
      return;
    case 'registerTransferRequest':
      writer.textOrNull(message.after);
      return;
    case 'registerTransferResponse':
      writer.textOrNull(message.after);
      writeRegisters(writer, message.registers);
      writer.bool(message.isLast);
      return;
    default:
      unreachable(message);
  }
}

/** Throws `DecodeError` for bytes that `encodeMessage` cannot have written. */
export function decodeMessage(bytes: Uint8Array): Message {
  return readMessage(new Reader(bytes));
}

/** Reads a message that fills the rest of the input. `ends`: the writer has omitted them. */
export function readMessage(reader: Reader, ends: Ends | null = null): Message {
  const message = readNextMessage(reader, ends);
  reader.end();
  return message;
}

/** Reads one message, and leaves the bytes after it unread. */
export function readNextMessage(reader: Reader, ends: Ends | null = null): Message {
  const tag = reader.byte();
  const type = TYPES.get(tag);
  if (type === undefined) throw new DecodeError(`${tag} is not a type of message`);
  return readFields(reader, type, tag, ends ?? { from: readMemberId(reader), to: readMemberId(reader) });
}

function readFields(reader: Reader, type: MessageType, tag: number, { from, to }: Ends): Message {
  if (type === 'ping' || type === 'pong')
    return {
      type,
      from,
      to,
      nonce: reader.integer(),
      ...(tag === FULL_DISK_TAGS[type] && { isDiskFull: true }),
    };
  if (isRegisterType(type)) return readRegisterMessage(reader, type, { from, to, epoch: reader.integer() });
  const envelope = { from, to, term: readTerm(reader) };
  if (envelope.term === 0 && !MAY_HAVE_TERM_0.has(type))
    throw new DecodeError('no server sends this message in term 0');
  switch (type) {
    case 'preVoteRequest':
      return { type, ...envelope, lastIndex: reader.integer(), lastTerm: reader.integer() };
    case 'voteRequest': {
      const end = { lastIndex: reader.integer(), lastTerm: reader.integer() };
      return { type, ...envelope, ...end, force: reader.bool() };
    }
    case 'preVoteResponse':
      return { type, ...envelope, granted: reader.bool() };
    case 'voteResponse':
      return { type, ...envelope, granted: reader.bool() };
    case 'appendRequest':
      return readAppendRequest(reader, { ...envelope, ...readRoute(reader, tag) });
    case 'appendResponse':
      return { type, ...envelope, result: readAppendResult(reader) };
    case 'heartbeat':
      return { type, ...envelope, commitIndex: reader.integer(), readRound: reader.integer() };
    case 'heartbeatResponse':
      return { type, ...envelope, readRound: reader.integer() };
    case 'snapshotRequest':
      return readSnapshotRequest(reader, { ...envelope, ...readRoute(reader, tag) });
    case 'snapshotResponse':
      return { type, ...envelope, index: reader.integer(), receivedBytes: reader.integer() };
    case 'readIndexRequest':
      return { type, ...envelope, batch: reader.integer() };
    case 'readIndexResponse': {
      const batch = reader.integer();
      return { type, ...envelope, batch, readIndex: reader.bool() ? reader.integer() : null };
    }
    case 'timeoutNow':
      return { type, ...envelope };
    case 'forwardRequest':
      return { type, ...envelope, ...readAttempt(reader), operation: readOperation(reader) };
    case 'forwardResponse':
      return { type, ...envelope, ...readAttempt(reader), result: readResult(reader) };
    case 'commitOffer':
      return readCommitOffer(reader, envelope);
    case 'joinRequest': {
      const joiner = readMemberId(reader);
      const memberAt = tag === TAGS.joinRequest ? 0 : reader.integer();
      return {
        type,
        ...envelope,
        joiner,
        memberAt,
        ...(tag === OBSERVERS_JOIN && { after: reader.integer() }),
      };
    }
    case 'removedNotice':
      return { type, ...envelope, configurationIndex: reader.integer() };
    default:
      return unreachable(type);
  }
}

function readRegisterMessage(
  reader: Reader,
  type: RegisterMessage['type'],
  envelope: Pick<RegisterMessage, 'from' | 'to' | 'epoch'>,
): RegisterMessage {
  if (envelope.epoch === 0) throw new DecodeError('epochs start at 1');
  switch (type) {
    case 'registerQuery':
      return { type, ...envelope, operation: reader.integer(), key: reader.text(MAX_TEXT_BYTES) };
    case 'registerQueryResponse': {
      const operation = reader.integer();
      return { type, ...envelope, operation, held: reader.bool() ? readHeld(reader) : null };
    }
    case 'registerStore':
      return { type, ...envelope, operation: reader.integer(), register: readRegister(reader) };
    case 'registerStoreResponse':
      return { type, ...envelope, operation: reader.integer() };
    case 'registerTransferRequest':
      return { type, ...envelope, after: reader.textOrNull(MAX_TEXT_BYTES) };
    case 'registerTransferResponse': {
      const after = reader.textOrNull(MAX_TEXT_BYTES);
      const registers = readRegisters(reader);
      const isLast = reader.bool();
      if (registers.length === 0 && !isLast)
        throw new DecodeError('a page is empty, but is not the last one');
      if (registers.some(({ key }) => after !== null && key <= after))
        throw new DecodeError('a page has keys from before its start');
      return { type, ...envelope, after, registers, isLast };
    }
    default:
      return unreachable(type);
  }
}

/** More than any number of elections can reach, and well below the largest exact integer. */
const MAX_TERM = 2 ** 52;

function readTerm(reader: Reader): number {
  const term = reader.integer();
  if (term > MAX_TERM) throw new DecodeError('a term is out of range');
  return term;
}

function writeRoute(writer: Writer, route: Route | undefined): void {
  if (route === undefined) return;
  writer.bool(route.leader !== null);
  if (route.leader !== null) writeMemberId(writer, route.leader);
  writer.integer(route.ancestors.length);
  for (const id of route.ancestors) writeMemberId(writer, id);
}

function readRoute(reader: Reader, tag: number): { readonly route?: Route } {
  if (tag !== SUPPLIED_APPEND && tag !== SUPPLIED_SNAPSHOT) return {};
  const leader = reader.bool() ? readMemberId(reader) : null;
  const ancestors = Array.from({ length: reader.count(MAX_ANCESTORS) }, () => readMemberId(reader));
  return { route: { leader, ancestors } };
}

type Envelope = Pick<Extract<Message, { type: 'appendRequest' }>, 'from' | 'to' | 'term' | 'route'>;

function readAppendRequest(reader: Reader, envelope: Envelope): Message {
  const prevIndex = reader.integer();
  const prevTerm = reader.integer();
  const commitIndex = reader.integer();
  const entries = readEntries(reader);
  const [first] = entries;
  if (first !== undefined && (first.index !== prevIndex + 1 || first.term < prevTerm)) {
    throw new DecodeError('the entries do not follow the previous one');
  }
  if ((entries.at(-1)?.term ?? prevTerm) > envelope.term) {
    throw new DecodeError('an entry is newer than the leader’s term');
  }
  return { type: 'appendRequest', ...envelope, prevIndex, prevTerm, entries, commitIndex };
}

function readCommitOffer(reader: Reader, envelope: Envelope): Message {
  const storedIndex = reader.integer();
  const placements = Array.from({ length: reader.count(MAX_PLACEMENTS) }, () => ({
    ...readAttempt(reader),
    index: reader.integer(),
  }));
  if (placements.some(({ index }) => index > storedIndex))
    throw new DecodeError('an offer names an entry that the leader does not store');
  return { type: 'commitOffer', ...envelope, storedIndex, placements };
}

function readSnapshotRequest(reader: Reader, envelope: Envelope): Message {
  const metadata = readSnapshotMetadata(reader);
  const offset = reader.integer();
  const chunk = reader.bytes(MAX_COMMAND_BYTES);
  if (metadata.term > envelope.term) throw new DecodeError('a snapshot is newer than the leader’s term');
  if (chunk.length === 0 || offset + chunk.length > metadata.bytes)
    throw new DecodeError('a part is not within its snapshot');
  return { type: 'snapshotRequest', ...envelope, metadata, offset, part: chunk };
}

function writeAppendResult(writer: Writer, result: AppendResult): void {
  writeChoice(writer, APPEND_RESULT_KINDS, result.kind);
  if (result.kind === 'accepted') {
    writer.integer(result.matchIndex);
  } else {
    writer.integer(result.prevIndex);
    writer.integer(result.hintIndex);
    writer.integer(result.hintTerm);
  }
}

function readAppendResult(reader: Reader): AppendResult {
  const kind = readChoice(reader, APPEND_RESULT_KINDS);
  if (kind === 'accepted') return { kind, matchIndex: reader.integer() };
  return { kind, prevIndex: reader.integer(), hintIndex: reader.integer(), hintTerm: reader.integer() };
}

function readAttempt(reader: Reader): { request: number; attempt: number } {
  return { request: reader.integer(), attempt: reader.integer() };
}

function writeOperation(writer: Writer, operation: LeaderOperation): void {
  writeChoice(writer, OPERATION_KINDS, operation.kind);
  switch (operation.kind) {
    case 'command':
      writer.bytes(operation.command);
      writer.bool(operation.repeatable);
      return;
    case 'change':
      writer.integer(operation.changes.length);
      for (const { kind, id } of operation.changes) {
        writeChoice(writer, CHANGE_KINDS, kind);
        writeMemberId(writer, id);
      }
      return;
    case 'transfer':
      writeMemberId(writer, operation.to);
      return;
    default:
      unreachable(operation);
  }
}

function readOperation(reader: Reader): LeaderOperation {
  const kind = readChoice(reader, OPERATION_KINDS);
  switch (kind) {
    case 'command':
      return { kind, command: reader.bytes(MAX_COMMAND_BYTES), repeatable: reader.bool() };
    case 'change': {
      const changes: ConfigurationChange[] = [];
      for (let left = reader.count(MAX_CHANGES); left > 0; left -= 1)
        changes.push({ kind: readChoice(reader, CHANGE_KINDS), id: readMemberId(reader) });
      return { kind, changes };
    }
    case 'transfer':
      return { kind, to: readMemberId(reader) };
    default:
      return unreachable(kind);
  }
}

function writeResult(writer: Writer, result: OperationResult): void {
  writeChoice(writer, OUTCOMES, result.outcome);
  if (result.outcome === 'ok') {
    writer.integer(result.index);
    writer.integer(result.term);
    writer.bytes(result.value);
  } else {
    writeChoice(writer, FAILURE_CODES, result.code);
    writer.text(result.reason);
  }
}

function readResult(reader: Reader): OperationResult {
  const outcome = readChoice(reader, OUTCOMES);
  if (outcome === 'ok') {
    return {
      outcome,
      index: reader.integer(),
      term: reader.integer(),
      value: reader.bytes(MAX_COMMAND_BYTES),
    };
  }
  return { outcome, code: readChoice(reader, FAILURE_CODES), reason: reader.text(MAX_REASON_BYTES) };
}
