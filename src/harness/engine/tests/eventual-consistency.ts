import type { TestRun } from '../test-run.ts';
import { reasonOf } from '../words.ts';

const WRITES = 10;
const BOUND_MS = 30_000;

/** Checks that a node that missed writes eventually catches up on its own. */
export async function eventualConsistency(run: TestRun): Promise<void> {
  const isolated = run.pick(run.voters);
  const expected = new Map(
    Array.from({ length: WRITES }, (_, number) => [run.key(`number-${number}`), `value ${number}`]),
  );
  await run.whileIsolated(isolated, async () => {
    run.step(`isolated ${isolated}`);
    const writer = run.client('writer', { at: run.members.filter((name) => name !== isolated) });
    for (const [key, value] of expected) {
      const written = await writer.put(key, value);
      run.need(written.outcome === 'ok', `a write without ${isolated} did not succeed: ${reasonOf(written)}`);
    }
    run.step(`wrote ${WRITES} keys on the other nodes`);
  });
  const healedAt = performance.now();
  for (const [position, member] of run.members.entries()) {
    await pollUntilAgreed(run, member, expected, healedAt);
    run.progress((position + 1) / run.members.length, `${member} agrees`);
  }
  run.step(`healed: all nodes converged after ${Math.round(performance.now() - healedAt)} ms`);
}

/** Polls with local reads for Raft. The other algorithms have none, and use their normal reads. */
async function pollUntilAgreed(
  run: TestRun,
  member: string,
  expected: ReadonlyMap<string, string>,
  healedAt: number,
): Promise<void> {
  const boundMs = run.module === null ? BOUND_MS : run.options.progressLimitMs;
  const client = run.client(`poller at ${member}`, { at: [member] });
  for (const [key, value] of expected) {
    for (;;) {
      const read = await client.get(key, 'local');
      if (read.outcome === 'ok' && read.value === value) break;
      run.expectInTime(
        performance.now() - healedAt < boundMs,
        `${member} had not caught up ${boundMs / 1000} s after it was healed`,
      );
      await run.pause(20);
    }
  }
}
