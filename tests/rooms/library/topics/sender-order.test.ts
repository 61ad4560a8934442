import { expect, test } from 'vitest';
import { SenderOrder } from '../../../../src/rooms/library/topics/sender-order.ts';

const GUEST = `guest-${'a'.repeat(22)}`;
const MEMBER = 'b'.repeat(22);

/** Returns a function that tells whether `receiver` accepts a value of `from`. */
function listen(receiver: string, from: string) {
  const order = new SenderOrder(receiver);
  return (tab: string, count: number, channel = 'chat') =>
    order.accepts({ channel, from, json: '1', tab, count });
}

test.each([
  ['a guest', 'a member', GUEST, MEMBER],
  ['a guest', 'a guest', GUEST, GUEST],
  ['a member', 'a guest', MEMBER, GUEST],
])('%s drops a value of %s that is not newer than the last one from that tab', (_, __, receiver, from) => {
  const hear = listen(receiver, from);
  const heard = [hear('a', 0), hear('a', 0), hear('a', 2), hear('a', 1), hear('b', 1)];
  expect(heard).toEqual([true, false, true, false, true]);
});

test.each([GUEST, MEMBER])('%s orders each of a guest’s channels separately', (receiver) => {
  const hear = listen(receiver, GUEST);
  expect([hear('a', 3, 'cursors'), hear('a', 1), hear('a', 2, 'cursors')]).toEqual([true, true, false]);
});

test('a member accepts the values of another member in any order', () => {
  const hear = listen(MEMBER, MEMBER);
  expect([hear('a', 2), hear('a', 1)]).toEqual([true, true]);
});

test('a tab remembers the 4,096 most recent pairs of sender and channel', () => {
  const hear = listen(GUEST, MEMBER);
  for (let tab = 0; tab < 4096; tab += 1) hear(`tab ${tab}`, 1);
  expect(hear('tab 0', 1)).toBe(false);
  hear('tab 0', 2);
  hear('tab 0', 3, 'one more');
  expect([hear('tab 0', 2), hear('tab 2', 1), hear('tab 1', 1)]).toEqual([false, false, true]);
});
