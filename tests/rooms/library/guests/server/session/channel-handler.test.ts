import { expect, test } from 'vitest';
import { RIGHTS, times, withGuest } from '../fake-member.ts';

const value = (json = '1', channel = 'chat') => ({
  type: 'channel',
  body: [channel, 'claimed', json, '', 0],
});
const PACKET = { channel: 'chat', from: 'bob', json: '1', tab: 'page', count: 1 };

test('a guest’s value reaches all members with its true sender and the revision of the grants', async () => {
  const { topics, guest } = await withGuest();
  await guest.say(value());
  const body = ['chat', guest.id, '1', guest.tab, 0, 1];
  expect(topics.broadcast).toHaveBeenLastCalledWith('channel', body, true);
  expect(topics.deliver).toHaveBeenCalledExactlyOnceWith('own', 'channel', body);
  expect(guest.isClosed).toBe(false);
});

test('a guest’s count is attributed to its own tab, whichever tab it names', async () => {
  const { topics, guest } = await withGuest();
  await guest.say({ type: 'channel', body: ['chat', 'victim', '1', 'victim’s tab', 1e15] });
  expect(topics.broadcastsOn('channel')).toEqual([['chat', guest.id, '1', guest.tab, 1e15, 1]]);
});

test.each([
  ['on a forbidden channel', value('1', 'other')],
  ['that is too long', value('1'.repeat(4097))],
  ['that is not JSON', value('{')],
])('a value %s disconnects its guest', async (_, bad) => {
  const { topics, guest } = await withGuest();
  await guest.say(bad);
  expect(guest.isClosed).toBe(true);
  expect(topics.broadcastsOn('channel')).toEqual([]);
});

test('a guest may send 200 units at once, and then 100 per second', async () => {
  const { data, topics, guest } = await withGuest();
  const values = times(30, () => value('1'.repeat(2560)));
  await guest.say(...values);
  expect(topics.deliver).toHaveBeenCalledTimes(20);
  await data.pass(1000);
  await guest.say(...values);
  expect(topics.deliver).toHaveBeenCalledTimes(30);
});

test('a guest gets no value of a forbidden channel', async () => {
  const { channels, guest } = await withGuest();
  channels.onPacket({ ...PACKET, channel: 'other' });
  expect(guest.bodiesOn('channel')).toEqual([]);
});

test('a guest gets no value from the moment that its invitation expires', async () => {
  const { clock, channels, guest } = await withGuest({ ...RIGHTS, expiresAt: 1001 });
  channels.onPacket(PACKET);
  clock.skip(1);
  channels.onPacket(PACKET);
  expect(guest.bodiesOn('channel')).toHaveLength(1);
});
