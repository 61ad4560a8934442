import { describe, expect, it } from 'vitest';
import { PROFILES } from '../../src/core/raft/profiles.ts';
import { findMutant } from './catalog.ts';
import { ALL_WORKLOADS, run } from './run.ts';
import { drawFaults } from '../../src/sim/common/schedule.ts';
import { seedOptionsOf, shrink, sweep } from '../../src/sim/sweep.ts';
import { createWorld } from '../../src/sim/world/world-run.ts';

const goOn = (): boolean => true;

const GATE_SWEEP = {
  profile: 'shipped',
  from: 9955,
  seeds: 66,
  nodes: null,
  algorithm: null,
  onSeed: goOn,
} as const;

describe('the simulator', () => {
  it('repeats the same run for the same seed, with or without a listener', async () => {
    for (const seed of [3, 4, 5]) {
      const options = seedOptionsOf(seed, { nodes: null, algorithm: null, profile: 'shipped', mutant: null });
      const lines: string[] = [];
      const first = await run(options);
      const again = await run({ ...options, narrate: (line) => lines.push(line) });
      expect(again.hash).toBe(first.hash);
      expect(again.steps).toBe(first.steps);
      expect(lines.length).toBeGreaterThan(1000);
    }
  });

  it('produces a different run for a different seed', async () => {
    const hashes = new Set<string>();
    for (const seed of [7, 8, 9])
      hashes.add((await run({ seed, nodes: null, algorithm: 'raft', mutant: null })).hash);
    expect(hashes.size).toBe(3);
  });

  it.each([true, false])(
    'skips a fault’s scheduled restart only if the node has crashed permanently: %s',
    async (isForGood) => {
      const faults = [{ kind: 'flicker', atMs: 2000, forMs: 20_000, pick: 0, strength: 1 }] as const;
      const world = createWorld({ seed: 1, nodes: 3, algorithm: 'raft', mutant: null, faults });
      const down = () => world.members().find(({ isUp }) => !isUp);
      for (let at = 2000; at < 22_000 && down() === undefined; at += 5) await world.runUntil(at);
      const node = down() ?? expect.fail('the fault has crashed no node');
      const { incarnation } = node;
      if (isForGood) node.crashForGood();
      await world.runUntil(world.scheduler.now + 100);
      expect(node.incarnation === incarnation).toBe(isForGood);
    },
  );

  it('a member that joins during the liveness phase gets the state before it serves a watch', async () => {
    const lines: string[] = [];
    const options = { seed: 590_324, nodes: 3, algorithm: 'coordination', mutant: null } as const;
    const { violation } = await run({ ...options, narrate: (line) => lines.push(line) });
    expect(lines.join('\n')).toMatch(/ (\w+) stays in trouble[^]* \1 loses its disk/);
    expect(violation).toBeNull();
  });

  it('a mutant breaks its invariant, and fewer faults suffice after shrinking', async () => {
    const mutant = findMutant('read-without-quorum');
    const { failure } = await sweep(ALL_WORKLOADS, {
      profile: 'lab',
      from: 25,
      seeds: 400,
      nodes: null,
      algorithm: 'raft',
      mutant,
      onSeed: goOn,
    });
    expect(failure?.violation?.invariant).toBe('reads are not stale');
    const options = { seed: failure?.seed ?? 0, nodes: null, algorithm: 'raft', mutant } as const;
    const keep = await shrink(ALL_WORKLOADS, options, 'reads are not stale', goOn);
    expect(keep.length).toBeLessThan(drawFaults(options.seed, 'raft').length);
    expect((await run({ ...options, keep })).violation?.invariant).toBe('reads are not stale');
  });

  it('no invariant breaks in more than an hour of virtual time', async () => {
    const result = await sweep(ALL_WORKLOADS, { ...GATE_SWEEP, mutant: null });
    expect(result.failure?.violation).toBeUndefined();
    expect(result.shortcomings).toEqual([]);
    expect(result.virtualMs).toBeGreaterThan(3_600_000);
  });

  it('the same seeds fail if a sole voter commits before its hand-over is durable', async () => {
    const { failure } = await sweep(ALL_WORKLOADS, {
      ...GATE_SWEEP,
      mutant: findMutant('commit-during-hand-over'),
    });
    expect(failure?.violation?.detail).toMatch(/could be elected without it after a crash$/);
  });

  it.each(['lab', 'room'] as const)(
    'the nodes of a seed have the Raft options of the %s profile',
    (profile) => {
      const [node] = createWorld({
        seed: 10_001,
        nodes: 3,
        algorithm: 'raft',
        profile,
        mutant: null,
      }).members();
      const switches = Object.entries(node?.raft.options ?? {}).filter(([, value]) => value === true);
      expect(Object.fromEntries(switches)).toEqual(PROFILES[profile]);
    },
  );
});

// If a hash changes, links to seeds no longer replay. Raise the version letter in `src/sim/steered/link.ts`.
it.each([
  ['lab', '70108106c8cca37e'],
  ['room', 'cec3e4e49334664d'],
] as const)('a seed of the %s profile keeps its hash', async (profile, hash) => {
  expect((await run({ seed: 3, nodes: null, algorithm: 'raft', profile, mutant: null })).hash).toBe(hash);
});

// Without catching up, the registers of these seeds never recover from the removals in their last phase.
it.each([11, 14])('abd seed %i recovers from removals during transfers', async (seed) => {
  const { violation, faults, coverage } = await run({ seed, nodes: null, algorithm: 'abd', mutant: null });
  expect(violation).toBeNull();
  expect(faults.get('remove-in-transfer')).toBeGreaterThan(0);
  expect(coverage.get('registers copied')).toBeGreaterThan(0);
});
