import { expect, test, vi } from 'vitest';
import { compareSides, OpenSides, type OpenSide } from '../../../../src/cluster/successors/open-sides.ts';

const side = (secret: string | null, generation?: number, isSuccessor = false): OpenSide => ({
  secret,
  generation,
  isSuccessor,
  base: null,
});

test('a successor has the revisions up to its base, and its announcers that have gone do not pile up', () => {
  const isOpen = vi.fn(() => false);
  const sides = new OpenSides();
  sides.add('open', { ...side('s', 1, true), base: { lastTerm: 1, lastIndex: 7, checksum: 0 } }, () => true);
  sides.add('twin', side('t', 1), () => true);
  for (let count = 0; count < 99; count += 1) sides.add(`closed ${count}`, side('u', 1, true), isOpen);
  expect(sides.hasRevision(7)).toBe(true);
  isOpen.mockClear();
  expect(sides.hasRevision(8)).toBe(false);
  expect(isOpen).toHaveBeenCalledOnce();
});

test.each([
  ['the later generation', side('a', 2), side('b', 1, true)],
  ['the higher secret of one generation', side('b', 1), side('a', 1, true)],
  ['a successor of release 0.5.0', side('a', undefined, true), side('b', 1)],
  ['the message of a cluster that tells its base', side('a', 1, true), side('a', 1)],
])('%s prevails', (_, winner, loser) => {
  expect([Math.sign(compareSides(winner, loser)), Math.sign(compareSides(loser, winner))]).toEqual([1, -1]);
});

test('a predecessor of release 0.5.0 does not prevail', () => {
  expect(compareSides(side(null), side('a', 1))).toBe(0);
});
