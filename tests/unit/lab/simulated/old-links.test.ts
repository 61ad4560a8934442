import { expect, test } from 'vitest';
import { FIRST_SETUP } from '../../../../src/lab/simulated/player.ts';
import { badLink } from '../../../../src/lab/texts/simulated.ts';
import { opened } from './support.ts';

/** Releases up to 1.0.0 made these links, with protocol options that the simulator no longer has. */
test.for([
  ['a new cluster', '#s=a3rkws6O6LTArLE11DI2AAQC3KSnRwMjY0DzV3MzcNMksyUSpFgA'],
  [
    'a seed that violates an invariant',
    '#s=aAJ0FU8PpOogtQLMJOBNum1JaflF6akmxblk-MJCQ7IVZamhkbqxjamFupmdmaGRgZGhiZmZuaI5willainGiSaKBuaVparKZeYpSLQA',
  ],
] as const)('an old link to %s is rejected with its cause', async ([, link]) => {
  expect((await opened(link)).view.simulated).toMatchObject({
    setup: FIRST_SETUP,
    ms: 0,
    notice: { level: 'error', text: badLink['other-version'] },
  });
});
