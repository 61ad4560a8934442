import { expect, it } from 'vitest';
import { Budget } from '../../../../../src/shared/base/budget.ts';
import {
  MessageStream,
  type StreamLimits,
} from '../../../../../src/rooms/library/guests/protocol/message-stream.ts';
import { MAX_WIRE_CHARS, type Wire } from '../../../../../src/rooms/library/guests/network/network.ts';

/** A stream whose peer is the test. Time passes only by `pass`. */
function open(limitsOf?: (clock: { now(): number }) => StreamLimits) {
  const state = {
    now: 0,
    ends: 0,
    progressReports: 0,
    isBusy: false,
    sent: [] as string[],
    received: [] as unknown[],
    thrown: [] as (() => void)[],
  };
  const timers = new Map<() => void, number>();
  const clock = {
    now: () => state.now,
    soon: (callback: () => void) => void state.thrown.push(callback),
    after(ms: number, callback: () => void) {
      timers.set(callback, state.now + ms);
      return () => void timers.delete(callback);
    },
  };
  const wire = {
    send: (text: string) => state.sent.push(text),
    close: () => state.sent.push('closed'),
  } as unknown as Wire;
  const owner = {
    onMessage: (message: unknown) => state.received.push(message),
    onEnd: () => (state.ends += 1),
    isBusy: () => state.isBusy,
    onProgress: () => (state.progressReports += 1),
  };
  const pass = (ms: number) => {
    state.now += ms;
    for (const [callback, at] of [...timers]) if (at <= state.now && timers.delete(callback)) callback();
  };
  return { stream: new MessageStream(wire, clock, owner, limitsOf?.(clock)), wire, state, timers, pass };
}

it('a message is split into well-formed Unicode parts, and waits for flow-control credit', async () => {
  const sender = open();
  const receiver = open();
  const message = `x${'😀'.repeat(50_000)}a${'😀'.repeat(50_000)}`;
  sender.stream.send(message);
  let isDrained = false;
  const drained = sender.stream.drained().then(() => (isDrained = true));
  await Promise.resolve();
  expect([
    isDrained,
    sender.state.sent.join('').length < 45_000,
    sender.stream.queuedChars > 150_000,
  ]).toEqual([false, true, true]);
  while (sender.state.sent.length > 0) {
    for (const text of sender.state.sent.splice(0)) {
      expect(text.length <= MAX_WIRE_CHARS && !/\p{Surrogate}/u.test(text)).toBe(true);
      receiver.wire.onText(text);
    }
    for (const text of receiver.state.sent.splice(0)) sender.wire.onText(text);
  }
  await drained;
  expect([receiver.state.received, sender.stream.queuedChars, isDrained]).toEqual([[message], 0, true]);
});

it('a stalled message reports no further progress', () => {
  const { stream, wire, state } = open();
  wire.onText('+"first part');
  stream.tick();
  stream.tick();
  expect(state.progressReports).toBe(1);
});

const memberLimits = (clock: { now(): number }): StreamLimits => ({
  messageChars: 4,
  input: new Budget(clock, 1e7, 1e7),
  output: new Budget(clock, 1e7, 1e7),
  uplink: { unacknowledgedBytes: 0 },
});

it.each([
  ['member', 1024, memberLimits],
  ['guest', 8192, undefined],
])('after late acks, a %s sends parts of %i characters', (_, partChars, limitsOf) => {
  const { stream, wire, state, pass } = open(limitsOf);
  stream.send('x'.repeat(1_000_000));
  wire.onText('!');
  for (let acks = 0; acks < 40; acks += 1) {
    pass(acks === 0 ? 250 : 125);
    wire.onText('!');
  }
  expect(state.sent.findLast((text) => text.startsWith('+'))?.slice(1).length).toBe(partChars);
});

it('a silent peer is pinged from the third tick, and times out at the seventh', () => {
  const { stream, wire, state } = open();
  const tick = (count: number) => Array.from({ length: count }, () => stream.tick());
  tick(2);
  expect(state.sent).toEqual([]);
  tick(4);
  wire.onText('p');
  expect(state.sent.splice(0).join('')).toBe('ppppq');
  tick(6);
  expect(state.ends).toBe(0);
  tick(2);
  stream.send(1);
  wire.onText('.1');
  expect([state.ends, state.sent.join(' '), state.received]).toEqual([1, 'p p p p closed', []]);
});

it('messages and acks are delayed while the receiver is busy or a rate limit is exceeded', () => {
  const { stream, wire, state, pass, timers } = open((clock) => ({
    messageChars: 4,
    input: new Budget(clock, 66, 66),
    output: new Budget(clock, 66, 1),
    uplink: { unacknowledgedBytes: 0 },
  }));
  state.isBusy = true;
  for (const text of ['.1', '.2', '.3', '?']) wire.onText(text);
  expect(state.received).toEqual([]);
  state.isBusy = false;
  stream.resume();
  expect([state.received, state.sent]).toEqual([[1, 2], []]);
  pass(1000);
  pass(1000);
  expect([state.received, state.sent.splice(0)]).toEqual([[1, 2, 3], ['!']]);
  stream.send(1);
  stream.send(2);
  pass(1000);
  stream.send(3);
  stream.close('bye');
  expect([state.sent, timers.size, state.ends]).toEqual([['.1', '.2', 'closed'], 0, 0]);
});

it('a message that does not parse ends the stream, and is reported only if the peer is trusted', () => {
  const limited = open((clock) => ({
    messageChars: 4,
    input: new Budget(clock, 1e6),
    output: new Budget(clock, 1e6),
    uplink: { unacknowledgedBytes: 0 },
  }));
  for (const text of ['+12', '.34', '+123', '.45']) limited.wire.onText(text);
  expect(limited.state).toMatchObject({ received: [1234], ends: 1, thrown: [] });
  const trusted = open();
  trusted.wire.onText('.{');
  expect(trusted.state.ends).toBe(1);
  expect(trusted.state.thrown[0]).toThrow(SyntaxError);
});

it('`drained` resolves only after the last message has been sent', async () => {
  const { stream, wire } = open();
  let isDrained = false;
  stream.send('x'.repeat(200_000));
  void stream.drained().then(() => (isDrained = true));
  for (let acks = 0; stream.queuedChars > 0 && acks < 100; acks += 1) {
    await new Promise((resolve) => setImmediate(resolve));
    expect(isDrained).toBe(false);
    wire.onText('!');
  }
  await new Promise((resolve) => setImmediate(resolve));
  expect([isDrained, stream.isClosed]).toEqual([true, false]);
});

it.each([8191, 8192, 8193, 16_384])(
  'a message of %i characters arrives, wherever its last part ends',
  (chars) => {
    const sender = open();
    const receiver = open();
    const message = 'x'.repeat(chars - 2);
    sender.stream.send(message);
    for (const text of sender.state.sent) receiver.wire.onText(text);
    expect(receiver.state.received).toEqual([message]);
  },
);
