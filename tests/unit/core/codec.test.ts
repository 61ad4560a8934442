import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { InvariantViolation } from '../../../src/core/common/assert.ts';
import { DecodeError, Writer } from '../../../src/core/common/bytes.ts';
import { MESSAGE_TYPES, type Message, type MessageType } from '../../../src/core/message.ts';
import { decodeEntries, encodeEntries, isUnknown } from '../../../src/core/raft/entry-codec.ts';
import type { LogEntry, Member, Payload } from '../../../src/core/raft/log-entry.ts';
import {
  CHANGE_KINDS,
  FAILURE_CODES,
  type LeaderOperation,
  type OperationResult,
} from '../../../src/core/raft/message.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import { decodeMessage, enableCustomMessages, encodeMessage } from '../../../src/core/message-codec.ts';
import { MemberLink } from '../../../src/node/transport/member-link.ts';
import { WITHOUT_STAMPS } from '../../../src/node/transport/stamps.ts';
import { loadEarlierNode } from '../../support/release-node.ts';
import { hasReleases } from '../../support/release-sources.ts';
import { bytes, id } from '../../support/core-cluster.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { createMemoryLink } from '../../support/memory-carrier.ts';

// ── Arbitrary messages, of every type ─────────────────────────────────────────────────────────

const integer = fc.oneof(fc.nat(300), fc.maxSafeNat());
const term = fc.integer({ min: 1, max: 1000 });
const memberId = fc.stringMatching(/^[A-Za-z0-9_-]{16,64}$/).map((text) => text as MemberId);
const blob = fc.uint8Array({ maxLength: 300 });
/** Well-formed, as JSON text and form fields are: a lone surrogate has no UTF-8. */
const text = fc.string({ unit: 'grapheme', maxLength: 8 });
const laterTerm = fc.integer({ min: 1, max: 2 ** 52 });
const envelope = { from: memberId, to: memberId, term: fc.oneof(term, laterTerm) };

const member: fc.Arbitrary<Member> = fc.record({
  id: memberId,
  name: text.filter((name) => new TextEncoder().encode(name).length <= 64),
  kind: fc.constantFrom('voter', 'learner'),
});

const members = fc.uniqueArray(member, { selector: ({ id: key }) => key, maxLength: 5 });
const configuration = fc.record({ members, outgoing: fc.option(members), namesAssigned: integer });

const payload: fc.Arbitrary<Payload> = fc.oneof(
  fc.constant({ kind: 'noop' as const }),
  fc.record({ kind: fc.constant('command' as const), command: blob, timeMs: integer }),
  fc.record({ kind: fc.constant('configuration' as const), configuration }),
  fc.record({ kind: fc.constant('level' as const), level: fc.integer({ min: 2, max: 1000 }) }),
);

/** A contiguous run from `first` on whose terms never decrease. */
const runFrom = (first: number, firstTerm: number): fc.Arbitrary<LogEntry[]> =>
  fc.array(fc.tuple(fc.nat(3), payload), { maxLength: 5 }).map((items) => {
    let current = firstTerm;
    return items.map(([more, content], offset) => {
      current += more;
      return { index: first + offset, term: current, payload: content };
    });
  });

const operation: fc.Arbitrary<LeaderOperation> = fc.oneof(
  fc.record({ kind: fc.constant('command' as const), command: blob, repeatable: fc.boolean() }),
  fc.record({
    kind: fc.constant('change' as const),
    changes: fc.array(fc.record({ kind: fc.constantFrom(...CHANGE_KINDS), id: memberId }), { maxLength: 4 }),
  }),
  fc.record({ kind: fc.constant('transfer' as const), to: memberId }),
);

const result: fc.Arbitrary<OperationResult> = fc.oneof(
  fc.record({ outcome: fc.constant('ok' as const), index: integer, term: integer, value: blob }),
  fc.record({
    outcome: fc.constantFrom('failed' as const, 'unknown' as const),
    code: fc.constantFrom(...FAILURE_CODES),
    reason: text,
  }),
);

