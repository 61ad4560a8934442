import { expect, test } from 'vitest';
import { PROGRESS_LIMIT_MS } from '../../../../src/harness/workloads/workload.ts';
import { replay, runSeed, type Run, type Subject } from '../../../../src/sim/module/run.ts';
import { EXAMPLES, MISTAKES } from '../../../fixtures/algorithms/workloads.ts';
import { subjectOf } from '../../sim/module/sweep.ts';

async function firstFailure(subject: Subject, seeds: number): Promise<Run | null> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const setup = { seed, nodes: null, latencyMs: null, hasFaults: true, progressLimitMs: PROGRESS_LIMIT_MS };
    const run = await runSeed(subject, setup);
    if (run.finding !== null) return run;
  }
  return null;
}

test.each(Object.entries(EXAMPLES))('the example for %s passes', async (_, text) => {
  expect((await firstFailure(await subjectOf(text), 10))?.finding).toBeUndefined();
});

test.each(Object.entries(MISTAKES))('the simulator catches %s', async (_, { text, property, needsCrash }) => {
  const subject = await subjectOf(text);
  const run = await firstFailure(subject, 200);
  expect(run?.finding?.property).toMatch(property);
  if (run === null || needsCrash !== true) return;
  const steps = run.script.steps.filter(({ act }) => act.kind !== 'crash');
  expect((await replay(subject, { ...run.script, steps })).finding).toBeNull();
});

test('a call with a wrong argument fails before it reaches the module', async () => {
  const setup = { seed: 1, nodes: 3, latencyMs: 5, hasFaults: true, progressLimitMs: PROGRESS_LIMIT_MS };
  const steps = [{ atMs: 10, act: { kind: 'call', member: 'A', f: 'add', args: [0.5] } }] as const;
  const { world, finding } = await replay(await subjectOf(EXAMPLES.counter), { setup, steps, endMs: 20 });
  expect(world.clients.history[0]?.result).toContain('In add(delta), delta must be an integer');
  expect(finding).toBeNull();
});
