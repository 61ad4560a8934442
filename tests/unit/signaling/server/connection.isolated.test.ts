import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { FakeConnections } from '../../../support/fake-connections.ts';

const MALFORMED = { code: 'malformed', reason: 'the reason' } as const;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

test('a new connection has no violations and no circuits', () => {
  expect(new FakeConnections().open().connection).toMatchObject({ violations: 0, hasCircuits: false });
});

describe('the heartbeat', () => {
  test.each([false, true])(
    'terminates a connection after two unanswered pings (earlier pong: %s)',
    (hasAnswered) => {
      const { connection, socket } = new FakeConnections().open();
      if (hasAnswered) {
        connection.ping();
        socket.emit('pong');
      }
      connection.ping();
      connection.ping();
      expect(socket).toMatchObject({ pings: hasAnswered ? 3 : 2, isTerminated: false });
      connection.ping();
      expect(socket.isTerminated).toBe(true);
    },
  );

  test('keeps both ends of a throttled connection alive', () => {
    const { connection, socket } = new FakeConnections().open();
    connection.throttle.delay(5000, 0);
    connection.ping();
    connection.ping();
    vi.advanceTimersByTime(500);
    connection.ping();
    expect(socket).toMatchObject({ isTerminated: false, messages: [{ type: 'pong' }] });
  });

  test('answers a ping with a pong that counts towards the queue', () => {
    const server = new FakeConnections();
    const { socket } = server.open();
    const data = Uint8Array.of(1, 2);
    socket.isClientReading = false;
    socket.emit('ping', data);
    expect(socket.pongs).toEqual([{ data, isMasked: false }]);
    expect(server.counts.text.queuedBytes).toBe(514);
    socket.flush();
    expect(server.counts.text.queuedBytes).toBe(0);
  });
});

test('a client may send a burst of messages, and then only at the rate', () => {
  const { connection } = new FakeConnections({ messagesBurst: 5, messagesPerSecond: 4 }).open();
  const acceptedAfter = (ms: number): number => {
    vi.advanceTimersByTime(ms);
    return Array.from({ length: 20 }).filter(() => connection.takeToken()).length;
  };
  expect([0, 125, 125, 500, 60_000].map(acceptedAfter)).toEqual([5, 0, 1, 2, 5]);
});

describe('the join timeout', () => {
  test('closes a connection that has not joined', () => {
    const { connection, socket } = new FakeConnections({ joinTimeoutMs: 300 }).open();
    connection.expectJoin();
    vi.advanceTimersByTime(299);
    expect(connection.isDismissed).toBe(false);
    vi.advanceTimersByTime(1);
    expect(connection.isDismissed).toBe(true);
    expect(socket.messages).toEqual([
      { type: 'refused', code: 'join-timeout', reason: 'no join within 300 ms' },
    ]);
  });

  test('ends with the join', () => {
    const { connection } = new FakeConnections().open();
    connection.expectJoin();
    connection.settle();
    expect(vi.getTimerCount()).toBe(0);
  });
});

test.each([false, true])('a closed connection leaves no timers (dismissed: %s)', (isDismissed) => {
  const { connection, socket } = new FakeConnections().open();
  connection.expectJoin();
  connection.throttle.delay(5000, 0);
  if (isDismissed) connection.dismiss(MALFORMED);
  socket.emit('close');
  expect(vi.getTimerCount()).toBe(0);
});

describe('a dismissal', () => {
  test.each([
    ['too-large', 1009],
    ['too-many-connections', 1013],
    ['shutting-down', 1001],
    ['replaced', 4001],
    ['malformed', 1008],
  ] as const)('for %s closes the socket once, with the code %i', (reason, code) => {
    const { connection, socket } = new FakeConnections().open();
    connection.dismiss({ code: reason, reason: '' });
    connection.dismiss(MALFORMED);
    expect(socket.closes).toEqual([{ code, reason }]);
  });

  test('is the last message to the client', () => {
    const { connection, socket } = new FakeConnections().open();
    connection.dismiss(MALFORMED);
    connection.send({ type: 'pong' });
    expect(socket.messages).toEqual([{ type: 'refused', ...MALFORMED }]);
  });

  test('resumes a throttled socket, so that the closing handshake can finish', () => {
    const { connection, socket } = new FakeConnections().open();
    connection.throttle.delay(5000, 0);
    connection.dismiss(MALFORMED);
    expect(socket.isPaused).toBe(false);
  });

  test('terminates the connection after the grace period', () => {
    const { connection, socket } = new FakeConnections({ closeGraceMs: 200 }).open();
    connection.dismiss(MALFORMED);
    vi.advanceTimersByTime(199);
    expect(socket.isTerminated).toBe(false);
    vi.advanceTimersByTime(1);
    expect(socket.isTerminated).toBe(true);
  });
});