const appendRequest = fc.tuple(fc.nat(1000), term, fc.nat(5)).chain(([prevIndex, prevTerm, ahead]) =>
  runFrom(prevIndex + 1, prevTerm).chain((entries) =>
    fc.record({
      type: fc.constant('appendRequest' as const),
      from: memberId,
      to: memberId,
      term: fc.constant((entries.at(-1)?.term ?? prevTerm) + ahead),
      prevIndex: fc.constant(prevIndex),
      prevTerm: fc.constant(prevTerm),
      entries: fc.constant(entries),
      commitIndex: integer,
    }),
  ),
);

const appendResult = fc.oneof(
  fc.record({ kind: fc.constant('accepted' as const), matchIndex: integer }),
  fc.record({
    kind: fc.constant('rejected' as const),
    prevIndex: integer,
    hintIndex: integer,
    hintTerm: integer,
  }),
);

const snapshotRequest = fc
  .tuple(fc.nat(1000), term, fc.nat(5), fc.nat(5000), fc.uint8Array({ minLength: 1, maxLength: 300 }))
  .chain(([index, snapshotTerm, ahead, offset, part]) =>
    fc.record({
      type: fc.constant('snapshotRequest' as const),
      from: memberId,
      to: memberId,
      term: fc.constant(snapshotTerm + ahead),
      metadata: fc.record({
        index: fc.constant(index + 1),
        term: fc.constant(snapshotTerm),
        timeMs: integer,
        configuration,
        configurationIndex: fc.nat(index),
        bytes: fc.integer({ min: offset + part.length, max: offset + part.length + 1000 }),
        checksum: integer,
      }),
      offset: fc.constant(offset),
      part: fc.constant(part),
    }),
  );

const type = <T extends MessageType>(name: T): fc.Arbitrary<T> => fc.constant(name);
const probe = <T extends 'ping' | 'pong'>(name: T) =>
  fc.record(
    {
      type: type(name),
      from: memberId,
      to: memberId,
      nonce: integer,
      isDiskFull: fc.constant(true as const),
    },
    { requiredKeys: ['type', 'from', 'to', 'nonce'] },
  );
const end = { lastIndex: integer, lastTerm: integer };

const tag = fc.record({
  counter: fc.integer({ min: 1, max: 2 ** 52 }),
  writer: memberId,
  operation: integer,
});
const held = fc.record({ tag, value: fc.option(text) });
const register = fc.record({ key: text, tag, value: fc.option(text) });
const asked = { from: memberId, to: memberId, epoch: fc.integer({ min: 1 }) };
const page = fc
  .tuple(fc.option(text), fc.uniqueArray(register, { maxLength: 5, selector: ({ key }) => key }))
  .map(([after, registers]) => {
    const behind = registers.filter(({ key }) => after === null || key > after);
    return { after, registers: behind, isLast: behind.length === 0 };
  });

