import { expect, test, vi } from 'vitest';
import { GuestDirectory } from '../../../../../src/rooms/library/guests/server/guest-directory.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { FakeTopics, times } from './fake-member.ts';

const ADA = { invitation: 'first', guest: 'ada', tab: 'ada' };
const BOB = { invitation: 'first', guest: 'bob', tab: 'bob' };

function open() {
  const clock = new ManualClock();
  const topics = new FakeTopics();
  const own: (typeof BOB)[] = [BOB];
  return { clock, topics, own, directory: new GuestDirectory(clock, topics as never, () => [...own]) };
}

test('the guests of reachable members are grouped by invitation, sorted and counted', () => {
  const { directory, topics } = open();
  topics.receive('guests', [
    ADA,
    { ...BOB, tab: 'b' },
    { ...ADA, guest: 'cy', tab: 'c' },
    { ...ADA, invitation: 'second', tab: 'd' },
  ]);
  topics.receive('guests', [{ ...ADA, tab: 'e' }], 'unreachable');
  expect(Object.fromEntries(directory.guests())).toEqual({
    first: [
      { id: 'ada', tabs: 1 },
      { id: 'bob', tabs: 2 },
      { id: 'cy', tabs: 1 },
    ],
    second: [{ id: 'ada', tabs: 1 }],
  });
});

test('a tab that two members list is counted once', () => {
  const { directory, topics, own } = open();
  own.push({ ...ADA, tab: 'moving' });
  topics.receive('guests', [{ ...ADA, tab: 'moving' }, { ...ADA, tab: 'other' }, ADA]);
  expect(directory.guests().get('first')?.[0]).toEqual({ id: 'ada', tabs: 3 });
});

test('another member’s list expires after 35 seconds', () => {
  const { directory, topics, clock } = open();
  topics.receive('guests', [ADA]);
  clock.advance(35_000);
  expect(directory.guests().get('first')).toHaveLength(2);
  clock.advance(1);
  expect(directory.guests().get('first')).toHaveLength(1);
});

test('a malformed list is rejected', () => {
  const { directory, topics } = open();
  expect(() => topics.receive('guests', 7)).toThrow(TypeError);
  expect(directory.guests().size).toBe(1);
});

test('listeners hear of changes at this member and at others', () => {
  const { directory, topics } = open();
  const listener = vi.fn();
  directory.listeners.add(listener);
  directory.onOwnChange();
  topics.receive('guests', []);
  expect(listener).toHaveBeenCalledTimes(2);
});

test('an unchanged list is repeated after ten seconds', () => {
  const { directory, topics, clock } = open();
  directory.announce();
  clock.advance(9999);
  directory.announce();
  expect(topics.broadcast).toHaveBeenCalledOnce();
  clock.advance(1);
  directory.announce();
  expect(topics.broadcast).toHaveBeenCalledTimes(2);
});

test('an unchanged list is repeated for a new member', () => {
  const { directory, topics } = open();
  directory.announce();
  topics.peers.push({ page: 'new' });
  directory.announce();
  expect(topics.broadcast).toHaveBeenCalledTimes(2);
});

test('an empty list is sent only once', () => {
  const { directory, topics, clock, own } = open();
  directory.announce();
  own.pop();
  directory.announce();
  clock.advance(10_000);
  directory.announce();
  expect(topics.broadcastsOn('guests')).toEqual([[BOB], []]);
});

test('a new path gets the list, unless none was ever announced', () => {
  const { directory, topics } = open();
  topics.greet('early');
  directory.announce();
  topics.greet('late');
  expect(topics.send).toHaveBeenCalledExactlyOnceWith('late', 'guests', [BOB]);
});

test('a member announces ten lists at once, and then four per second', () => {
  const { directory, clock, own } = open();
  const addGuest = () => {
    own.push(ADA);
    return directory.announce();
  };
  expect(times(20, addGuest).indexOf('postponed')).toBe(10);
  clock.advance(1000);
  expect(times(20, addGuest).indexOf('postponed')).toBe(4);
});
