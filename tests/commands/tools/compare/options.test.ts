import { expect, it } from 'vitest';
import { CELLS, nameOf } from '../../../../tools/compare/cells.ts';
import { parseOptions } from '../../../../tools/compare/options.ts';
import { RELEASE_COMMITS } from '../../../support/releases.ts';

it('by default, all cells compare the working tree with the last release', () => {
  const against = Object.values(RELEASE_COMMITS).at(-1);
  expect(parseOptions([])).toMatchObject({ task: 'compare', against, candidate: null, cells: CELLS });
});

it('a pattern selects cells by name', () => {
  expect(parseOptions(['^import/.*/office']).cells.map(nameOf)).toEqual([
    'import/three/office',
    'import/learner/office',
  ]);
});

it.each([
  [['('], 'is not a regular expression'],
  [['nothing'], 'No cell matches'],
  [['calm', 'stall'], "Unexpected argument 'stall'"],
  [['--seeds', '13'], 'Expected a number from 1 to 12'],
  [['--seed-shift', 'x'], 'Expected a number'],
  [['--cache', ''], 'Expected a folder'],
  [['--fast'], 'Unknown option'],
])('the arguments %j are rejected', (args, message) => {
  expect(() => parseOptions(args)).toThrow(message);
});
