import { describe, expect, it } from 'vitest';
import { CELLS, nameOf } from '../../../../tools/compare/cells.ts';
import type { Reading } from '../../../../tools/compare/play/measures.ts';
import type { Outcome } from '../../../../tools/compare/play/process.ts';
import { describeCell } from '../../../../tools/compare/report.ts';
import { rankTest } from '../../../../tools/compare/statistics.ts';
import { TRADE_OFFS, tradeOffsFor, type TradeOff } from '../../../../tools/compare/trade-offs.ts';
import { exitStatusFor, judge, labelOf } from '../../../../tools/compare/verdict.ts';
import { RELEASE_COMMITS } from '../../../support/releases.ts';

const WRITE = { party: 'others', who: 'writer', name: 'small write', kind: 'longest' } as const;
const PHONE_WRITE = { ...WRITE, party: 'troubled', who: 'odd' } as const;
const PHONE_LOCK = { party: 'troubled', who: 'odd', name: 'lock is lost', kind: 'count' } as const;
const PHONE_WAITS: TradeOff = {
  against: 'abc123',
  cells: ['import/learner/slow-phone'],
  whoPays: 'troubled',
  measures: ['small write'],
  why: 'The others no longer wait for the phone.',
};

/** A measure with its values before and after, by seed. The lists repeat. */
type Series = readonly [measure: Omit<Reading, 'value'>, before: number[], after: number[]];

async function judgeSeries(all: readonly Series[], tradeOffs: readonly TradeOff[] = [], minSeeds = 1) {
  let seeds = 0;
  const outcomeOf = (side: 1 | 2, round: number): Outcome => ({
    type: 'played',
    readings: all
      .map((series) => ({ ...series[0], value: series[side][round % series[side].length] ?? 0 }))
      .filter(({ value }) => value > 0),
  });
  const playRound = (round: number) => {
    seeds += 1;
    return Promise.resolve([outcomeOf(1, round), outcomeOf(2, round)] as const);
  };
  const verdict = await judge(playRound, tradeOffs, minSeeds);
  return { verdict, label: labelOf(verdict), seeds };
}

it.each([
  [[1, 2, 3], [4, 5, 6], 1 / 20],
  [[1, 2, 3, 4, 5], [6, 7, 8, 9, 10], 1 / 252],
  [[1, 2, 3, 4, 6], [5, 7, 8, 9, 10], 2 / 252],
  [[0, 0, 0], [0, 1, 1], 4 / 20],
  [[4, 5], [1, 2], 1],
  [[7, 7], [7, 7], 1],
])('the rank test of %j and %j gives %f', (before, after, p) => {
  expect(rankTest(before, after)).toBeCloseTo(p, 10);
});

describe('a cell', () => {
  it.each<[string, Series, string, number]>([
    ['a wait doubles on every seed', [WRITE, [400], [800]], 'worse', 7],
    ['a wait grows by less than half', [WRITE, [4000], [5900]], 'not worse', 1],
    ['a wait grows by less than 300 ms', [WRITE, [50], [340]], 'not worse', 1],
    ['a wait shrinks', [WRITE, [800], [50]], 'not worse', 1],
    ['only the first seed is slower', [WRITE, [50], [5000, 50, 50]], 'not worse', 3],
    ['the waits overlap widely', [WRITE, [100, 900, 100, 2000], [900, 2000, 2000, 100]], 'unconfirmed', 12],
    ['an anomaly is new', [PHONE_LOCK, [0], [1]], 'worse', 7],
    ['three in four seeds show a new anomaly', [PHONE_LOCK, [0], [1, 1, 0, 1]], 'worse', 10],
    ['a known anomaly is a little more frequent', [PHONE_LOCK, [1], [3]], 'not worse', 1],
    ['a known anomaly is much more frequent', [PHONE_LOCK, [2], [6]], 'worse', 7],
  ])('in which %s has the right label', async (_, series, label, seeds) => {
    expect(await judgeSeries([series])).toMatchObject({ label, seeds });
  });

  it('gets the requested seeds even if the first shows nothing', async () => {
    const late: Series = [PHONE_LOCK, [0], [0, 1, 1, 1, 1, 1, 1, 1]];
    expect(await judgeSeries([late], [], 3)).toMatchObject({ label: 'worse' });
  });

  it('is worse if the candidate cannot run it, and not compared if only the baseline cannot', async () => {
    const played: Outcome = { type: 'played', readings: [] };
    const failed: Outcome = { type: 'failed', reason: 'it threw' };
    const statusOf = async (...round: [Outcome, Outcome]) =>
      exitStatusFor(['not worse', labelOf(await judge(() => Promise.resolve(round), [], 1))]);
    expect(await statusOf(played, played)).toBe(0);
    expect(await statusOf(played, failed)).toBe(1);
    expect(await statusOf(failed, failed)).toBe(1);
    expect(await statusOf(failed, played)).toBe(2);
  });

  it('is reported by party', async () => {
    const { verdict } = await judgeSeries(
      [
        [PHONE_WRITE, [400], [9000]],
        [PHONE_LOCK, [0], [1]],
        [WRITE, [50], [700]],
      ],
      [PHONE_WAITS],
    );
    expect(describeCell('a/b/c', verdict, false)).toEqual([
      'a/b/c: worse (7 seeds)',
      '  others (everybody else)',
      '    "small write" (writer): longest 50 -> 700 ms',
      '  troubled (the member with the trouble, and its guests)',
      '    "lock is lost" (odd): 0 -> 1 times',
      '    "small write" (odd): longest 400 -> 9000 ms, accepted',
      '  Accepted: The others no longer wait for the phone.',
    ]);
  });
});

describe('a trade-off', () => {
  const slowerPhone: Series = [PHONE_WRITE, [400], [9000]];

  it.each<[string, Series[], string]>([
    ['its measure for its party', [], 'accepted'],
    ['no other party', [[WRITE, [50], [700]]], 'worse'],
    ['no other measure', [[PHONE_LOCK, [0], [1]]], 'worse'],
  ])('excuses %s', async (_, more, label) => {
    expect(await judgeSeries([slowerPhone, ...more], [PHONE_WAITS])).toMatchObject({ label });
  });

  it('applies only to its cells and its baseline', () => {
    expect(tradeOffsFor('import/learner/slow-phone', 'abc123ff', [PHONE_WAITS])).toEqual([PHONE_WAITS]);
    expect(tradeOffsFor('import/three/slow-phone', 'abc123ff', [PHONE_WAITS])).toEqual([]);
    expect(tradeOffsFor('import/learner/slow-phone', 'ffabc123', [PHONE_WAITS])).toEqual([]);
  });

  it('in the list names a release, existing cells, measures and a reason', () => {
    const names = CELLS.map(nameOf);
    const releases: string[] = Object.values(RELEASE_COMMITS);
    const isComplete = ({ against, cells, measures, why }: TradeOff): boolean =>
      releases.includes(against) &&
      cells.every((cell) => names.includes(cell)) &&
      [cells, measures, why].every(({ length }) => length > 0);
    expect(TRADE_OFFS.filter((tradeOff) => !isComplete(tradeOff))).toEqual([]);
  });
});
