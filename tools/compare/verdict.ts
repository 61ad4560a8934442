import type { Reading } from './play/measures.ts';
import type { Outcome } from './play/process.ts';
import { increasesBetween, type Difference, type Runs } from './statistics.ts';
import type { TradeOff } from './trade-offs.ts';

/** The most seeds that a cell gets. Twelve confirm a new anomaly that eight of them show. */
export const MAX_SEEDS = 12;

export interface Finding extends Difference {
  /** The trade-off that accepts this difference, if any. */
  readonly tradeOff: TradeOff | undefined;
}

export type Verdict =
  | { readonly type: 'failed'; readonly side: 'baseline' | 'candidate'; readonly reason: string }
  | {
      readonly type: 'compared';
      readonly findings: readonly Finding[];
      readonly before: Runs;
      readonly after: Runs;
    };

/** Plays the same cell with both releases. Rounds count from 0, and each has its own seed. */
export type PlayRound = (round: number) => Promise<readonly [baseline: Outcome, candidate: Outcome]>;

/**
 * Adds seeds until no difference is left, or one is confirmed. Most cells therefore need only `minSeeds`.
 * `tradeOffs` are those for this cell and baseline.
 */
export async function judge(
  playRound: PlayRound,
  tradeOffs: readonly TradeOff[],
  minSeeds: number,
): Promise<Verdict> {
  const before: (readonly Reading[])[] = [];
  const after: (readonly Reading[])[] = [];
  for (;;) {
    const [baseline, candidate] = await playRound(before.length);
    if (candidate.type === 'failed') return { ...candidate, side: 'candidate' };
    if (baseline.type === 'failed') return { ...baseline, side: 'baseline' };
    before.push(baseline.readings);
    after.push(candidate.readings);
    if (before.length < minSeeds) continue;
    const findings = increasesBetween(before, after).map((difference) => ({
      ...difference,
      tradeOff: tradeOffs.find(
        ({ whoPays, measures }) => whoPays === difference.party && measures.includes(difference.name),
      ),
    }));
    const suspects = findings.filter(({ tradeOff }) => tradeOff === undefined);
    if (suspects.length === 0 || suspects.some(isRegression) || before.length >= MAX_SEEDS)
      return { type: 'compared', findings, before, after };
  }
}

function isRegression({ isConfirmed, tradeOff }: Finding): boolean {
  return isConfirmed && tradeOff === undefined;
}

export type Label = 'worse' | 'not compared' | 'unconfirmed' | 'accepted' | 'not worse';

export function labelOf(verdict: Verdict): Label {
  if (verdict.type === 'failed') return verdict.side === 'candidate' ? 'worse' : 'not compared';
  const { findings } = verdict;
  if (findings.some(isRegression)) return 'worse';
  if (findings.some(({ tradeOff }) => tradeOff === undefined)) return 'unconfirmed';
  return findings.length > 0 ? 'accepted' : 'not worse';
}

export function exitStatusFor(labels: readonly Label[]): number {
  if (labels.includes('worse')) return 1;
  return labels.includes('not compared') ? 2 : 0;
}
