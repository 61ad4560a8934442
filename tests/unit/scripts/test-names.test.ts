import { expect, test } from 'vitest';
import { testFiles } from '../../support/test-files.ts';

const NAME = String.raw`([\w-]+/)*([\w-]|\.\d)+`;
/** `npm test` is part of the gate, so its folders have no `.full` files. */
const PLACES = [
  String.raw`(unit|paper|scenarios|replays|contracts)/${NAME}(\.isolated)?\.test`,
  String.raw`rooms/${NAME}(\.isolated)?(\.full)?\.test`,
  String.raw`(commands|exercise|sim|explore|browser|ui)/${NAME}(\.full)?\.test`,
  String.raw`e2e/${NAME}((\.waiting)?(\.full)?\.e2e|\.spec)`,
];
const hasPlace = (file: string): boolean => new RegExp(`^tests/(${PLACES.join('|')})\\.ts$`).test(file);

test.each([
  'tests/clock.test.ts',
  'tests/other/clock.test.ts',
  'tests/unit/clock.full.test.ts',
  'tests/unit/clock.spec.ts',
  'tests/unit/clock.test.tsx',
  'tests/unit/lead.e2e.ts',
  'tests/rooms/clock.ful.test.ts',
  'tests/rooms/clock.full.isolated.test.ts',
  'tests/sim/clock.waiting.test.ts',
  'tests/e2e/lead.isolated.e2e.ts',
  'src/clock.test.ts',
])('the name %s is rejected', (file) => {
  expect(hasPlace(file)).toBe(false);
});

test('each file with tests has a folder and a name that a runner knows', () => {
  const misplaced = testFiles().filter((file) => !hasPlace(file));
  expect(misplaced, 'See "Tests" in CONTRIBUTING.md').toEqual([]);
});
