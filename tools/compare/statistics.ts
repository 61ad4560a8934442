import { spreadOf } from '../bench/statistics.ts';
import { idOf, type Measure, type Reading } from './play/measures.ts';

/** A wait or a count must grow by this factor, and by its margin, before users notice. */
const RATIO = 1.5;
const MARGIN_MS = 300;
const MARGIN_COUNT = 2;
/** The highest p-value that confirms a difference. It is low, because a comparison tests many measures. */
const SIGNIFICANCE = 0.001;

/** The readings of a cell, one list per seed. */
export type Runs = readonly (readonly Reading[])[];

/** A measure's median over the seeds, with each release. */
export interface Change extends Measure {
  readonly before: number;
  readonly after: number;
}

/** A change for the worse that users would notice. */
export interface Difference extends Change {
  /** Whether chance is an unlikely explanation. */
  readonly isConfirmed: boolean;
}

export function mediansOf(before: Runs, after: Runs): Change[] {
  const measures = new Map([...before, ...after].flat().map((reading) => [idOf(reading), reading]));
  return [...measures.values()].flatMap(({ party, who, name, kind }) => {
    const measure = { party, who, name, kind };
    const olds = valuesOf(measure, before);
    const news = valuesOf(measure, after);
    if (olds.length === 0 || news.length === 0) return [];
    return { ...measure, before: spreadOf(olds).value, after: spreadOf(news).value };
  });
}

export function increasesBetween(before: Runs, after: Runs): Difference[] {
  return mediansOf(before, after)
    .filter(isNoticeable)
    .map((change) => ({
      ...change,
      isConfirmed: rankTest(valuesOf(change, before), valuesOf(change, after)) <= SIGNIFICANCE,
    }));
}

/** A run without an anomaly has a count of zero. A run without a wait says nothing about its length. */
function valuesOf(measure: Measure, runs: Runs): number[] {
  const { who, name, kind } = measure;
  return runs.flatMap((readings) => {
    const reading = readings.find((each) => each.who === who && each.name === name && each.kind === kind);
    return reading?.value ?? (kind === 'count' ? 0 : []);
  });
}

function isNoticeable({ kind, before, after }: Change): boolean {
  if (kind === 'count' && before === 0) return after > 0;
  return after > before * RATIO && after - before > (kind === 'count' ? MARGIN_COUNT : MARGIN_MS);
}

/**
 * The exact one-sided Mann-Whitney test, with ties. Returns the probability that `after` would rank at least this
 * high if the values were dealt to the two lists at random. It assumes no distribution, because waits often have two
 * peaks, depending on whether a timeout fired.
 */
export function rankTest(before: readonly number[], after: readonly number[]): number {
  const all = [...before, ...after];
  const rankOf = (value: number): number => sum(all.map((other) => Math.sign(value - other)));
  const observed = sum(after.map(rankOf));
  const deals = [...countSubsets(all.map(rankOf), after.length)];
  const asHigh = deals.filter(([total]) => total >= observed);
  return sum(asHigh.map(([, count]) => count)) / sum(deals.map(([, count]) => count));
}

/** Counts the subsets of `size` values, by their sum. */
function countSubsets(values: readonly number[], size: number): Map<number, number> {
  const bySize = Array.from({ length: size + 1 }, () => new Map<number, number>());
  bySize[0]?.set(0, 1);
  for (const value of values) {
    // Extend the larger subsets first, so that none gets this value twice.
    for (let length = size; length > 0; length -= 1) {
      const extended = bySize[length];
      for (const [total, count] of bySize[length - 1] ?? [])
        extended?.set(total + value, (extended.get(total + value) ?? 0) + count);
    }
  }
  return bySize[size] ?? new Map<number, number>();
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
