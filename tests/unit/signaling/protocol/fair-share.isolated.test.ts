import { expect, test } from 'vitest';
import { whoMakesRoom } from '../../../../signaling/protocol/fair-share.ts';

test.each([
  { holders: 'a1 a2 b1', group: 'c', displaced: 'a2' },
  { holders: 'a1 b1 a2 b2', group: 'c', displaced: 'b2' },
  { holders: 'a1 a2 a3 b1', group: 'b', displaced: 'a3' },
  { holders: 'a1 a2 b1', group: 'b', displaced: null },
  { holders: 'a1 a2 a3', group: 'a', displaced: null },
  { holders: 'a1 b1', group: 'c', displaced: null },
])(
  'with slots held by $holders, a new client from group $group evicts $displaced',
  ({ holders, group, displaced }) => {
    expect(whoMakesRoom(holders.split(' '), (holder) => holder.charAt(0), group)).toBe(displaced);
  },
);

test('no client is evicted if no slots are held', () => {
  expect(whoMakesRoom([], () => 'a', 'a')).toBeNull();
});
