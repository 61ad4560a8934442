import {
  readHeld,
  readRegister,
  readRegisters,
  writeHeld,
  writeRegister,
  writeRegisters,
} from './abd/codec.ts';
import { broken } from './common/assert.ts';
import { DecodeError, encoded, Reader, type Writer } from './common/bytes.ts';
import {
  bool,
  bytes,
  choice,
  constant,
  field,
  integer,
  list,
  nullable,
  record,
  text,
  variant,
  type Field,
  type Fields,
} from './common/fields.ts';
import { MAX_TEXT_BYTES } from './kv/limits.ts';
import { MAX_CUSTOM_BYTES, type Message, type MessageType } from './message.ts';
import { MAX_BATCH_COMMANDS } from './raft/batch.ts';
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
  type LeaderOperation,
  type OperationResult,
} from './raft/message.ts';

/** The largest term accepted. No real cluster reaches it, and it is well below the largest safe integer. */
const MAX_TERM = 2 ** 52;
const MAX_REASON_BYTES = 4096;
const MAX_CHANGES = 2 * MAX_MEMBERS;

const member = field(writeMemberId, readMemberId);
const data = bytes(MAX_COMMAND_BYTES);
const key = text(MAX_TEXT_BYTES);
const route = record({ leader: nullable(member), ancestors: list(member, MAX_ANCESTORS) });

export const OPERATION = variant(
  (operation: LeaderOperation) => ('more' in operation ? 'batch' : operation.kind),
  {
    command: record({ kind: constant('command'), command: data, repeatable: bool }),
    change: record({
      kind: constant('change'),
      changes: list(record({ kind: choice(CHANGE_KINDS), id: member }), MAX_CHANGES),
    }),
    transfer: record({ kind: constant('transfer'), to: member }),
    batch: record({
      kind: constant('command'),
      command: data,
      repeatable: constant(true),
      more: list(data, MAX_BATCH_COMMANDS - 1),
    }),
  },
);

const failure = { code: choice(FAILURE_CODES), reason: text(MAX_REASON_BYTES) };
const result = variant(({ outcome }: OperationResult) => outcome, {
  ok: record({ outcome: constant('ok'), index: integer, term: integer, value: data }),
  failed: record({ outcome: constant('failed'), ...failure }),
  unknown: record({ outcome: constant('unknown'), ...failure }),
});

const appendResult = variant(({ kind }: AppendResult) => kind, {
  accepted: record({ kind: constant('accepted'), matchIndex: integer }),
  rejected: record({ kind: constant('rejected'), prevIndex: integer, hintIndex: integer, hintTerm: integer }),
});

/** The sender and the receiver. */
export type Ends = Pick<Message, 'from' | 'to'>;
type MessageOf<T extends MessageType> = Extract<Message, { type: T }>;

interface Form {
  readonly tag: number;
  readonly type: MessageType;
  readonly fields: readonly { readonly name: string; readonly codec: Field<unknown> }[];
  fits(message: Message): boolean;
}

function form<T extends MessageType>(
  tag: number,
  type: T,
  fields: Fields<Omit<MessageOf<T>, 'type' | keyof Ends>>,
  fits: (message: MessageOf<T>) => boolean = () => true,
): Form {
  return {
    tag,
    type,
    fields: Object.entries<Field<unknown>>(fields).map(([name, codec]) => ({ name, codec })),
    fits,
  };
}

const term = integer;
const epoch = integer;
const logEnd = { term, lastIndex: integer, lastTerm: integer };
const attempt = { request: integer, attempt: integer };
const entries = field(writeEntries, readEntries);
const append = { prevIndex: integer, prevTerm: integer, commitIndex: integer, entries };
const snapshot = {
  metadata: field(writeSnapshotMetadata, readSnapshotMetadata),
  offset: integer,
  part: data,
};
const fullDisk = { nonce: integer, isDiskFull: constant(true) };
const resting = { nonce: integer, rest: record({ term, index: integer, lease: integer }) };

