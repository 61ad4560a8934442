import type { Run } from './run.ts';

type Counts = Record<string, number>;

/** What one run, or a whole sweep, has tried. Each field counts by its keys. */
export interface Tally {
  readonly totals: Record<'seeds' | 'virtualMs' | 'messages' | 'operations', number>;
  readonly nodes: Counts;
  readonly faults: Counts;
  /** The successful operations, by method and by latency in milliseconds. */
  readonly methods: Counts;
  readonly latenciesMs: Counts;
  /** The runs, by the time that their nodes took to agree after the faults. */
  readonly agreementMs: Counts;
  /** The runs in which the module threw each error. */
  readonly errors: Counts;
}

export function emptyTally(): Tally {
  const totals = { seeds: 0, virtualMs: 0, messages: 0, operations: 0 };
  return { totals, nodes: {}, faults: {}, methods: {}, latenciesMs: {}, agreementMs: {}, errors: {} };
}

export function tallyOf({ world, script }: Run): Tally {
  const { history, agreementMs } = world.clients;
  const virtualMs = Math.floor(world.clock.now());
  const totals = { seeds: 1, virtualMs, messages: world.network.messages, operations: history.length };
  const tally = { ...emptyTally(), totals };
  add(tally.nodes, world.members.length);
  if (agreementMs !== null) add(tally.agreementMs, Math.round(agreementMs));
  for (const error of world.errors) add(tally.errors, error);
  for (const { act } of script.steps)
    if (act.kind === 'cut' ? act.links.length > 0 : ['crash', 'pause', 'noise'].includes(act.kind))
      add(tally.faults, act.kind);
  for (const { f, outcome, callMs, returnMs } of history) {
    if (outcome !== 'ok') continue;
    add(tally.methods, f);
    add(tally.latenciesMs, Math.floor(returnMs ?? 0) - Math.floor(callMs));
  }
  return tally;
}

export function addTally(sum: Tally, more: Tally): void {
  for (const field of Object.keys(sum) as (keyof Tally)[])
    for (const [key, count] of Object.entries(more[field])) add(sum[field], key, count);
}

/** The smallest key that at least this fraction of the counts does not exceed. Integer keys are in ascending order. */
export function quantileOf(counts: Counts, fraction: number): number {
  let left = fraction * sumOf(counts);
  return Number(Object.entries(counts).find(([, count]) => (left -= count) <= 0)?.[0] ?? 0);
}

export function sumOf(counts: Counts): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0);
}

function add(counts: Counts, key: string | number, count = 1): void {
  counts[key] = (counts[key] ?? 0) + count;
}
