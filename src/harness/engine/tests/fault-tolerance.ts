import { hasLeader } from '../../cluster/algorithms.ts';
import type { TestRun } from '../test-run.ts';
import { reasonOf, shown } from '../words.ts';

/**
 * Isolates each voter in turn. The other voters must remain available, and the isolated voter must read the latest
 * value once it reconnects.
 */
export async function faultTolerance(run: TestRun): Promise<void> {
  for (const [round, isolated] of run.voters.entries()) {
    await isolateOne(run, isolated);
    run.progress((round + 1) / run.voters.length, `${isolated} is healed`);
  }
}

async function isolateOne(run: TestRun, isolated: string): Promise<void> {
  const key = run.key(`without-${isolated}`);
  const rest = run.members.filter((name) => name !== isolated);
  const hasLed = hasLeader(run.options.algorithm) && (await run.leader()) === isolated;
  const before = await run.client('first writer').put(key, 'before');
  run.need(before.outcome === 'ok', `the first write did not succeed: ${reasonOf(before)}`);
  await run.whileIsolated(isolated, async () => {
    run.step(`isolated ${isolated}${hasLed ? ' (the leader)' : ''}`);

    const writer = run.pick(rest);
    const written = await run.client(`writer at ${writer}`, { at: [writer] }).put(key, 'meanwhile');
    run.need(written.outcome === 'ok', `${writer} could not write without ${isolated}: ${reasonOf(written)}`);
    for (const reader of rest) await expectMeanwhile(run, reader, key);
    run.step(`${writer} wrote a value, and ${rest.join(', ')} read it`);
    // Use a short timeout, because the isolated node need not respond. If it does, the checker verifies the value.
    const hasty = { attemptMs: 500, totalMs: 500 };
    const alone = await run.client(`reader at ${isolated}`, { at: [isolated], retryPolicy: hasty }).get(key);
    run.step(
      `while isolated, ${isolated} ${alone.outcome === 'ok' ? `read ${shown(alone.value)}` : 'did not serve the read, as expected'}`,
    );
  });
  await expectMeanwhile(run, isolated, key);
  run.step(`healed: ${isolated} immediately read the write that it had missed`);
  await run.settle(3);
}

async function expectMeanwhile(run: TestRun, reader: string, key: string): Promise<void> {
  const read = await run.client(`reader at ${reader}`, { at: [reader] }).get(key);
  run.need(read.outcome === 'ok', `${reader} could not read: ${reasonOf(read)}`);
  run.expect(read.value === 'meanwhile', `${reader} read ${shown(read.value)}, an overwritten value`);
}
