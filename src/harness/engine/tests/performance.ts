import { messageOf } from '../../../core/common/error-text.ts';
import { Inconclusive } from '../../cluster/script-driver.ts';
import type { TestRun } from '../test-run.ts';
import { reasonOf } from '../words.ts';
import type { Load, LoadResult } from './load.ts';

const IN_FLIGHT = 64;
/** How many operations all tabs make together, one at a time and concurrently. Their latencies must fit in a message. */
const COUNT = { sequential: 100, concurrent: 3000 };
/** How long a tab starts operations at most. A load cannot be cancelled, so it must be short. */
const LOAD_MS = 2000;
/** A user's algorithm goes on with an operation that has timed out, so a short timeout would only add to its load. */
const TIMEOUT_MS = 10_000;

interface Kind {
  readonly name: string;
  readonly operation: Load['operation'];
  targets(member: string, inFlight: number): readonly string[];
}

/** Measures operations at all nodes, with no-op calls as a baseline. */
export async function performanceFigures(run: TestRun): Promise<void> {
  // Operations that competed for a key could starve each other in a user's algorithm.
  const keys = (member: string, length: number): string[] =>
    Array.from({ length }, (_, slot) => run.key(`number-${run.members.indexOf(member)}-${slot}`));
  const kinds: readonly Kind[] = [
    { name: 'call to a node, which does nothing', operation: 'ping', targets: (member) => [member] },
    { name: 'ping from node to node', operation: 'ping', targets: (member) => othersOf(run, member) },
    { name: 'write', operation: 'put', targets: keys },
    { name: 'read', operation: 'get', targets: keys },
  ];
  // A user's algorithm may be slow or overloaded, so its failures are only counted. This is all that it must answer.
  for (const member of run.module === null ? [] : run.members) {
    const written = await run.newClient('writer', member).put(run.key('first'), member);
    run.need(written.outcome === 'ok', `${member} could not write: ${reasonOf(written)}`);
  }
  let done = 0;
  for (const measure of [inSequence, concurrently]) {
    for (const kind of kinds) {
      await measure(run, kind);
      done += 1;
      run.progress(done / (2 * kinds.length), kind.name);
    }
  }
}

function othersOf({ members }: TestRun, member: string): readonly string[] {
  return members.length === 1 ? members : members.filter((name) => name !== member);
}

async function inSequence(run: TestRun, kind: Kind): Promise<void> {
  const results: LoadResult[] = [];
  for (const member of run.members) {
    const result = await loadAt(run, member, kind, { inFlight: 1, count: COUNT.sequential });
    run.need(
      result.failed === 0 || run.module !== null,
      `${kind.name}: ${result.failed} did not succeed at ${member}`,
    );
    results.push(result);
  }
  const elapsedMs = results.reduce((sum, result) => sum + result.elapsedMs, 0);
  report(run, kind.name, joined(results, elapsedMs));
}

async function concurrently(run: TestRun, kind: Kind): Promise<void> {
  const what = `${kind.name}, ${IN_FLIGHT} in flight`;
  const total = { inFlight: IN_FLIGHT, count: COUNT.concurrent };
  const loads = run.members.map((member) => loadAt(run, member, kind, total));
  // A load that outlived the test would write its keys again.
  await Promise.allSettled(loads);
  const results = await Promise.all(loads);
  const all = joined(results, Math.max(...results.map(({ elapsedMs }) => elapsedMs)));
  const { length: count } = all.latenciesUs;
  run.need(all.failed === 0 || run.module !== null, `${what}: ${all.failed} of ${count} did not succeed`);
  report(run, what, all);
}

/** Runs the member's share of `total`. */
async function loadAt(
  run: TestRun,
  member: string,
  kind: Kind,
  total: Pick<Load, 'inFlight' | 'count'>,
): Promise<LoadResult> {
  const { members, options } = run;
  const shareOf = (all: number): number => Math.floor((all + members.indexOf(member)) / members.length);
  const inFlight = total.inFlight === 1 ? 1 : shareOf(total.inFlight);
  const load: Load = {
    operation: kind.operation,
    algorithm: options.algorithm,
    targets: kind.targets(member, inFlight),
    inFlight,
    count: shareOf(total.count),
    durationMs: LOAD_MS,
    timeoutMs: TIMEOUT_MS,
  };
  run.checkCancelled();
  const response = await run
    .at(member)
    .tests.agent('load', [load], { timeoutMs: LOAD_MS + TIMEOUT_MS })
    .catch((error: unknown) => {
      throw new Inconclusive(`${member} cannot run this test. Reload its tab. ${messageOf(error)}`);
    });
  run.need(response.outcome === 'ok', `${kind.name}: ${member} did not respond: ${reasonOf(response)}`);
  const result = JSON.parse(response.value ?? 'null') as LoadResult;
  const { length: ended } = result.latenciesUs;
  if (kind.operation !== 'ping') run.addOperations({ ended, completed: ended - result.failed });
  return result;
}

function joined(results: readonly LoadResult[], elapsedMs: number): LoadResult {
  return {
    latenciesUs: results.flatMap(({ latenciesUs }) => latenciesUs),
    failed: results.reduce((sum, { failed }) => sum + failed, 0),
    elapsedMs,
  };
}

function report(run: TestRun, what: string, { latenciesUs, failed, elapsedMs }: LoadResult): void {
  const sorted = latenciesUs.toSorted((a, b) => a - b);
  const { length: count } = sorted;
  const quantile = (fraction: number): number => (sorted[Math.ceil(fraction * count) - 1] ?? 0) / 1000;
  const perSecond = (1000 * (count - failed)) / elapsedMs;
  const figure = { what, count, perSecond, medianMs: quantile(0.5), p99Ms: quantile(0.99) };
  run.figures.push(figure);
  run.step(
    `${what}: ${count}, ${Math.round(perSecond)} per second, median ${figure.medianMs.toFixed(1)} ms, p99 ${figure.p99Ms.toFixed(1)} ms${failed === 0 ? '' : `; ${failed} did not succeed`}`,
  );
}
