import { expect, test, vi } from 'vitest';
import { LiveSuccessors } from '../../../../src/cluster/successors/live-successors.ts';

test('a successor has the revisions up to its base, and its announcers that have gone do not pile up', () => {
  const isPresent = vi.fn((page: string) => page === 'open');
  const successors = new LiveSuccessors({ isPresent });
  successors.add('open', { lastTerm: 1, lastIndex: 7, checksum: 0 });
  for (let count = 0; count < 10; count += 1) successors.add(`closed ${count}`, null);
  expect(successors.hasRevision(7)).toBe(true);
  isPresent.mockClear();
  expect(successors.hasRevision(8)).toBe(false);
  expect(isPresent.mock.calls).toEqual([['open'], ['closed 9']]);
});