const MESSAGES: { readonly [T in MessageType]: fc.Arbitrary<Extract<Message, { type: T }>> } = {
  preVoteRequest: fc.record({ type: type('preVoteRequest'), ...envelope, ...end }),
  preVoteResponse: fc.record({ type: type('preVoteResponse'), ...envelope, granted: fc.boolean() }),
  voteRequest: fc.record({ type: type('voteRequest'), ...envelope, ...end, force: fc.boolean() }),
  voteResponse: fc.record({ type: type('voteResponse'), ...envelope, granted: fc.boolean() }),
  appendRequest,
  appendResponse: fc.record({ type: type('appendResponse'), ...envelope, result: appendResult }),
  heartbeat: fc.record({ type: type('heartbeat'), ...envelope, commitIndex: integer, readRound: integer }),
  heartbeatResponse: fc.record({ type: type('heartbeatResponse'), ...envelope, readRound: integer }),
  snapshotRequest,
  snapshotResponse: fc.record({
    type: type('snapshotResponse'),
    ...envelope,
    index: integer,
    receivedBytes: integer,
  }),
  readIndexRequest: fc.record({ type: type('readIndexRequest'), ...envelope, batch: integer }),
  readIndexResponse: fc.record({
    type: type('readIndexResponse'),
    ...envelope,
    batch: integer,
    readIndex: fc.option(integer),
  }),
  timeoutNow: fc.record({ type: type('timeoutNow'), ...envelope }),
  forwardRequest: fc.record({
    type: type('forwardRequest'),
    ...envelope,
    request: integer,
    attempt: integer,
    operation,
  }),
  forwardResponse: fc.record({
    type: type('forwardResponse'),
    ...envelope,
    request: integer,
    attempt: integer,
    result,
  }),
  joinRequest: fc.record({
    type: type('joinRequest'),
    ...envelope,
    joiner: memberId,
    memberAt: integer,
  }),
  commitOffer: integer.chain((storedIndex) =>
    fc.record({
      type: type('commitOffer'),
      ...envelope,
      storedIndex: fc.constant(storedIndex),
      placements: fc.array(
        fc.record({ request: integer, attempt: integer, index: fc.constantFrom(0, storedIndex) }),
      ),
    }),
  ),
  removedNotice: fc.record({ type: type('removedNotice'), ...envelope, configurationIndex: integer }),
  ping: probe('ping'),
  registerQuery: fc.record({ type: type('registerQuery'), ...asked, operation: integer, key: text }),
  registerQueryResponse: fc.record({
    type: type('registerQueryResponse'),
    ...asked,
    operation: integer,
    held: fc.option(held),
  }),
  registerStore: fc.record({ type: type('registerStore'), ...asked, operation: integer, register }),
  registerStoreResponse: fc.record({ type: type('registerStoreResponse'), ...asked, operation: integer }),
  registerTransferRequest: fc.record({
    type: type('registerTransferRequest'),
    ...asked,
    after: fc.option(text),
  }),
  registerTransferResponse: fc
    .tuple(fc.record({ type: type('registerTransferResponse'), ...asked }), page)
    .map(([envelopeOf, rest]) => ({ ...envelopeOf, ...rest })),
  pong: probe('pong'),
  custom: fc.record({
    type: type('custom'),
    from: memberId,
    to: memberId,
    instance: fc.string(),
    name: fc.string(),
    call: integer,
    isResponse: fc.boolean(),
    body: text,
  }),
};

enableCustomMessages();

const anyMessage: fc.Arbitrary<Message> = fc.oneof(...MESSAGE_TYPES.map((name) => MESSAGES[name]));

