import { expect, test } from 'vitest';
import { CallerQueue } from '../../../../src/rooms/library/actions/executor/caller-queue.ts';
import { encodeCall } from '../../../../src/rooms/library/seam/action-protocol.ts';

function requestOf(first: number, ...numbers: number[]) {
  const calls = numbers.map((number) => encodeCall({ number, action: 'add', args: '[]' }));
  return { opening: 'o', caller: 'c', version: 1, first, since: first, calls, wantsResponse: false };
}

/** Each request comes from its own page, at the time of its position from 1. */
function queueOf(...requests: ReturnType<typeof requestOf>[]) {
  const queue = new CallerQueue(requests[0] ?? expect.unreachable(), 'page 1', 1024);
  for (const [at, request] of requests.entries()) queue.add(request, `page ${at + 1}`, at + 1);
  return queue;
}

test('an out-of-order call waits for its predecessor, and gets the same arrival time', () => {
  expect(queueOf(requestOf(1, 2)).next).toBeNull();
  const queue = queueOf(requestOf(1, 2), requestOf(1, 1, 2), requestOf(1, 1, 2, 3));
  expect(queue.next).toMatchObject({ number: 1, heardAt: 2 });
  queue.continueAfter(1);
  expect(queue.next).toMatchObject({ number: 2, heardAt: 2 });
});

test.each([
  { first: 'was executed', last: 1, heardAt: 1 },
  { first: 'was withdrawn', last: 0, heardAt: 2 },
])('after a lost batch, a call’s arrival time is $heardAt if its predecessor $first', ({ last, heardAt }) => {
  const queue = queueOf(requestOf(1, 1, 2));
  queue.continueAfter(2);
  queue.rewind();
  queue.add(requestOf(2), 'page', 2);
  queue.add(requestOf(2, 2), 'page', 3);
  queue.continueAfter(last);
  expect(queue.next).toMatchObject({ number: 2, heardAt });
});

test('a call gets a new arrival time if its predecessor is withdrawn during a batch', () => {
  const queue = queueOf(requestOf(1, 1, 2));
  queue.continueAfter(0);
  queue.add(requestOf(2), 'page', 2);
  expect(queue.next).toMatchObject({ number: 2, heardAt: 2 });
});

test('a delayed request neither requeues finished calls nor changes the caller’s page', () => {
  const queue = queueOf(requestOf(3, 3), requestOf(1, 1, 2));
  expect(queue).toMatchObject({ page: 'page 1', heardAt: 1, header: { since: 3 }, next: { number: 3 } });
});

test('a repeated request updates the caller’s page after a guest has moved', () => {
  expect(queueOf(requestOf(3, 3), requestOf(3))).toMatchObject({ page: 'page 2', heardAt: 2 });
});

test('a queue keeps 1,024 calls', () => {
  const queue = queueOf(requestOf(1, 1024, 1025));
  queue.continueAfter(1023);
  expect(queue.next?.number).toBe(1024);
  queue.continueAfter(1024);
  expect(queue.next).toBeNull();
});
