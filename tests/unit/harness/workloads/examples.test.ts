import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { bundleModule } from '../../../../src/cli/common/bundle-module.ts';
import type { Bundle } from '../../../../src/harness/module/bundle.ts';
import { PROGRESS_LIMIT_MS } from '../../../../src/harness/workloads/clients.ts';
import { replay, runSeed, traitsOf, type Run, type Subject } from '../../../../src/sim/module/run.ts';
import { batchedImmediates } from '../../../../src/sim/threads/immediates.ts';
import { EXAMPLES, MISTAKES } from '../../../fixtures/algorithms/workloads.ts';

const folder = mkdtempSync(join(tmpdir(), 'tabraft-workloads-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function subjectOf(source: string): Promise<Subject> {
  const file = join(folder, 'module.js');
  writeFileSync(file, source);
  const { path, text } = await bundleModule(file);
  const module = {
    path,
    bundle: (await import(`data:text/javascript;base64,${Buffer.from(text).toString('base64')}`)) as Bundle,
  };
  // Vitest fails on any uncaught error.
  const platform = { nextTask: batchedImmediates(), onUncaught: () => undefined };
  const traits = await traitsOf(module, null, platform);
  if (typeof traits === 'string') throw new Error(traits);
  return { module, traits, platform };
}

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
