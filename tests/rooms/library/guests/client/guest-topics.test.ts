import { expect, test, vi } from 'vitest';
import { GuestTopics } from '../../../../../src/rooms/library/guests/client/guest-topics.ts';
import type { MessageStream } from '../../../../../src/rooms/library/guests/protocol/message-stream.ts';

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
