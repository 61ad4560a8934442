import { expect, it } from 'vitest';
import { RegisterSpace } from '../../../../src/core/abd/size-limit.ts';

/** With its 64 bytes of overhead, it has 70. */
const HELD = { key: 'k', value: 'äbcd' };

function roomOf(maxBytes: number): RegisterSpace {
  const room = new RegisterSpace(maxBytes);
  room.replace(undefined, { key: 'k', value: null });
  room.replace({ key: 'k', value: null }, HELD);
  return room;
}

it.each([
  ['a longer value', 'k', '1234567', 72],
  ['a new register', 'new', 'v', 138],
  ['a tombstone for a register that never existed', 'new', null, 137],
])('%s counts towards the size limit', (_, key, value, bytes) => {
  const held = key === HELD.key ? HELD : undefined;
  const reasons = [bytes, bytes - 1].map((limit) =>
    roomOf(limit).whyNone({ kind: 'write', key, value }, held),
  );
  expect(reasons).toEqual([null, expect.stringContaining(`limit of ${bytes - 1} bytes`)]);
});

it('a nearly full disk accepts only operations that do not grow a register', () => {
  const room = roomOf(1000);
  room.isDiskShort = true;
  const reasons = [null, '12345', '123456'].map((value) =>
    room.whyNone({ kind: 'write', key: 'k', value }, HELD),
  );
  expect(reasons).toEqual([null, null, expect.stringContaining('hardly any space')]);
  expect(room.whyNone({ kind: 'read', key: 'new' }, undefined)).toBeNull();
});
