import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { MAX_CIRCUIT_FRAME_BYTES } from '../../../../signaling/protocol/circuit-frames.ts';
import { GuestRates } from '../../../../signaling/server/guest-rates.ts';
import { TextRates } from '../../../../signaling/server/text-rates.ts';
import { FakeConnections, type FakePage } from '../../../support/fake-connections.ts';

const RATE = MAX_CIRCUIT_FRAME_BYTES;
/** With its overhead, a message of this size takes one second at `RATE`, which is the whole burst. */
const BYTES = RATE - 512;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** Waits until the server reads the page's socket again. */
function pauseMsOf({ socket }: FakePage): number {
  const beganMs = performance.now();
  while (socket.isPaused) vi.advanceTimersToNextTimer();
  return performance.now() - beganMs;
}

const noticeOf = (what: string) => ({
  type: 'refused',
  code: 'rate-limited',
  reason: `the server reads at most ${RATE} bytes ${what}`,
});

describe.each([
  ['connection', { textConnectionBytesPerSecond: RATE }, 0, 0],
  ['address', { textAddressBytesPerSecond: RATE }, 1000, 0],
  ['server', { textServerBytesPerSecond: RATE }, 1000, 1000],
] as const)('the text rate of one %s', (scope, limits, neighborMs, strangerMs) => {
  function afterBurst() {
    const server = new FakeConnections(limits);
    const rates = new TextRates(server.limits, server.counts.text);
    const page = server.join('a');
    rates.hold(page.connection, BYTES);
    return { server, rates, page };
  }

  test('pauses a sender after its burst, and tells it why', () => {
    const { rates, page } = afterBurst();
    expect(page.socket.messages).toEqual([]);
    rates.hold(page.connection, BYTES);
    expect(page.socket.messages).toEqual([noticeOf(`of messages a second for one ${scope}`)]);
    expect(pauseMsOf(page)).toBe(1000);
  });

  test('counts each pause', () => {
    const { server, rates, page } = afterBurst();
    rates.hold(page.connection, BYTES);
    pauseMsOf(page);
    rates.hold(page.connection, BYTES);
    expect(server.counts.text.pauses).toEqual({ connection: 0, address: 0, server: 0, [scope]: 2 });
  });

  test.each([
    ['the same', neighborMs, 'address'],
    ['another', strangerMs, 'elsewhere'],
  ])('pauses another sender at %s address for %i ms', (_, expectedMs, address) => {
    const { server, rates } = afterBurst();
    const other = server.join('b', { address });
    rates.hold(other.connection, BYTES);
    expect(pauseMsOf(other)).toBe(expectedMs);
  });
});

test('a page that has not joined is paused without a notice', () => {
  const server = new FakeConnections({ textConnectionBytesPerSecond: RATE });
  const { connection, socket } = server.open();
  new TextRates(server.limits, server.counts.text).hold(connection, 2 * BYTES);
  expect(socket).toMatchObject({ isPaused: true, messages: [] });
});

describe.each([
  ['one guest', { guestBytesPerSecond: RATE }, 0],
  ['the guests of one room', { roomGuestsBytesPerSecond: RATE }, 1000],
] as const)('the rate of %s', (whom, limits, neighborMs) => {
  function afterBurst() {
    const server = new FakeConnections(limits);
    const rates = new GuestRates(server.limits);
    const page = server.join('a');
    rates.hold(page.connection, 'room', BYTES);
    return { server, rates, page };
  }

  test('pauses a guest after its burst, and tells it why', () => {
    const { rates, page } = afterBurst();
    rates.hold(page.connection, 'room', BYTES);
    expect(page.socket.messages).toEqual([noticeOf(`a second from ${whom}`)]);
    expect(pauseMsOf(page)).toBe(1000);
  });

  test('causes no notice for a delay that is too short for a pause', () => {
    const { rates, page } = afterBurst();
    rates.hold(page.connection, 'room', 1);
    expect(page.socket.messages).toEqual([]);
  });

  test.each([
    ['the same', neighborMs, 'room'],
    ['another', 0, 'elsewhere'],
  ])('pauses another guest in %s room for %i ms', (_, expectedMs, room) => {
    const { server, rates } = afterBurst();
    const other = server.join('b');
    rates.hold(other.connection, room, BYTES);
    expect(pauseMsOf(other)).toBe(expectedMs);
  });
});

test('a sweep lets the garbage collector free a connection whose buckets are full again', async () => {
  const { limits, counts } = new FakeConnections({ textConnectionBytesPerSecond: RATE });
  const text = new TextRates(limits, counts.text);
  const guests = new GuestRates(limits);
  const sendOnce = (): WeakRef<object> => {
    const { connection } = new FakeConnections().open();
    text.hold(connection, BYTES);
    guests.hold(connection, 'room', BYTES);
    return new WeakRef(connection);
  };
  const sender = sendOnce();
  vi.advanceTimersByTime(1000);
  text.sweep();
  guests.sweep();
  // A weak reference keeps its target until the end of the task.
  await new Promise(setImmediate);
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  expect(sender.deref()).toBeUndefined();
});
