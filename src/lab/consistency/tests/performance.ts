import type { TestRun } from '../test-run.ts';

const COUNT = 100;
const IN_FLIGHT = 64;
/** Multiplies the operation count for concurrent measurements, which would otherwise finish too quickly. */
const ROUNDS = 3;

type Ask = (member: string, number: number) => Promise<boolean>;

/** Measures operations at random nodes, with no-op calls as a baseline. */
export async function performanceFigures(run: TestRun): Promise<void> {
  // A user's algorithm goes on with an operation that has timed out, so a short timeout would only add to its load.
  const retryPolicy = run.module === null ? {} : { attemptMs: 10_000 };
  const clients = new Map(
    run.members.map((member) => [
      member,
      run.client(`client at ${member}`, { at: [member], isRecorded: false, retryPolicy }),
    ]),
  );
  const key = (number: number): string => run.key(`number-${number % 10}`);
  const kinds: readonly (readonly [string, Ask])[] = [
    ['call to a node, which does nothing', async (member) => isOk(run.at(member).ping(member))],
    ['ping from node to node', async (member) => isOk(run.at(member).ping(otherOf(run, member)))],
    ['write', async (member, number) => isDone(clients.get(member)?.put(key(number), `value ${number}`))],
    ['read', async (member, number) => isDone(clients.get(member)?.get(key(number)))],
  ];
  let done = 0;
  for (const inFlight of [1, IN_FLIGHT]) {
    for (const [kind, ask] of kinds) {
      await measure(run, `${kind}${inFlight === 1 ? '' : `, ${inFlight} in flight`}`, inFlight, ask);
      done += 1;
      run.progress(done / (2 * kinds.length), kind);
    }
  }
}

function otherOf(run: TestRun, member: string): string {
  const others = run.members.filter((name) => name !== member);
  return others.length === 0 ? member : run.pick(others);
}

async function isOk(result: Promise<{ ok: boolean }>): Promise<boolean> {
  return (await result).ok;
}

async function isDone(result: Promise<{ outcome: string }> | undefined): Promise<boolean> {
  return (await result)?.outcome === 'ok';
}

async function measure(run: TestRun, what: string, inFlight: number, ask: Ask): Promise<void> {
  const total = inFlight === 1 ? COUNT : COUNT * ROUNDS;
  const times: number[] = [];
  // Concurrent operations of a user's algorithm may compete for a key, and need not all succeed.
  const mayFail = run.module !== null && inFlight > 1 ? total - 1 : 0;
  let asked = 0;
  let failed = 0;
  const start = performance.now();
  await Promise.all(
    Array.from({ length: inFlight }, async () => {
      while (asked < total && failed <= mayFail && !run.signal.aborted) {
        asked += 1;
        const before = performance.now();
        if (!(await ask(run.pick(run.members), asked))) failed += 1;
        times.push(performance.now() - before);
      }
    }),
  );
  const seconds = (performance.now() - start) / 1000;
  run.need(failed <= mayFail, `${what}: ${failed} of ${asked} did not succeed`);
  times.sort((a, b) => a - b);
  const quantile = (fraction: number): number => times[Math.ceil(fraction * times.length) - 1] ?? 0;
  const figure = {
    what,
    count: total,
    perSecond: (total - failed) / seconds,
    medianMs: quantile(0.5),
    p99Ms: quantile(0.99),
  };
  run.figures.push(figure);
  run.step(
    `${what}: ${total}, ${Math.round(figure.perSecond)} per second, median ${figure.medianMs.toFixed(1)} ms, p99 ${figure.p99Ms.toFixed(1)} ms${failed === 0 ? '' : `; ${failed} did not succeed`}`,
  );
}
