import { describe, expect, it } from 'vitest';
import { inTabs, votersIn } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const PAIRS = [0, 1, 2, 3, 4].flatMap((a, _, all) => all.slice(a + 1).map((b) => [a, b]));

describe.each(['fixed', 'dynamic'] as const)('five voters with a %s quorum', (quorum) => {
  it.each(gateSample(2, PAIRS))(
    'keep their data and accept writes after browsers %i and %i crash together',
    (a, b) =>
      inTabs(async (tabs) => {
        tabs.policy = { quorum, voters: 5 };
        const all = await tabs.gather('ABCDE');
        await tabs.until(() => all.every((each) => votersIn(each) === 'ABCDE'));
        await all[a]?.cluster.put('before', 'yes');
        for (const at of [a, b]) all[at]?.tab.close();

        const survivors = all.filter((_, at) => at !== a && at !== b);
        for (const [at, { cluster }] of survivors.entries()) await cluster.put(`after/${at}`, 'yes');
        for (const { cluster } of survivors) {
          const keys = (await cluster.entries()).map(({ key }) => key);
          expect(keys).toEqual(['after/0', 'after/1', 'after/2', 'before']);
        }
      })(),
  );
});