/**
 * The wire formats of all messages. Each consists of a tag, the sender, the receiver and the listed fields, in order. A
 * tag never changes its meaning, so a message type gets another form when it gains a field. The encoder uses the last
 * form of the message's type whose `fits` predicate is true.
 */
const FORMS = [
  form(1, 'preVoteRequest', logEnd),
  form(2, 'preVoteResponse', { term, granted: bool }),
  form(3, 'voteRequest', { ...logEnd, force: bool }),
  form(4, 'voteResponse', { term, granted: bool }),
  form(5, 'appendRequest', { term, ...append }),
  form(6, 'appendResponse', { term, result: appendResult }),
  form(7, 'heartbeat', { term, commitIndex: integer, readRound: integer }),
  form(8, 'heartbeatResponse', { term, readRound: integer }),
  form(9, 'forwardRequest', { term, ...attempt, operation: OPERATION }),
  form(10, 'forwardResponse', { term, ...attempt, result }),
  form(11, 'joinRequest', { term, joiner: member, memberAt: constant(0) }),
  form(12, 'removedNotice', { term, configurationIndex: integer }),
  form(13, 'ping', { nonce: integer }),
  form(14, 'pong', { nonce: integer }),
  form(15, 'snapshotRequest', { term, ...snapshot }),
  form(16, 'snapshotResponse', { term, index: integer, receivedBytes: integer }),
  form(17, 'readIndexRequest', { term, batch: integer }),
  form(18, 'readIndexResponse', { term, batch: integer, readIndex: nullable(integer) }),
  form(19, 'timeoutNow', { term }),
  form(20, 'registerQuery', { epoch, operation: integer, key }),
  form(21, 'registerQueryResponse', {
    epoch,
    operation: integer,
    held: nullable(field(writeHeld, readHeld)),
  }),
  form(22, 'registerStore', { epoch, operation: integer, register: field(writeRegister, readRegister) }),
  form(23, 'registerStoreResponse', { epoch, operation: integer }),
  form(24, 'registerTransferRequest', { epoch, after: nullable(key) }),
  form(25, 'registerTransferResponse', {
    epoch,
    after: nullable(key),
    registers: field(writeRegisters, readRegisters),
    isLast: bool,
  }),
  form(26, 'joinRequest', { term, joiner: member, memberAt: integer }, ({ memberAt }) => memberAt > 0),
  form(
    27,
    'joinRequest',
    { term, joiner: member, memberAt: integer, after: integer },
    (each) => each.after !== undefined,
  ),
  form(28, 'appendRequest', { term, route, ...append }, (each) => each.route !== undefined),
  form(29, 'snapshotRequest', { term, route, ...snapshot }, (each) => each.route !== undefined),
  form(30, 'ping', fullDisk, ({ isDiskFull }) => isDiskFull === true),
  form(31, 'pong', fullDisk, ({ isDiskFull }) => isDiskFull === true),
  form(32, 'commitOffer', {
    term,
    storedIndex: integer,
    placements: list(record({ ...attempt, index: integer }), MAX_PLACEMENTS),
  }),
  form(33, 'ping', resting, ({ rest }) => rest !== undefined),
  form(34, 'pong', resting, ({ rest }) => rest !== undefined),
];
const BY_TAG = new Map<number, Form>();
const BY_TYPE = new Map<MessageType, readonly Form[]>();

function register(each: Form): void {
  if (BY_TAG.has(each.tag)) return;
  BY_TAG.set(each.tag, each);
  BY_TYPE.set(each.type, [...(BY_TYPE.get(each.type) ?? []), each]);
}
FORMS.forEach(register);

/** Adds the form of the messages of a user's algorithm. Only the lab calls this, so rooms neither bundle nor accept it. */
export function enableCustomMessages(): void {
  const short = text(64);
  const body = text(MAX_CUSTOM_BYTES);
  register(form(35, 'custom', { instance: short, name: short, call: integer, isResponse: bool, body }));
}

