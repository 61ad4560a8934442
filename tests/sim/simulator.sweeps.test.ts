import { describe, expect, it } from 'vitest';
import { PROFILES } from '../../src/core/raft/profiles.ts';
import { findMutant } from '../../src/sim/mutants/catalog.ts';
import { run } from '../../src/sim/run.ts';
import { drawFaults } from '../../src/sim/common/schedule.ts';
import { seedOptionsOf, shrink, sweep } from '../../src/sim/sweep.ts';
import { createWorld, playWorld } from '../../src/sim/world/world-run.ts';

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
    const { failure } = await sweep({
      profile: 'released',
      from: 25,
      seeds: 400,
      nodes: null,
      algorithm: 'raft',
      mutant,
      onSeed: goOn,
    });
    expect(failure?.violation?.invariant).toBe('reads are not stale');
    const options = { seed: failure?.seed ?? 0, nodes: null, algorithm: 'raft', mutant } as const;
    const keep = await shrink(options, 'reads are not stale', goOn);
    expect(keep.length).toBeLessThan(drawFaults(options.seed, 'raft').length);
    expect((await run({ ...options, keep })).violation?.invariant).toBe('reads are not stale');
  });

  it('no invariant breaks in more than an hour of virtual time', async () => {
    const result = await sweep({ ...GATE_SWEEP, mutant: null });
    expect(result.failure?.violation).toBeUndefined();
    expect(result.shortcomings).toEqual([]);
    expect(result.virtualMs).toBeGreaterThan(3_600_000);
  });

  it('the same seeds fail if a sole voter commits before its hand-over is durable', async () => {
    const { failure } = await sweep({ ...GATE_SWEEP, mutant: findMutant('commit-during-hand-over') });
    expect(failure?.violation?.detail).toMatch(/could be elected without it after a crash$/);
  });

  it.each(['lab', 'room', 'registers'] as const)(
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
      const omitted = profile === 'lab' && { storesIdleCommitIndex: undefined };
      expect(Object.fromEntries(switches)).toEqual({
        ...PROFILES[profile === 'room' ? profile : 'lab'],
        ...omitted,
      });
    },
  );
});

// Each seed mixes cluster versions in another way.
it.each([
  [2, 'coordination', '0fdfd8612f5b8f94'],
  [13, 'raft', '593aa07b3445a244'],
  [29, 'raft', 'f8b48785d2629b9d'],
  [32, 'raft', 'f0cd799ad003a976'],
  // This seed has the rules of an app, as in release 0.5.0.
  [10_001, 'raft', '1f362d98b2d54887'],
] as const)(
  'seed %i of %s keeps its hash in a new cluster version, so that its links replay',
  async (seed, algorithm, hash) => {
    expect((await run({ seed, nodes: null, algorithm, mutant: null })).hash).toBe(hash);
  },
);

it.each([
  ['lab', 'c11c6351794caabe'],
  ['room', 'cec3e4e49334664d'],
] as const)('a seed of the %s profile has the same hash as in release 0.8.0', async (profile, hash) => {
  expect((await run({ seed: 3, nodes: null, algorithm: 'raft', profile, mutant: null })).hash).toBe(hash);
});

// Without catching up, the registers of these seeds never recover from the removals in their last phase.
it.each([
  [1, 'cfdce535888421b7'],
  [6, 'b2abf0e9cc9a6d22'],
])('abd seed %i recovers from removals during transfers, and keeps its hash', async (seed, hash) => {
  const result = await run({ seed, nodes: null, algorithm: 'abd', profile: 'lab', mutant: null });
  expect(result).toMatchObject({ violation: null, hash });
  expect(result.faults.get('remove-in-transfer')).toBeGreaterThan(0);
});

it('most abd seeds of a default sweep catch up under all their faults, as the lab’s tabs do', async () => {
  const seeds = [1, 2, 3, 4, 5].map((seed) =>
    seedOptionsOf(seed, { nodes: null, algorithm: 'abd', profile: 'shipped', mutant: null }),
  );
  const current = seeds.filter(({ profile }) => profile === 'registers');
  expect(current.length).toBeGreaterThan(2);
  let copies = 0;
  for (const options of current.slice(0, 2)) {
    const { violation, coverage } = await playWorld(
      createWorld({ ...options, algorithm: 'abd' }),
      options.seed,
    );
    expect(violation).toBeNull();
    copies += coverage.get('registers copied') ?? 0;
  }
  expect(copies).toBeGreaterThan(0);
});
