import { describe, expect, it } from 'vitest';
import { voters } from '../../src/core/raft/configuration.ts';
import type { Rules } from '../../src/core/raft/rules.ts';
import { electableWithout } from '../../src/sim/invariants/durability.ts';
import { run } from './run.ts';
import { configuration, id, logOf } from '../support/core-cluster.ts';

it.each([1, 2, 3, 4, 5, 6])('an entry survives a crash of %i voters unless a majority lacks it', (count) => {
  const names = 'ABCDEF'.slice(0, count);
  for (let holders = 0; holders <= count; holders += 1) {
    const disks = Array.from(`${names}L`, (name, at) => {
      const entries = logOf(configuration(names, 'L'), ...(at < holders ? [1] : []));
      const image = { hardState: null, snapshot: null, entries };
      return [id(name), { image, holds: (index: number) => index <= entries.length }] as const;
    });
    expect(electableWithout(2, 1, new Map(disks)) !== null, `${holders}`).toBe(2 * (count - holders) > count);
  }
});

/** This rule is correct for an odd number of voters. */
const HALF_COMMITS: Partial<Rules> = {
  quorumIndex: (current, matchIndexOf) => {
    const indexes = voters(current).map((voter) => matchIndexOf(voter));
    return indexes.sort((a, b) => a - b)[Math.floor(indexes.length / 2)] ?? 0;
  },
};

describe.each([2, 4, 6])('a simulated cluster of %i voters', (nodes) => {
  it('is caught if half of them commit an entry', async () => {
    const mutant = { name: 'half-commits', breaks: '', bug: '', rules: () => HALF_COMMITS };
    const { violation } = await run({ seed: 1, nodes, algorithm: 'raft', mutant, faults: [] });
    expect(violation?.invariant).toBe('committed is durable on a majority');
  });

  it('keeps every invariant with the real rules', async () => {
    const { violation, acknowledged } = await run({
      seed: 1,
      nodes,
      algorithm: 'raft',
      mutant: null,
      faults: [],
    });
    expect(violation).toBeNull();
    expect(acknowledged).toBeGreaterThan(0);
  });
});
