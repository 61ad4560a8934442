import { expect, test } from 'vitest';
import { judgeKey, reaches, roleOf } from '../../../../signaling/server/guests.ts';

/** The name ends with the first 16 bytes of the SHA-256 hash of "abc". */
const ROOM = 'guests-ungWv48Bz-pBQUDeXa4iIw';

test.each([
  [ROOM, 'host-a', 'host'],
  [ROOM, 'a', 'guest'],
  [`${ROOM}x`, 'host-a', 'member'],
  [ROOM.replace('guests', 'others'), 'a', 'member'],
])('in the room %s, the peer %s is a %s', (room, peer, role) => {
  expect(roleOf(room, peer)).toBe(role);
});

test.each([
  ['a member reaches a member', 'room', 'a', 'b', true],
  ['a guest reaches a host', ROOM, 'a', 'host-b', true],
  ['a host reaches a guest', ROOM, 'host-a', 'b', true],
  ['a guest does not reach a guest', ROOM, 'a', 'b', false],
  ['a host does not reach a host', ROOM, 'host-a', 'host-b', false],
])('%s', (_, room, from, to, expected) => {
  expect(reaches(room, from, to)).toBe(expected);
});

test('a host needs the key of its room', () => {
  expect(judgeKey(ROOM, 'host-a', 'abc')).toBeNull();
  expect(judgeKey(ROOM, 'host-a', 'abd')?.code).toBe('malformed');
  expect(judgeKey(ROOM, 'host-a')?.code).toBe('malformed');
});

test('a guest needs no key', () => {
  expect(judgeKey(ROOM, 'a')).toBeNull();
});
