import { expect, test, vi } from 'vitest';
import { GuestTopics } from '../../../../../src/library/guests/client/guest-topics.ts';
import type { MessageStream } from '../../../../../src/library/guests/protocol/message-stream.ts';

function listen() {
  const topics = new GuestTopics('own', () => null);
  const listener = vi.fn();
  topics.on('channel', listener);
  /** Returns whether the value was passed on. */
  return (tab: string, count: number): boolean => {
    listener.mockClear();
    topics.receive({ type: 'topic', topic: 'channel', body: ['chat', 'id', '1', tab, count] });
    return listener.mock.calls.length > 0;
  };
}

test('a guest drops a value that is not newer than the last one from the same sender', () => {
  const hear = listen();
  const heard = [hear('a', 0), hear('a', 0), hear('a', 2), hear('a', 1), hear('b', 1)];
  expect(heard).toEqual([true, false, true, false, true]);
});

test('a guest remembers the 1,024 most recent senders', () => {
  const hear = listen();
  for (let tab = 0; tab < 1024; tab += 1) hear(`tab ${tab}`, 1);
  expect(hear('tab 0', 1)).toBe(false);
  hear('tab 0', 2);
  hear('one more', 1);
  expect([hear('tab 0', 2), hear('tab 2', 1), hear('tab 1', 1)]).toEqual([false, false, true]);
});

test('a guest has a page id and a peer only while connected, and drops messages if its send queue is full', () => {
  const stream = { queuedChars: 256 * 1024 - 1, send: vi.fn() };
  const served = new GuestTopics('own', () => stream as unknown as MessageStream);
  const alone = new GuestTopics('own', () => null);
  expect([served.page, served.peers.length, alone.page, alone.peers.length]).toEqual(['own', 1, null, 0]);
  served.send('member', 'clock', 1);
  stream.queuedChars += 1;
  served.send('member', 'clock', 2);
  expect(stream.send.mock.calls).toEqual([[{ type: 'clock', body: 1 }]]);
});
