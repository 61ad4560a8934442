import { describe, expect, test } from 'vitest';
import { settle } from './fake-data.ts';
import { withGuest } from './fake-member.ts';

function request(wantsResponse = false) {
  return {
    type: 'actions',
    body: { version: 1, first: 1, since: 0, calls: [[1, ['add', '[]']]], wantsResponse },
  };
}

describe('a guest’s call', () => {
  test('is broadcast while the executor is unknown, and again when any page connects', async () => {
    const { topics, guest } = await withGuest();
    await guest.say(request());
    topics.greet('any');
    expect(topics.broadcastsOn('actions')).toHaveLength(2);
    expect(guest.isClosed).toBe(false);
  });

  test('goes only to a known executor', async () => {
    const { server, topics, guest } = await withGuest();
    server.calls.routeTo(() => 'executor');
    await guest.say(request());
    expect(topics.deliver.mock.calls).toMatchObject([['executor', 'actions', { caller: guest.id }]]);
    expect(topics.broadcastsOn('actions')).toEqual([]);
  });

  test('waits for the executor to connect', async () => {
    const { server, topics, guest } = await withGuest();
    server.calls.routeTo(() => null);
    await guest.say(request());
    server.calls.routeTo(() => 'executor');
    topics.greet('other');
    expect(topics.deliver).not.toHaveBeenCalled();
    topics.greet('executor');
    expect(topics.deliver).toHaveBeenCalledOnce();
  });
});

describe('the notice that guests are waiting', () => {
  test('reaches all members once after a poll', async () => {
    const { data, topics, guest } = await withGuest();
    await guest.say(request(true));
    await data.pass(2000);
    expect(topics.broadcastsOn('guests-wait')).toEqual([null]);
    expect(topics.deliver).toHaveBeenCalledExactlyOnceWith('own', 'guests-wait', null);
  });

  test.each([
    ['without a poll', false, 'own'],
    ['by a page without an id', true, null],
  ])('is not sent %s', async (_, polls, page) => {
    const { data, topics, guest } = await withGuest();
    topics.page = page;
    await guest.say(request(polls));
    await data.pass(1000);
    expect(topics.broadcastsOn('guests-wait')).toEqual([]);
  });
});

test.each([
  [{}, []],
  [{ error: { name: 'Error' } }, ['executor']],
  [{ received: 1, isTransferring: false }, ['executor']],
  [{ received: 1, isTransferring: true }, ['progress', 'executor']],
  [{ received: 1, isTransferring: true, opening: 'another tab' }, []],
])('the executor’s response %j reaches the guest on the topics %j', async (fields, names) => {
  const { topics, guest } = await withGuest();
  topics.receive('guest-response', { opening: guest.tab, ...fields });
  await settle();
  expect(guest.received.slice(1)).toMatchObject(names.map((topic) => ({ topic })));
});
