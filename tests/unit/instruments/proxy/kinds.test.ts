import { expect, test } from 'vitest';
import { COMMON_FAULTS, type FaultTarget } from '../../../../src/instruments/proxy/kinds.ts';

test('nemesis faults have unique names', () => {
  const names = COMMON_FAULTS.map(({ name }) => name);
  expect(names).toEqual([...new Set(names)]);
});

test.each([
  ['isolate', 'B'],
  ['one-way', 'BA'],
  ['majorities-ring', 'ABC'],
  ['slow', ''],
])('the nemesis gives the preset %s the members "%s"', async (preset, members) => {
  const asked: string[] = [];
  const run: Partial<FaultTarget> = {
    members: ['A', 'B', 'C', 'D'],
    voters: ['A', 'B', 'C'],
    pick: <T>([first]: readonly T[]) => first as T,
    preset(name, ...names) {
      asked.push(name, names.join(''));
      return [];
    },
    setRules: () => Promise.resolve([]),
  };
  await COMMON_FAULTS.find(({ name }) => name === preset)?.inject(run as FaultTarget, 'B');
  expect(asked).toEqual([preset, members]);
});
