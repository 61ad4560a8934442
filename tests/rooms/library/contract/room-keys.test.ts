import { expect, it } from 'vitest';
import { ORIGIN_KEY, restoreTimeOf } from '../../../../src/rooms/library/contract/room-keys.ts';

it('a room that 2.0.0 restored counts as later than its original', () => {
  expect(restoreTimeOf(new Map([[ORIGIN_KEY, { value: 'id' }]]))).toBeGreaterThan(restoreTimeOf(new Map()));
});
