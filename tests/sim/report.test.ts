import { expect, it } from 'vitest';
import { findMutant, MUTANTS } from './catalog.ts';
import { ALL_WORKLOADS } from './run.ts';
import { scriptIn } from '../../src/sim/steered/link.ts';
import { SteeredRun } from '../../src/sim/steered/steered-run.ts';
import { sweep } from '../../src/sim/sweep.ts';
import { describeFailure, describeInvariants, reportFailure } from '../../src/cli/commands/sim-report.ts';

it('a report’s violation, faults, events, command and link all come from the same run', async () => {
  const goOn = (): Promise<boolean> => Promise.resolve(true);
  const options = {
    nodes: 5,
    algorithm: 'raft',
    profile: 'room',
    mutant: findMutant('forgets-vote'),
  } as const;
  const { failure } = await sweep(ALL_WORKLOADS, { ...options, from: 3, seeds: 100, onSeed: goOn });
  if (!failure?.violation) throw new Error('The mutant has survived.');
  const { seed, violation } = failure;
  const report = await reportFailure(ALL_WORKLOADS, { ...options, seed }, violation.invariant, goOn);
  const { keep, faults, lastEvents, command, link } = report;

  expect(report.detail).toMatch(/^[A-Z] votes for [A-Z] and for [A-Z]/);
  expect(lastEvents).toHaveLength(40);
  expect(faults).toHaveLength(keep.length);
  for (const { atMs } of faults) expect(atMs / 1000).toBeLessThanOrEqual(parseFloat(lastEvents.at(-1) ?? ''));
  expect(command).toBe(
    `npm run sim -- --from ${seed} --seeds 1 --algorithm raft --profile room --nodes 5 --mutant forgets-vote --keep ${keep.join()}`,
  );
  expect(await reportFailure(ALL_WORKLOADS, { ...options, seed, keep }, '', goOn)).toEqual(report);

  const text = describeFailure(report);
  expect(text).not.toContain('member-');
  for (const part of [
    report.detail,
    `${keep[0]}: ${JSON.stringify(faults[0])}`,
    ...lastEvents,
    command,
    link,
  ])
    expect(text).toContain(part);

  const script = scriptIn(new URL(link ?? '').hash);
  if (typeof script === 'string') throw new Error(script);
  const replay = new SteeredRun(script.setup);
  await replay.advance({ events: script.at[0], ms: script.at[1] });
  expect([replay.violation?.invariant, replay.world.hash.digest()]).toEqual([report.invariant, report.hash]);
});

it('the list of invariants shows every mutant next to the invariant that it violates', () => {
  const lines = describeInvariants(ALL_WORKLOADS).split('\n');
  const unlisted = MUTANTS.filter(
    ({ name, breaks }) => !lines.some((line) => line.startsWith(`  ${breaks} (`) && line.includes(name)),
  );
  expect(unlisted).toEqual([]);
});