/** What became of the bytes: the message, or why it was rejected. Anything else fails the test. */
function decode(encoded: Uint8Array): Message | string {
  try {
    return decodeMessage(encoded);
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}

// ── The claims ────────────────────────────────────────────────────────────────────────────────

describe('message encoding', () => {
  it.each(MESSAGE_TYPES)('a %s round-trips', (name) => {
    fc.assert(
      fc.property(MESSAGES[name], (message) => {
        expect(decodeMessage(encodeMessage(message))).toEqual(message);
      }),
    );
  });

  it.runIf(hasReleases()).each(MESSAGE_TYPES.filter((name) => name !== 'custom'))(
    'a %s has the same encoding as in release 2.0.0',
    async (name) => {
      const earlier = await loadEarlierNode();
      const clock = new ManualClock();
      const carriers = createMemoryLink((callback) => clock.soon(callback));
      const received: Message[] = [];
      const ignore = (): void => undefined;
      const handlers = {
        onOpen: ignore,
        onMessage: (message: Message) => received.push(message),
        onRejected: ignore,
        onClose: ignore,
      };
      const wiring = { clusterId: 'cluster', stamps: WITHOUT_STAMPS, clock, after: () => ignore };
      const now = new MemberLink(carriers[0], { ...wiring, self: id('A') }, handlers);
      const old = new earlier.MemberLink(carriers[1], { ...wiring, self: id('B') }, handlers);
      clock.advance(0);
      fc.assert(
        fc.property(MESSAGES[name], (message: Message) => {
          const there = { ...message, from: id('A'), to: id('B') };
          const back = { ...message, from: id('B'), to: id('A') };
          now.send(there);
          old.send(back);
          clock.advance(0);
          expect(received.splice(0)).toEqual([there, back]);
        }),
      );
    },
  );

  it('messages between observers and their parents round-trip with their own tags', () => {
    const route = fc.record({
      leader: fc.option(memberId),
      ancestors: fc.array(memberId, { maxLength: 4 }),
    });
    const supplied = (name: 'appendRequest' | 'snapshotRequest'): fc.Arbitrary<Message> =>
      fc.tuple(MESSAGES[name], route).map(([message, way]) => ({ ...message, route: way }));
    const asking = fc.tuple(MESSAGES.joinRequest, integer).map(([message, after]) => ({ ...message, after }));
    for (const [tag, messages] of [
      [27, asking],
      [28, supplied('appendRequest')],
      [29, supplied('snapshotRequest')],
    ] as const)
      fc.assert(
        fc.property(messages as fc.Arbitrary<Message>, (message) => {
          const encoded = encodeMessage(message);
          expect(encoded[0]).toBe(tag);
          expect(decodeMessage(encoded)).toEqual(message);
        }),
      );
  });

  it('the encoding of a heartbeat never changes, byte by byte', () => {
    const heartbeat = encodeMessage({
      type: 'heartbeat',
      from: id('A'),
      to: id('B'),
      term: 300,
      commitIndex: 127,
      readRound: 128,
    });
    expect(String.fromCharCode(...heartbeat)).toBe(
      '\x07\x10member-A00000000\x10member-B00000000\xac\x02\x7f\x80\x01',
    );
  });

  it('a truncated message is rejected', () => {
    fc.assert(
      fc.property(anyMessage, (message) => {
        const encoded = encodeMessage(message);
        for (let length = 0; length < encoded.length; length += 1) {
          expect(decode(encoded.subarray(0, length))).toBeTypeOf('string');
        }
      }),
    );
  });

  it('a message with trailing bytes is rejected', () => {
    const more = fc.uint8Array({ minLength: 1, maxLength: 9 });
    fc.assert(
      fc.property(anyMessage, more, (message, rest) => {
        const encoded = encodeMessage(message);
        const reason = decode(Uint8Array.of(...encoded, ...rest));
        expect(reason).toBe(`${rest.length} bytes follow the end`);
      }),
    );
  });

  function expectRejectedOrCanonical(encoded: Uint8Array): void {
    const message = decode(encoded);
    if (typeof message === 'string') return;
    // Nothing after an entry of unknown kind can be read, so the decoder drops those bytes.
    if (message.type === 'appendRequest' && isUnknown(message.entries.at(-1)?.payload)) return;
    expect(encodeMessage(message)).toEqual(encoded);
  }

  it('arbitrary bytes either throw a DecodeError or re-encode to the same bytes', () => {
    const tagged = fc.tuple(fc.nat(15), fc.uint8Array({ maxLength: 60 })).map(([tag, rest]) => {
      const writer = new Writer();
      writer.byte(tag);
      writer.text(id('A'));
      writer.text(id('B'));
      return Uint8Array.of(...writer.finish(), ...rest);
    });
    fc.assert(fc.property(fc.oneof(fc.uint8Array({ maxLength: 80 }), tagged), expectRejectedOrCanonical), {
      numRuns: 5000,
    });
  });

  it('a message with one changed byte is either rejected or re-encodes to the same bytes', () => {
    fc.assert(
      fc.property(anyMessage, fc.nat(), fc.integer({ min: 1, max: 255 }), (message, place, change) => {
        const encoded = encodeMessage(message);
        const position = place % encoded.length;
        encoded[position] = (encoded[position] ?? 0) ^ change;
        expectRejectedOrCanonical(encoded);
      }),
      { numRuns: 2000 },
    );
  });
});

describe('invalid messages', () => {
  const noop = (index: number, at: number): LogEntry => ({ index, term: at, payload: { kind: 'noop' } });
  const append = (entries: LogEntry[], prev: [number, number] = [0, 0], at = 5): Message => ({
    type: 'appendRequest',
    from: id('A'),
    to: id('B'),
    term: at,
    prevIndex: prev[0],
    prevTerm: prev[1],
    entries,
    commitIndex: 0,
  });
  const configuration = (...members: Member[]): LogEntry => ({
    index: 1,
    term: 1,
    payload: { kind: 'configuration', configuration: { members, outgoing: null, namesAssigned: 2 } },
  });
  const memberA: Member = { id: id('A'), name: 'A', kind: 'voter' };
  const from = (text: string): Message => ({ type: 'ping', from: text as MemberId, to: id('B'), nonce: 1 });
  const ID_RULE = 'a member id must have 16 to 64 characters of A-Z a-z 0-9 _ -';

  it.each<[string, Message, string]>([
    ['entries that leave a gap', append([noop(3, 1)], [1, 1]), 'the entries do not follow the previous one'],
    ['entries that overlap', append([noop(1, 1)], [1, 1]), 'the entries do not follow the previous one'],
    [
      'an entry with a lower term than the previous entry',
      append([noop(2, 3)], [1, 4]),
      'the entries do not follow the previous one',
    ],
    [
      'an entry with a higher term than the leader’s',
      append([noop(1, 6)]),
      'an entry is newer than the leader’s term',
    ],
    [
      'a previous entry with a higher term than the leader’s',
      append([], [4, 6]),
      'an entry is newer than the leader’s term',
    ],
    [
      'terms that decrease',
      append([noop(1, 4), noop(2, 3)]),
      'an entry has term 0, or a lower term than the entry before it',
    ],
    [
      'an entry of term 0',
      append([noop(1, 0)]),
      'an entry has term 0, or a lower term than the entry before it',
    ],
    ['a member that is listed twice', append([configuration(memberA, memberA)]), 'a member is listed twice'],
    [
      'a name of 65 bytes',
      append([configuration({ ...memberA, name: 'N'.repeat(65) })]),
      '65 bytes, but the limit is 64',
    ],
    ['a member id that is too short', from('member-A'), ID_RULE],
    ['a member id that is too long', from('m'.repeat(65)), '65 bytes, but the limit is 64'],
    ['a member id with a space', from('member A00000000'), ID_RULE],
    ['a member id with a newline', from('member-A00000000\n'), ID_RULE],
  ])('%s', (_what, message, reason) => {
    expect(decode(encodeMessage(message))).toBe(reason);
  });

  /** The sender and receiver of a message with this tag, and then these bytes. */
  const raw = (tag: number, ...rest: number[]): Uint8Array => {
    const writer = new Writer();
    writer.byte(tag);
    writer.text(id('A'));
    writer.text(id('B'));
    return Uint8Array.of(...writer.finish(), ...rest);
  };

  it.each<[string, Uint8Array, string]>([
    ['nothing', bytes(), 'the data ends too early'],
    ['an unknown message type', raw(0), '0 is not a type of message'],
    ['a message type from a later version', raw(99), '99 is not a type of message'],
    ['a vote that is neither true nor false', raw(4, 1, 2), '2 is neither true nor false'],
    ['an unknown operation', raw(9, 1, 1, 1, 4), '4 is none of command, change, transfer, batch'],
    ['an integer with an overlong encoding', raw(13, 0x80, 0x00), 'an integer has unnecessary digits'],
    ['an integer of 2⁵³', raw(13, 128, 128, 128, 128, 128, 128, 128, 16), 'an integer is too large'],
    ['an unterminated integer', raw(13, ...Array<number>(12).fill(255)), 'an integer is too large'],
    ['a command longer than its message', raw(9, 1, 1, 1, 0, 100, 1), 'the data ends too early'],
    [
      'a command of 17 MiB',
      raw(9, 1, 1, 1, 0, 128, 128, 192, 8),
      '17825792 bytes, but the limit is 16777216',
    ],
    ['an entry count that exceeds the remaining bytes', raw(5, 1, 0, 0, 0, 50, 1), 'the data ends too early'],
    ['two million entries', raw(5, 1, 0, 0, 0, 128, 137, 122, 1), '2000000 items, but the limit is 1000000'],
    ['entries that start at index 0', raw(5, 1, 0, 0, 0, 1, 0, 1, 0), 'an entry has index 0'],
    [
      'an empty entry list with a start index',
      raw(5, 1, 0, 0, 0, 0, 1),
      'an empty run of entries has an index',
    ],
    [
      'an entry that raises the cluster version to 1',
      raw(5, 1, 0, 0, 0, 1, 1, 1, 3, 1),
      'an entry has an invalid level',
    ],
    ['a reason that is not UTF-8', raw(10, 1, 1, 1, 1, 0, 1, 0xff), 'a text is not UTF-8'],
  ])('%s', (_what, encoded, reason) => {
    expect(decode(encoded)).toBe(reason);
  });

  const NEVER_IN_TERM_0 = [
    'preVoteRequest',
    'voteRequest',
    'voteResponse',
    'appendRequest',
    'appendResponse',
    'heartbeat',
    'heartbeatResponse',
    'commitOffer',
    'removedNotice',
    'snapshotRequest',
    'snapshotResponse',
    'timeoutNow',
  ] as const;

  it.each(MESSAGE_TYPES)(
    'term 0 is rejected only for message types that cannot precede the first election: %s',
    (name) => {
      const isRejected = NEVER_IN_TERM_0.some((other) => other === name);
      fc.assert(
        fc.property(MESSAGES[name], (message) => {
          const early = 'term' in message ? { ...message, term: 0 } : message;
          const decoded = decode(encodeMessage(early));
          expect(decoded).toEqual(isRejected ? 'no server sends this message in term 0' : early);
        }),
        { numRuns: 10 },
      );
    },
  );

  it('epoch 0 is rejected, because it has no replicas', () => {
    const query = {
      type: 'registerQuery',
      from: id('A'),
      to: id('B'),
      epoch: 0,
      operation: 1,
      key: 'x',
    } as const;
    expect(decode(encodeMessage(query))).toBe('epochs start at 1');
  });

  it('a term is rejected if it is too large to allow later elections', () => {
    const vote = (at: number): unknown =>
      decode(
        encodeMessage({ type: 'heartbeatResponse', from: id('A'), to: id('B'), term: at, readRound: 1 }),
      );
    expect(vote(2 ** 52)).toMatchObject({ term: 2 ** 52 });
    expect(vote(2 ** 52 + 1)).toBe('a term is out of range');
  });

  it('a counter is rejected if it is too large to allow later writes', () => {
    const store = (counter: number): unknown =>
      decode(
        encodeMessage({
          type: 'registerStore',
          from: id('A'),
          to: id('B'),
          epoch: 1,
          operation: 1,
          register: { key: 'x', tag: { counter, writer: id('A'), operation: 1 }, value: null },
        }),
      );
    expect(store(2 ** 52)).toMatchObject({ type: 'registerStore' });
    for (const counter of [0, 2 ** 52 + 1]) expect(store(counter)).toBe('a counter is out of range');
  });

  it('a register page is rejected if it would make paging go backwards or never end', () => {
    const page = (after: string | null, keys: string[], isLast: boolean): unknown =>
      decode(
        encodeMessage({
          type: 'registerTransferResponse',
          from: id('A'),
          to: id('B'),
          epoch: 2,
          after,
          registers: keys.map((key) => ({
            key,
            tag: { counter: 1, writer: id('A'), operation: 1 },
            value: 'v',
          })),
          isLast,
        }),
      );
    expect(page('b', ['c'], false)).toMatchObject({ after: 'b' });
    expect(page('b', ['b'], true)).toBe('a page has keys from before its start');
    expect(page(null, [], false)).toBe('a page is empty, but is not the last one');
  });

  it.each([-1, 1.5, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY])(
    'writing %s as an integer throws',
    (value) => {
      expect(() => new Writer().integer(value)).toThrow(InvariantViolation);
    },
  );

  it('an index beyond the safe integers is rejected', () => {
    const writer = new Writer();
    writer.integer(2);
    writer.integer(Number.MAX_SAFE_INTEGER);
    const encoded = Uint8Array.of(...writer.finish(), 1, 0);
    expect(() => decodeEntries(encoded)).toThrow(new DecodeError('an index is too large'));
  });
});

describe('entry batches that are stored and sent several times', () => {
  const entryAt = (index: number, text: string, onRead = (): void => undefined): LogEntry => ({
    index,
    term: 1,
    get payload() {
      onRead();
      return { kind: 'command' as const, command: new TextEncoder().encode(text), timeMs: 0 };
    },
  });
  const append = (to: string, entries: readonly LogEntry[]): Message => ({
    type: 'appendRequest',
    from: id('A'),
    to: id(to),
    term: 1,
    prevIndex: (entries[0]?.index ?? 1) - 1,
    prevTerm: 1,
    commitIndex: 0,
    entries,
  });
  const plain = (entries: readonly LogEntry[]): LogEntry[] => entries.map((entry) => ({ ...entry }));

  it('a batch is encoded only once', () => {
    let reads = 0;
    const entries = [2, 3, 4].map((index) =>
      entryAt(index, `value ${index}`, () => {
        reads += 1;
      }),
    );
    const stored = encodeEntries(entries);
    const readOnce = reads;
    const sent = ['B', 'C'].map((to) => encodeMessage(append(to, entries)));
    expect(readOnce).toBeGreaterThan(0);
    expect(reads).toBe(readOnce);
    expect(decodeEntries(stored)).toEqual(plain(entries));
    for (const bytes of sent) expect(decodeMessage(bytes)).toMatchObject({ entries: plain(entries) });
  });

  it('a follower stores the received bytes in a separate buffer', () => {
    const bytes = encodeMessage(append('B', [entryAt(2, 'a'), entryAt(3, 'b')]));
    const message = decodeMessage(bytes);
    const entries = message.type === 'appendRequest' ? message.entries : [];
    const stored = encodeEntries(entries);
    expect(decodeEntries(stored)).toEqual(entries);
    expect(stored.buffer.byteLength).toBe(stored.length);
    expect(stored.buffer).not.toBe(bytes.buffer);
  });

  it('two batches are distinguished by their first and last entries', () => {
    const a1 = entryAt(1, 'a1');
    const a2 = entryAt(2, 'a2');
    const a3 = entryAt(3, 'a3');
    const b2 = entryAt(2, 'b2');
    const b3 = entryAt(3, 'b3');
    const runs = [[a1, a2, a3], [a1, a2], [a2, a3], [a1, b2, b3], [b2, b3], [], [a1], [a1, a2, a3]];
    // Encodes them one directly after the other: decoding one replaces the run that is kept.
    const encoded = runs.map((run) => encodeEntries(run));
    expect(encoded.map((bytes) => decodeEntries(bytes))).toEqual(runs.map(plain));
  });
});

describe('entries on the disk', () => {
  const run = fc.tuple(fc.integer({ min: 1, max: 2 ** 40 }), term).chain(([first, at]) => runFrom(first, at));

  it('entries round-trip', () => {
    fc.assert(
      fc.property(run, (entries) => {
        expect(decodeEntries(encodeEntries(entries))).toEqual(entries);
      }),
    );
  });

  it('entries are rejected if they are truncated or have trailing bytes', () => {
    fc.assert(
      fc.property(run, fc.nat(), (entries, place) => {
        const encoded = encodeEntries(entries);
        expect(() => decodeEntries(encoded.subarray(0, place % encoded.length))).toThrow(DecodeError);
        expect(() => decodeEntries(Uint8Array.of(...encoded, 0))).toThrow(DecodeError);
      }),
    );
  });
});
