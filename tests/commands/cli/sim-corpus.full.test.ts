import { expect, test } from 'vitest';
import { DEFAULT_SEEDS } from '../../../src/sim/module/sweep.ts';
import { CLASSIC, CORRECT } from '../../fixtures/algorithms/variants.ts';
import { CASPAXOS } from '../../support/algorithms.ts';
import { sweep } from '../../unit/sim/module/sweep.ts';

test.each(Object.entries(CLASSIC))('the default sweep catches the Raft that %s', async (_, text) => {
  expect((await sweep(text, { seeds: DEFAULT_SEEDS })).verdict).toBe('failed');
});

test('hundreds of final reads that contend are not taken for messages that multiply', async () => {
  expect(await sweep(CASPAXOS, { from: 1313, seeds: 1 })).toMatchObject({ verdict: 'passed' });
});

test.each(Object.entries({ ...CORRECT, caspaxos: CASPAXOS }))(
  'the correct module %s passes',
  async (_, text) => {
    expect(await sweep(text)).toMatchObject({ verdict: 'passed', failure: null });
  },
);