/**
 * The messages that a server may send in term 0, before it has learned of any election: requests, and rejections of
 * requests. Messages from candidates and leaders, and all other responses to them, have a higher term.
 */
const MAY_HAVE_TERM_0: ReadonlySet<MessageType> = new Set<MessageType>([
  'preVoteResponse',
  'forwardRequest',
  'forwardResponse',
  'readIndexRequest',
  'readIndexResponse',
  'joinRequest',
]);

export function encodeMessage(message: Message): Uint8Array<ArrayBuffer> {
  return encoded((writer) => writeMessage(writer, message));
}

/** Writes a message. `omitsEnds` leaves out the sender and receiver, if the link already identifies them. */
export function writeMessage(writer: Writer, message: Message, omitsEnds = false): void {
  const { tag, fields } =
    BY_TYPE.get(message.type)?.findLast((each) => each.fits(message)) ?? broken('each message has a form');
  writer.byte(tag);
  if (!omitsEnds) {
    writeMemberId(writer, message.from);
    writeMemberId(writer, message.to);
  }
  for (const { name, codec } of fields) codec.write(writer, Reflect.get(message, name));
}

/** Throws `DecodeError` for bytes that `encodeMessage` cannot have written. */
export function decodeMessage(encodedMessage: Uint8Array): Message {
  return readMessage(new Reader(encodedMessage));
}

/** Reads a message that fills the remaining input. `ends` supplies the sender and receiver if they were omitted. */
export function readMessage(reader: Reader, ends: Ends | null = null): Message {
  const message = readNextMessage(reader, ends);
  reader.end();
  return message;
}

/** Reads one message, and leaves the bytes after it unread. */
export function readNextMessage(reader: Reader, ends: Ends | null = null): Message {
  const tag = reader.byte();
  const found = BY_TAG.get(tag);
  if (found === undefined) throw new DecodeError(`${tag} is not a type of message`);
  const { from, to } = ends ?? { from: readMemberId(reader), to: readMemberId(reader) };
  const values: Record<string, unknown> = { type: found.type, from, to };
  for (const { name, codec } of found.fields) values[name] = codec.read(reader);
  const message = values as unknown as Message;
  const problem = whyOutOfRange(message) ?? whyInconsistent(message);
  if (problem !== null) throw new DecodeError(problem);
  return message;
}

function whyOutOfRange(message: Message): string | null {
  if ('epoch' in message) return message.epoch === 0 ? 'epochs start at 1' : null;
  if (!('term' in message)) return null;
  if (message.term > MAX_TERM) return 'a term is out of range';
  return message.term === 0 && !MAY_HAVE_TERM_0.has(message.type)
    ? 'no server sends this message in term 0'
    : null;
}

function whyInconsistent(message: Message): string | null {
  switch (message.type) {
    case 'appendRequest': {
      const { prevIndex, prevTerm, entries: run } = message;
      const [first] = run;
      if (first !== undefined && (first.index !== prevIndex + 1 || first.term < prevTerm))
        return 'the entries do not follow the previous one';
      return (run.at(-1)?.term ?? prevTerm) > message.term
        ? 'an entry is newer than the leader’s term'
        : null;
    }
    case 'snapshotRequest': {
      const { metadata, offset, part } = message;
      if (metadata.term > message.term) return 'a snapshot is newer than the leader’s term';
      return part.length === 0 || offset + part.length > metadata.bytes
        ? 'a part is not within its snapshot'
        : null;
    }
    case 'commitOffer':
      return message.placements.some(({ index }) => index > message.storedIndex)
        ? 'an offer names an entry that the leader does not store'
        : null;
    case 'registerTransferResponse': {
      const { after, registers, isLast } = message;
      if (registers.length === 0 && !isLast) return 'a page is empty, but is not the last one';
      return registers.some((each) => after !== null && each.key <= after)
        ? 'a page has keys from before its start'
        : null;
    }
    default:
      return null;
  }
}
