import { expect, test } from 'vitest';
import { withGuest } from '../fake-member.ts';

const call = (number: number, action = 'add', args = '[]') => [number, [action, args]];

function request(first: number, ...calls: unknown[]) {
  return { type: 'actions', body: { version: 1, epoch: 3, first, since: 0, calls, wantsResponse: false } };
}

test.each([
  ['goes back to a finished call', request(4)],
  ['sends a call before its oldest', request(5, call(4))],
  ['has more than 100 pending calls', request(5, call(105))],
  ['calls an action that it never had', request(5, call(5, 'other'))],
  ['sends arguments that are not an array', request(5, call(5, 'add', '{}'))],
  ['sends arguments that are too long', request(5, call(5, 'add', `["${'x'.repeat(65_536)}"]`))],
])('a guest that %s is disconnected', async (_, bad) => {
  const { topics, guest } = await withGuest();
  await guest.say(request(5, call(5), call(104)), bad);
  expect(guest.isClosed).toBe(true);
  expect(topics.broadcastsOn('actions')).toMatchObject([{ first: 5, epoch: 3 }]);
});

test('a guest may number its calls from zero', async () => {
  const { topics, guest } = await withGuest();
  await guest.say(request(0, call(0)));
  expect(topics.broadcastsOn('actions')).toHaveLength(1);
});
