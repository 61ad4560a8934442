import type { Party } from './play/measures.ts';

/**
 * A cost that we have decided to accept. It excuses only the listed measures, for one party, in the listed cells.
 * Accepting a whole cell would hide the next regression in it.
 */
export interface TradeOff {
  /** The commit of the baseline release, as in tests/support/releases.ts. */
  readonly against: string;
  /** Whole names, as the report prints them. Patterns are not allowed. */
  readonly cells: readonly string[];
  readonly whoPays: Party;
  /** Whole names, as the report prints them in quotes. */
  readonly measures: readonly string[];
  /** What users get in return. */
  readonly why: string;
}

/** See docs/testing/comparison.md. */
export const TRADE_OFFS: readonly TradeOff[] = [];

/** The trade-offs that apply to a cell when the baseline is the commit `hash`. */
export function tradeOffsFor(cell: string, hash: string, all = TRADE_OFFS): TradeOff[] {
  return all.filter(({ against, cells }) => hash.startsWith(against) && cells.includes(cell));
}