test('a notice with the same code is repeated only after five seconds', () => {
  const server = new FakeConnections();
  const { connection } = server.open();
  const countAfter = (ms: number) => {
    vi.advanceTimersByTime(ms);
    connection.notify(MALFORMED);
    return server.counts.refused.malformed;
  };
  connection.notify({ code: 'peer-busy', reason: '' });
  expect([100, 4999, 1].map(countAfter)).toEqual([1, 1, 2]);
});

describe('the send queue', () => {
  test.each([
    [70, 30, 0],
    [70, 530, 500],
    [100, 30, 500],
  ])(
    'has room for %i of 100 bytes if %i are buffered and the relay accounts for %i',
    (free, buffered, relayed) => {
      const { connection, socket } = new FakeConnections({ sendBufferBytes: 100 }).open();
      socket.bufferedAmount = buffered;
      connection.relayQueueBytes = relayed;
      expect(connection.hasRoomFor(free)).toBe(true);
      expect(connection.hasRoomFor(free + 1)).toBe(false);
    },
  );

  test('terminates a connection whose queue has overflowed', () => {
    const { connection, socket } = new FakeConnections({ sendBufferBytes: 100 }).open();
    socket.isClientReading = false;
    for (const length of [100, 1, 2]) connection.send(new Uint8Array(length));
    expect(socket.frames.map(({ length }) => length)).toEqual([100, 1]);
    expect(socket.isTerminated).toBe(true);
  });

  test('counts only the frames that the kernel has not taken', () => {
    const { connection, socket } = new FakeConnections().open();
    connection.send(new Uint8Array(100));
    expect(connection.textQueueBytes).toBe(0);
    socket.isClientReading = false;
    connection.send(new Uint8Array(1));
    socket.flush(1);
    expect(connection.textQueueBytes).toBe(513);
  });
});

describe('the limit of 6000 bytes for all queues', () => {
  function queued(...sizes: number[]) {
    const server = new FakeConnections({ textServerBufferBytes: 6000 });
    const sockets = sizes.map((size) => {
      const { connection, socket } = server.open();
      socket.isClientReading = false;
      connection.send(new Uint8Array(size - 512));
      return socket;
    });
    return { sockets, counts: server.counts.text };
  }

  test.each([
    [[2000, 3000, 1000], []],
    [[2000, 3000, 1001], [1]],
    [[4000, 4000], [1]],
    [
      [7000, 7000],
      [0, 1],
    ],
  ])('closes, among queues of %j bytes, those at %j', (sizes, closed) => {
    const { sockets, counts } = queued(...sizes);
    expect(sockets.flatMap(({ isTerminated }, at) => (isTerminated ? at : []))).toEqual(closed);
    expect(counts.closedReaders).toBe(closed.length);
  });

  test('frees a closed connection’s bytes immediately, and only once', () => {
    const { sockets, counts } = queued(5000, 2000);
    expect(counts.queuedBytes).toBe(2000);
    sockets[0]?.flush();
    expect(counts.queuedBytes).toBe(2000);
  });
});

describe('the throttle', () => {
  test('adds up short delays, and pauses once they reach 10 ms', () => {
    const { connection, socket } = new FakeConnections().open();
    expect(connection.throttle.delay(9, 0)).toBe(false);
    expect(connection.throttle.delay(1, 0)).toBe(true);
    expect(socket.isPaused).toBe(true);
  });

  test('extends a pause instead of starting another', () => {
    const { connection, socket } = new FakeConnections().open();
    vi.advanceTimersByTime(1000);
    connection.throttle.delay(100, 1000);
    expect(connection.throttle.delay(50, 1000)).toBe(false);
    vi.advanceTimersByTime(149);
    expect(socket.isPaused).toBe(true);
    vi.advanceTimersByTime(1);
    expect(socket.isPaused).toBe(false);
  });

  test('sends four pongs a second during a series of short pauses', () => {
    const { connection, socket } = new FakeConnections().open();
    for (let nowMs = 0; nowMs < 1000; nowMs += 50) {
      connection.throttle.delay(50, nowMs);
      vi.advanceTimersByTime(50);
    }
    expect(socket.messages).toHaveLength(4);
  });

  test('does not resume a socket that it has not paused', () => {
    const { connection, socket } = new FakeConnections().open();
    socket.pause();
    connection.throttle.release();
    expect(socket.isPaused).toBe(true);
  });
});
