import { expect, test } from 'vitest';
import { withGuest, withInvitation } from '../fake-member.ts';

const call = (number: number, action = 'add', args = '[]') => [number, [action, args]];

function request(first: number, ...calls: unknown[]) {
  return { type: 'actions', body: { version: 1, epoch: 3, first, since: 0, calls, wantsResponse: false } };
}

/** A guest whose invitation has lost the action `old`. */
async function open() {
  const member = await withInvitation({ name: 'n', actions: ['add', 'old'] });
  const link = await member.invite({ name: 'n', actions: ['add'], update: true });
  return { ...member, guest: await member.join(link) };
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

test('calls of a removed action do not reach the executor', async () => {
  const { topics, guest } = await open();
  await guest.say(request(1, call(1), call(2, 'old'), call(3)));
  expect(topics.broadcastsOn('actions')).toMatchObject([{ calls: [call(1), call(3)] }]);
});

test('consecutive calls of a removed action are rejected together, once they are the oldest', async () => {
  const { guest } = await open();
  await guest.say(request(1, call(1), call(2, 'old'), call(3, 'old'), call(4), call(5, 'old')));
  expect(guest.bodiesOn('executor')).toEqual([]);
  await guest.say(request(2));
  const error = {
    name: 'ClusterError',
    code: 'forbidden',
    message: 'The invitation no longer covers this action.',
  };
  expect(guest.bodiesOn('executor')).toEqual([{ opening: guest.tab, last: 3, error }]);
});
