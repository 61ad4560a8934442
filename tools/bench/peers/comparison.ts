import { rowOf, type Row } from '../benchmark.ts';
import { spreadOf } from '../statistics.ts';

/** The values that one product has had in all rounds, by what was measured. */
export class Samples<Kind extends string> {
  readonly #values = new Map<Kind, number[]>();

  constructor(readonly product: string) {}

  add(kind: Kind, value: number): void {
    this.#values.set(kind, [...this.of(kind), value]);
  }

  of(kind: Kind): readonly number[] {
    return this.#values.get(kind) ?? [];
  }
}

export interface Comparison<Kind extends string> {
  readonly figure: string;
  /** Absent: milliseconds. */
  readonly unit?: string;
  readonly kind: Kind;
  /** What stands for `kind` in the peers, if they have no such thing. */
  readonly peerKind?: Kind;
  readonly own: Samples<Kind>;
  /** The first peer is the baseline. */
  readonly peers: readonly [Samples<Kind>, ...Samples<Kind>[]];
  /** The highest accepted ratio to the baseline. */
  readonly limit?: number;
}

export function comparisonRow<Kind extends string>(
  benchmark: string,
  { figure, unit = 'ms', kind, peerKind = kind, own, peers: [baseline, ...others], limit }: Comparison<Kind>,
): Row {
  const row = rowOf(benchmark, {
    figure,
    unit,
    values: own.of(kind),
    baseline: { what: baseline.product, values: baseline.of(peerKind) },
    ...(limit !== undefined && { target: { bound: 'at most', limit } }),
  });
  if (others.length === 0) return row;
  return { ...row, others: others.map((peer) => ({ what: peer.product, ...spreadOf(peer.of(peerKind)) })) };
}
