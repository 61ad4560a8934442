import { expect, test } from 'vitest';
import { STORIES } from '../../../../src/lab/stories/catalog.ts';
import v0_3_0 from '../../../fixtures/0.3.0/links.json';
import { opened } from './support.ts';

/**
 * Release 0.2.0 made these links, and showed this time and trace hash. A change of the simulator or of the core may
 * alter a run. Its row then expects the notice about another version. It must never show another moment.
 */
test.for<[string, string, number, string]>([
  ['a new cluster', '#s=a3rkws6O6LTArLE11DI2AAQC3KSnRwMjY0DzV3MzcNMksyUSpFgA', 1200, 'ba02317e7675b6b4'],
  [
    'a write and faults',
    '#s=a-tgEN6OBLSbGxjpmIL-TG2LR0abG5joWUCPwRLETvih2woxiJ5xRDFQMjmIUmyFJWEfJWQkkBwk5cwNzHUMjsAJYEBolpaSlGCaZGxobpRmmmKco1QIA',
    12000,
    '2bdfd1b7132f1d7d',
  ],
  [
    'busy Raft clients',
    '#s=aPUs91iNgizncFlO4LRDn4bIFZoWhiaGhjhkoCOB2GSeZmiYmJxuaJhoYmSYnWijVAgA',
    6000,
    '3b55acc15a025ca8',
  ],
  [
    'busy ABD clients',
    '#s=ai2g2xiNgizncFlO4LYlJ4AjEbgnMBkMzAzMdM1AIwK0ytEw1MkhLSbMwMrdMTkxMU6oFAA',
    6000,
    '19e20fdf8279caaf',
  ],
  [
    'a seed that violates an invariant',
    '#s=aAJ0FU8PpOogtQLMJOBNum1JaflF6akmxblk-MJCQ7IVZamhkbqxjamFupmdmaGRgZGhiZmZuaI5willainGiSaKBuaVparKZeYpSLQA',
    5876.612021466717,
    '6fd3a4a0795ec67d',
  ],
])('a 0.2.0 link to %s still opens the same state', async ([, link, ms, hash]) => {
  expect((await opened(link)).view.simulated).toMatchObject({ ms, hash });
});

test.for(v0_3_0.moments)('a 0.3.0 link to $name still opens the same state', async ({ link, ms, hash }) => {
  expect((await opened(link)).view.simulated).toMatchObject({ ms, hash });
});

test.for(v0_3_0.solutions)('a 0.3.0 solution still solves $name', async ({ name, link, ms, hash }) => {
  expect((await opened(link)).view.simulated).toMatchObject({ ms, hash, grade: { name, isSolved: true } });
});

test('each 0.3.0 story keeps the name used in its link', () => {
  expect([...STORIES.keys()]).toEqual(expect.arrayContaining(v0_3_0.stories));
});
