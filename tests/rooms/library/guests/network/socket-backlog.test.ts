import { expect, test } from 'vitest';
import { SocketBacklog } from '../../../../../src/rooms/library/guests/network/socket-backlog.ts';

test.each([
  { buffered: 60, left: [40, 20] },
  { buffered: 51, left: [40, 20] },
  { buffered: 50, left: [30, 20] },
  { buffered: 30, left: [30, 0] },
  { buffered: 1, left: [30, 0] },
  { buffered: 0, left: [0, 0] },
])('with $buffered bytes buffered in the socket, the two peers’ backlogs are $left', ({ buffered, left }) => {
  const backlog = new SocketBacklog();
  backlog.add('a', 10);
  backlog.add('b', 20);
  backlog.add('a', 30);
  backlog.forgetSent(buffered);
  expect([backlog.bytesOf('a'), backlog.bytesOf('b')]).toEqual(left);
});
