import { describe, expect, it } from 'vitest';
import { ControlChannel } from '../../../../../src/tab/mesh/remote/control-channel.ts';
import type { Path } from '../../../../../src/tab/net/path.ts';
import type { RemoteContext } from '../../../../../src/tab/mesh/remote/remote-context.ts';
import { memberOf } from '../../../../support/mesh-pages.ts';

const NOTHING = (): void => undefined;

function createPath(link = '') {
  const sent: string[] = [];
  return {
    link,
    isOpen: true,
    sent,
    bufferedBytes: 0,
    sendControl: (text: string) => sent.push(text) > 0,
  } as unknown as Path & {
    sent: string[];
  };
}

/** One page's end of the control channel, with its circuit and its connection. */
function createEnd(name: string) {
  const received: object[] = [];
  const rejections: string[] = [];
  const greeted = new Set<string>();
  const context = {
    web: { clock: { now: () => 0 } },
    memberId: memberOf(name),
    host: { setCapabilities: (link: string) => greeted.add(link) },
    onControl: (_page: string, message: { type: string }) =>
      message.type === 'topic' && received.push(message),
    onRejected: (_what: string, reason: string) => rejections.push(reason),
    onOther: (_page: string, message: object) => received.push(message),
  };
  const channel = new ControlChannel('other', context as unknown as RemoteContext, NOTHING);
  return {
    channel,
    received,
    rejections,
    greeted,
    circuit: createPath('circuit'),
    connection: createPath('connection'),
  };
}

type End = ReturnType<typeof createEnd>;

function carry(from: End, to: End, path: 'circuit' | 'connection'): void {
  for (const text of from[path].sent.splice(0)) to.channel.onText(to[path], text);
}

it.each(['before', 'after'])(
  'messages arrive in order if a connection replaces an open circuit %s the hello',
  (order) => {
    const a = createEnd('a');
    const b = createEnd('b');
    for (const { channel, circuit } of [a, b]) channel.greet(circuit, null);
    if (order === 'after') carry(b, a, 'circuit');
    a.channel.send(a.circuit, { type: 'first' });
    a.channel.greet(a.connection, a.circuit);
    a.channel.send(a.connection, { type: 'second' });
    carry(b, a, 'circuit');

    carry(a, b, 'circuit');
    carry(a, b, 'connection');
    expect(b.received).toEqual([{ type: 'first' }, { type: 'second' }]);
  },
);

it.each(['before', 'after'])(
  'messages on a circuit come first if they arrive %s those on the connection that replaces it',
  (order) => {
    const a = createEnd('a');
    const b = createEnd('b');
    for (const { channel, circuit } of [a, b]) channel.greet(circuit, null);
    a.channel.send(a.circuit, { type: 'first' });
    a.channel.greet(a.connection, a.circuit);
    a.channel.send(a.connection, { type: 'second' });

    if (order === 'before') carry(a, b, 'circuit');
    b.channel.greet(b.connection, b.circuit);
    carry(a, b, 'connection');
    carry(a, b, 'circuit');
    expect(b.received).toEqual([{ type: 'first' }, { type: 'second' }]);
  },
);

it('a connection does not wait for a circuit that the other page never opened', () => {
  const a = createEnd('a');
  const b = createEnd('b');
  b.channel.greet(b.circuit, null);
  b.channel.greet(b.connection, b.circuit);
  a.channel.greet(a.connection, null);
  a.channel.send(a.connection, { type: 'first' });

  carry(a, b, 'connection');
  expect(b.received).toEqual([{ type: 'first' }]);
});

it('a connection stops waiting for an overtaken circuit when that closes', () => {
  const a = createEnd('a');
  const b = createEnd('b');
  for (const { channel, circuit, connection } of [a, b]) {
    channel.greet(circuit, null);
    channel.greet(connection, circuit);
  }
  a.channel.send(a.connection, { type: 'first' });

  carry(a, b, 'connection');
  expect(b.received).toEqual([]);
  b.channel.onEnd(b.circuit);
  expect(b.received).toEqual([{ type: 'first' }]);
});

it.each([
  ['circuit', 'connection'],
  ['connection', 'circuit'],
] as const)('the node may use both links if the greeting on the %s precedes that on the %s', (...paths) => {
  const a = createEnd('a');
  const b = createEnd('b');
  for (const { channel, circuit, connection } of [a, b]) {
    channel.greet(circuit, null);
    channel.greet(connection, circuit);
  }
  for (const path of paths) carry(a, b, path);
  expect(b.greeted).toEqual(new Set(paths));
});

it('ignores everything that follows the greeting of a page that is too old', () => {
  const { channel, circuit, received } = createEnd('a');
  const messages = [{ ...channel.hello, release: 1 }, { type: 'first' }, channel.hello];
  for (const message of messages) channel.onText(circuit, JSON.stringify(message));
  expect([channel.isTooOld, channel.memberId, received]).toEqual([true, null, []]);
});

it('forgets the greeting of a page whose node turns out to be too old', () => {
  const { channel, circuit } = createEnd('a');
  channel.onText(circuit, JSON.stringify(channel.hello));
  expect(channel.memberId).not.toBeNull();
  channel.refuse();
  expect([channel.isTooOld, channel.memberId]).toEqual([true, null]);
});

describe('a large message', () => {
  const topic = (name: string, body = '') => ({ type: 'topic', topic: name, body, lossy: false });
  const large = topic('one', `x${'🙂'.repeat(100_000)}`);

  function exchange(a: End, b: End, path: 'circuit' | 'connection'): void {
    while (a[path].sent.length + b[path].sent.length > 0) {
      carry(a, b, path);
      carry(b, a, path);
    }
  }

  function connect(): [End, End] {
    const ends: [End, End] = [createEnd('a'), createEnd('b')];
    for (const { channel, circuit } of ends) channel.greet(circuit, null);
    exchange(...ends, 'circuit');
    return ends;
  }

  it('waits for acks, and delays only the ordered messages of its own topic', () => {
    const [a, b] = connect();
    const overtaking = [topic('other'), { ...topic('one'), unordered: true }, { type: 'goodbye' }];
    for (const message of [large, topic('one'), ...overtaking]) a.channel.send(a.circuit, message);
    expect(Buffer.byteLength(a.circuit.sent.join(''))).toBeLessThan(50_000);
    exchange(a, b, 'circuit');
    expect(b.received).toEqual([...overtaking, large, topic('one')]);
  });

  it('arrives once if its path is replaced midway, after the new path is open at both ends', () => {
    const [a, b] = connect();
    a.channel.send(a.circuit, large);
    a.channel.greet(a.connection, a.circuit);
    a.channel.send(a.connection, topic('one'));
    exchange(a, b, 'circuit');
    exchange(a, b, 'connection');
    b.channel.greet(b.connection, b.circuit);
    exchange(a, b, 'circuit');
    exchange(a, b, 'connection');
    expect([b.received, b.rejections]).toEqual([[large, topic('one')], []]);
  });

  it('is rejected once 8 MiB are queued', () => {
    const [a] = connect();
    const huge = topic('one', 'x'.repeat(3_000_000));
    expect([huge, huge, huge].map((message) => a.channel.send(a.circuit, message))).toEqual([
      true,
      true,
      false,
    ]);
    expect(a.rejections).toEqual([expect.stringContaining('too slow')]);
  });
});
