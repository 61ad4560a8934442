import { describe, expect, it } from 'vitest';
import { DurabilityChecker } from '../../src/instruments/check/traces/durability.ts';
import { TraceInvariants, type TraceInvariant } from '../../src/instruments/check/traces/trace-invariants.ts';
import type { MemberId } from '../../src/core/common/ids.ts';
import type { TraceEvent } from '../../src/instruments/trace/events/event.ts';
import { parseTrace } from '../../src/instruments/trace/events/lines.ts';
import { mergeByCausality } from '../../src/instruments/trace/merging/merge.ts';
import { findMutant } from './catalog.ts';
import { run } from './run.ts';
import { SimTraces } from '../../src/sim/common/traces.ts';
import { nameOf } from '../../src/sim/world/world.ts';
import { parseRecording, Replay } from '../../src/instruments/trace/recording/replay.ts';
import type { SeedOptions, RunResult } from '../../src/sim/invariants/result.ts';

interface Recorded {
  readonly result: RunResult;
  readonly files: readonly { readonly name: string; readonly text: string }[];
}

async function record(options: Partial<SeedOptions> & { seed: number }): Promise<Recorded> {
  const traces = new SimTraces(nameOf);
  const result = await run({ nodes: null, algorithm: 'raft', mutant: null, traces, ...options });
  return { result, files: traces.files() };
}

/** The steps of a recording, and the numbers of those whose replay gave something else. */
function replay(text: string): { steps: number; others: number[] } {
  const parsed = parseRecording(text);
  if (!parsed.ok) throw new Error(`line ${parsed.line}: ${parsed.reason}`);
  const replaying = new Replay(parsed.recording);
  const others: number[] = [];
  for (let step = replaying.next(); step !== null; step = replaying.next())
    if (!step.isSame) others.push(step.number);
  return { steps: replaying.total, others };
}

/** The promises that the merged trace breaks. */
function brokenIn(files: Recorded['files']): TraceInvariant[] {
  const streams = new Map<MemberId, Iterator<TraceEvent>>();
  for (const { name, text } of files) {
    if (!name.endsWith('.trace.jsonl')) continue;
    const { events, problem } = parseTrace(text);
    if (problem !== null) throw new Error(`${name}: ${problem}`);
    const [first] = events;
    if (first !== undefined) streams.set(first.node, events.values());
  }
  const invariants = new TraceInvariants();
  const order = mergeByCausality(streams, {
    timeOf: ({ time }) => time,
    onContradiction: ({ node, seq }) => {
      throw new Error(`the clocks contradict each other at ${node} ${seq}`);
    },
  });
  for (const event of order) invariants.feed(event);
  return invariants
    .verdicts()
    .flatMap(({ invariant, verdict }) => (verdict === 'violated' ? [invariant] : []));
}

/** Of a sweep that begins with seed `from`, the first seed whose trace breaks a promise, and which; null: none does. */
async function firstBroken(mutant: string, from: number, seeds: number): Promise<TraceInvariant[] | null> {
  for (let seed = from; seed < from + seeds; seed += 1) {
    const { files } = await record({ seed, mutant: findMutant(mutant) });
    const broken = brokenIn(files);
    if (broken.length > 0) return broken;
  }
  return null;
}

/**
 * Beginning with the seeds 32, 25, 28, 24 and 22, which together have every kind of fault and event that the seeds 21 to
 * 36 have. The others run only where a change of the simulator has made these five poorer.
 */
const SEEDS = [32, 25, 28, 24, 22, 21, 23, 26, 27, 29, 30, 31, 33, 34, 35, 36];
const KINDS = 52;

let recorded: Promise<readonly Recorded[]> | null = null;

/** Runs without a bug, recorded once for all tests. */
function healthyRuns(): Promise<readonly Recorded[]> {
  return (recorded ??= recordHealthyRuns());
}

async function recordHealthyRuns(): Promise<Recorded[]> {
  const runs: Recorded[] = [];
  const seen = new Set<string>();
  for (const seed of SEEDS) {
    if (seen.size >= KINDS) break;
    const one = await record({ seed });
    runs.push(one);
    for (const kind of [...one.result.faults.keys(), ...one.result.coverage.keys()]) seen.add(kind);
  }
  return runs;
}

function expectSameEffects({ files }: Recorded): void {
  const recordings = files.filter(({ name }) => name.includes('.recording.'));
  expect(recordings.length).toBeGreaterThan(2);
  for (const { text } of recordings) {
    const { steps, others } = replay(text);
    expect(others).toEqual([]);
    expect(steps).toBeGreaterThan(0);
  }
}

describe('traces and recordings of simulated nodes', () => {
  it('the traces of healthy nodes break no invariant', async () => {
    for (const { files } of await healthyRuns()) expect(brokenIn(files)).toEqual([]);
  });

  it('the traces of healthy nodes break no durability rule', async () => {
    for (const { files } of await healthyRuns()) {
      const checker = new DurabilityChecker();
      const traces = files.filter(({ name }) => name.endsWith('.trace.jsonl'));
      const events = traces.flatMap(({ text }) => parseTrace(text).events);
      expect(events.flatMap((event) => checker.feed(event) ?? [])).toEqual([]);
    }
  });

  it.each<[string, TraceInvariant, number]>([
    ['forgets-vote', 'oneVote', 3],
    ['length-before-term', 'leaderCompleteness', 83],
    ['keeps-tail', 'logMatching', 11],
    ['commit-index-assigned', 'commitMonotonic', 1],
  ])('the traces of nodes with the bug %s break the invariant %s', async (mutant, invariant, from) => {
    expect(await firstBroken(mutant, from, 60)).toContain(invariant);
  });

  it('replaying a Raft recording produces the same effects', async () => {
    for (const one of await healthyRuns()) expectSameEffects(one);
  });

  it('replaying a recording with batches produces the same effects', async () => {
    const one = await record({ seed: 12 });
    expect(one.files.some(({ text }) => text.includes('"more":'))).toBe(true);
    expectSameEffects(one);
  });

  it('replaying a recording of the registers produces the same effects', async () => {
    for (const seed of [11, 12, 13]) expectSameEffects(await record({ seed, algorithm: 'abd' }));
  });

  it('replaying a mutant node’s recording produces different effects', async () => {
    const mutant = findMutant('forgets-vote');
    expect(mutant).not.toBeNull();
    const { files } = await record({ seed: 3, mutant });
    const others = files
      .filter(({ name }) => name.includes('.recording.'))
      .flatMap(({ text }) => replay(text).others);
    expect(others.length).toBeGreaterThan(0);
  });

  it('recording does not change a run', async () => {
    for (const { result } of await healthyRuns()) {
      const options = { seed: result.seed, nodes: null, algorithm: 'raft', mutant: null } as const;
      expect((await run(options)).hash).toBe(result.hash);
    }
  });
});
