import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findMutant } from './catalog.ts';
import { ALL_WORKLOADS, run } from './run.ts';
import { ROUND_TRIPS } from './scenarios/waits/limits.ts';
import { sweep } from '../../src/sim/sweep.ts';

const runSeed = (seed: number) => run({ seed, nodes: null, algorithm: 'tabs', rooms: 'own', mutant: null });

it.each([1, 2])('simulated tabs satisfy the library’s guarantees with seed %i', async (seed) => {
  const { violation, acknowledged } = await runSeed(seed);
  expect(violation).toBeNull();
  expect(acknowledged).toBeGreaterThan(50);
});

it('simulated tabs satisfy the guarantees of actions, and the run is deterministic', async () => {
  const first = await runSeed(7);
  expect(first.violation).toBeNull();
  expect(await runSeed(7)).toEqual(first);

  // Any change of timing alters what one seed reaches, so the next seeds with actions may supply the rest.
  const wanted = ['action done', 'action rejected', 'timer fired', 'update got its turn'];
  let missing = wanted.filter((event) => !first.coverage.has(event));
  for (let seed = 8; seed <= 12 && missing.length > 0; seed += 1) {
    const { violation, coverage } = await runSeed(seed);
    expect(violation).toBeNull();
    missing = missing.filter((event) => !coverage.has(event));
  }
  expect(missing).toEqual([]);
});

it('an actions simulation detects a new executor that forgets which receipts were deleted', async () => {
  const mutant = findMutant('takeover-forgets-receipts');
  const { failure } = await sweep(ALL_WORKLOADS, {
    profile: 'room',
    from: 7,
    seeds: 6,
    nodes: null,
    algorithm: 'tabs',
    mutant,
    onSeed: () => true,
  });
  expect(failure?.violation?.invariant).toBe('each executor knows which receipts were deleted');
});

const playDays = (seed: number) => run({ seed, nodes: null, algorithm: 'days', rooms: 'own', mutant: null });

it('a room satisfies the guide’s guarantees for several days, and the run is deterministic', async () => {
  const first = await playDays(2);
  expect([first.violation, first.coverage.get('morning')]).toEqual([null, 2]);
  expect(await playDays(2)).toEqual(first);
});

it('guests stay within their permissions as invitations change, and the run is deterministic', async () => {
  const play = () => run({ seed: 2, nodes: null, algorithm: 'guests', rooms: 'own', mutant: null });
  const first = await play();
  expect(first.violation).toBeNull();
  expect([...first.coverage.keys()]).toEqual(
    expect.arrayContaining(['guest action done', 'guest moved', 'guest revoked', 'intruder refused']),
  );
  expect(await play()).toEqual(first);
});

it('calls complete promptly after faults, and the run is deterministic', async () => {
  const play = () => run({ seed: 3, nodes: null, algorithm: 'waits', rooms: 'own', mutant: null });
  const first = await play();
  expect(first.violation).toBeNull();
  expect(first.acknowledged).toBeGreaterThan(50);
  expect(await play()).toEqual(first);
});

it('the round-trip counts in the manual match the simulator’s limits', () => {
  const manual = readFileSync(new URL('../../docs/library-reference.md', import.meta.url), 'utf8');
  const rows = [...manual.matchAll(/^\| \*\*(\w+)\*\*.* \| (\d+) \| (\d*) ?\|$/gm)];
  const column = (at: number): Record<string, number> =>
    Object.fromEntries(
      rows.filter((row) => row[at] !== '').map((row) => [row[1] ?? '', Number(row[at])] as const),
    );
  expect({ member: column(2), guest: column(3) }).toEqual(ROUND_TRIPS);
});
