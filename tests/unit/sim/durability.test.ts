import { expect, it } from 'vitest';
import type { InitialState } from '../../../src/core/raft/interface.ts';
import type { LogEntry } from '../../../src/core/raft/log-entry.ts';
import { electableWithout } from '../../../src/sim/invariants/durability.ts';
import { configuration, id, logOf } from '../../support/core-cluster.ts';

function diskOf(entries: LogEntry[], commitIndex: number) {
  const image: InitialState = {
    hardState: { term: 1, votedFor: null, commitIndex },
    snapshot: null,
    entries,
  };
  return { image, holds: (index: number) => index <= entries.length };
}

it('a demoted voter is electable until its disk shows that the demotion is committed', () => {
  const before = logOf(configuration('A', 'B'));
  const payload = { kind: 'configuration', configuration: configuration('B', 'A') } as const;
  const disks = (commitIndex: number) =>
    new Map([
      [id('A'), diskOf([...before, { index: 2, term: 1, payload }], commitIndex)],
      [id('B'), diskOf(before, 1)],
    ]);
  expect(electableWithout(3, 1, disks(1))).toBe(id('A'));
  expect(electableWithout(3, 1, disks(2))).toBeNull();
});
