import { expect, it } from 'vitest';
import { memberName } from '../../../../src/core/raft/configuration.ts';

it('members get the configured names, then the unused letters, then their numbers', () => {
  const names = [0, 1, 2, 25, 26, 27].map((ordinal) => memberName(ordinal, ['B']));
  expect(names).toEqual(['B', 'A', 'C', 'Z', 'N27', 'N28']);
});
