import type { Algorithm, ClusterApi } from '../../cluster/api.ts';

/** A tab's share of one measurement of the `performance` test. */
export interface Load {
  readonly operation: 'ping' | 'put' | 'get';
  readonly algorithm: Algorithm;
  /** The members to ping in turn, or one key for each operation in flight. */
  readonly targets: readonly string[];
  readonly inFlight: number;
  /** No operation starts after `count` have started, or after `durationMs`. */
  readonly count: number;
  readonly durationMs: number;
  /** The timeout of each read and write. */
  readonly timeoutMs: number;
}

export interface LoadResult {
  /** The latency of each operation, in whole microseconds. */
  readonly latenciesUs: readonly number[];
  readonly failed: number;
  readonly elapsedMs: number;
}

export type LoadTarget = Pick<ClusterApi, 'ping'> & Record<Algorithm, Pick<ClusterApi['abd'], 'get' | 'put'>>;

/** Runs a load in this tab as a script would, so that the figures do not include the way to the test's tab. */
export async function runLoad(lab: LoadTarget, load: Load): Promise<LoadResult> {
  const { operation, algorithm, targets, inFlight, count, durationMs, timeoutMs } = load;
  const succeeds = async (slot: number, number: number): Promise<boolean> => {
    const target = targets[operation === 'ping' ? number % targets.length : slot] ?? '';
    if (operation === 'ping') return (await lab.ping(target)).ok;
    const { outcome } = await (operation === 'get'
      ? lab[algorithm].get(target, { timeoutMs })
      : lab[algorithm].put(target, `value ${number}`, { timeoutMs }));
    return outcome === 'ok';
  };
  const latenciesUs: number[] = [];
  let started = 0;
  let failed = 0;
  const start = performance.now();
  const client = async (slot: number): Promise<void> => {
    while (started < count && performance.now() - start < durationMs) {
      started += 1;
      const before = performance.now();
      if (!(await succeeds(slot, started))) failed += 1;
      latenciesUs.push(Math.round(1000 * (performance.now() - before)));
    }
  };
  await Promise.all(Array.from({ length: inFlight }, (_, slot) => client(slot)));
  return { latenciesUs, failed, elapsedMs: performance.now() - start };
}
