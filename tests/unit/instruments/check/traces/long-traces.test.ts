import { describe, expect, it } from 'vitest';
import { Column } from '../../../../../src/instruments/check/traces/column.ts';
import { Recent } from '../../../../../src/instruments/check/traces/recent.ts';
import { TraceInvariants } from '../../../../../src/instruments/check/traces/trace-invariants.ts';
import { RaftRun, type ModelNode } from '../../../../support/raft-run.ts';

const entries = (count: number, term = 1): number[] => Array<number>(count).fill(term);

/** Plays a script on three nodes, and lists the invariants that are violated, or were checked only in part. */
function outcomeOf(
  script: (run: RaftRun, a: ModelNode, b: ModelNode, c: ModelNode) => void,
  invariants = new TraceInvariants(),
): Record<string, string> {
  const run = new RaftRun(1, 0);
  script(run, run.join('A'), run.join('B'), run.join('C'));
  for (const event of run.events) invariants.feed(event);
  return Object.fromEntries(
    invariants.verdicts().flatMap(({ invariant, verdict, isPartial }) => {
      if (verdict === 'violated') return [[invariant, verdict]];
      return isPartial ? [[invariant, 'partial']] : [];
    }),
  );
}

describe('the latest entries are compared', () => {
  it.each([
    ['a merged trace', false, 100_000],
    ['a live view', true, 10_000],
  ])('in %s', (_, isSampled, kept) => {
    const outcome = outcomeOf((run, a, b) => {
      run.append(a, entries(2 * kept));
      b.log.length = kept;
      b.log[kept - 1] = 1;
      run.append(b, [1], 7);
    }, new TraceInvariants(isSampled));
    expect(outcome).toEqual({ logMatching: 'violated' });
  });

  it.each([19, 20, 25, 30, 95])('after a node has caught up on a log of %i entries', (length) => {
    for (const index of [length - 9, length]) {
      const commands = outcomeOf(
        (run, a, b) => {
          run.append(a, entries(length));
          run.append(b, entries(index - 1));
          run.append(b, [1], 7);
        },
        new TraceInvariants(false, 10),
      );
      expect(commands).toEqual({ logMatching: 'violated' });
      const commits = outcomeOf(
        (run, a, b) => {
          run.append(a, entries(length));
          run.commit(a, length);
          run.append(b, [...entries(index - 1), 2]);
          run.commit(b, index);
        },
        new TraceInvariants(false, 10),
      );
      expect(commits['stateMachineSafety']).toBe('violated');
    }
  });
});

describe('a verdict is partial if the checker has discarded what it needs:', () => {
  it.each([
    [10, { logMatching: 'partial', stateMachineSafety: 'partial' }],
    [11, { logMatching: 'violated', stateMachineSafety: 'violated' }],
  ])('entry %i of 20, if it keeps 10', (index, expected) => {
    const outcome = outcomeOf(
      (run, a, b, c) => {
        run.append(a, entries(20));
        run.commit(a, 20);
        run.record(b, { kind: 'append', first: index, prevTerm: 1, terms: [1], digests: [0] });
        run.record(c, { kind: 'append', first: index, prevTerm: 1, terms: [2], digests: [0] });
        run.commit(c, index);
      },
      new TraceInvariants(false, 10),
    );
    expect(outcome).toEqual(expected);
  });

  it('nothing, if the nodes keep up with each other', () => {
    const outcome = outcomeOf(
      (run, a, b) => {
        for (let length = 10; length <= 100; length += 10)
          for (const node of [a, b]) {
            run.append(node, entries(10));
            run.commit(node, length);
          }
      },
      new TraceInvariants(false, 10),
    );
    expect(outcome).toEqual({});
  });

  it.each([
    [15, { leaderCompleteness: 'violated' }],
    [16, { leaderCompleteness: 'partial' }],
  ])('an election that is followed by %i others before a deposed leader commits', (later, expected) => {
    const outcome = outcomeOf((run, a, b, c) => {
      run.takeRole(a, 'leader', 1);
      run.append(a, [1]);
      run.append(c, [1]);
      run.takeRole(b, 'leader', 2);
      for (let term = 3; term < 3 + later; term += 1) run.takeRole(c, 'leader', term);
      run.commit(a, 1);
    });
    expect(outcome).toEqual(expected);
  });

  it('nothing, if the discarded elections are not later than the commit', () => {
    const outcome = outcomeOf((run, a, _, c) => {
      run.takeRole(a, 'leader', 1);
      run.append(a, [1]);
      run.append(c, [1]);
      for (let term = 2; term <= 17; term += 1) run.takeRole(c, 'leader', term);
      run.commit(a, 1);
    });
    expect(outcome).toEqual({});
  });

  it.each([
    [1000, { leaderCompleteness: 'violated' }],
    [1001, { leaderCompleteness: 'partial' }],
  ])('the first of a new leader’s %i entries, when a deposed leader commits', (length, expected) => {
    const outcome = outcomeOf((run, a, b) => {
      run.takeRole(a, 'leader', 2);
      run.append(a, [2]);
      run.append(b, entries(length));
      run.takeRole(b, 'leader', 3);
      run.commit(a, 1);
    });
    expect(outcome).toEqual(expected);
  });

  describe('the start of a node’s own log', () => {
    const diverge = (run: RaftRun, a: ModelNode, b: ModelNode, far: number): void => {
      run.append(a, [2]);
      run.takeRole(a, 'follower', 2);
      run.commit(a, 1);
      run.append(b, [1]);
      run.record(b, { kind: 'append', first: far, prevTerm: 1, terms: [1], digests: [0] });
    };

    it.each([
      [262_143, { stateMachineSafety: 'violated' }],
      [262_144, { leaderCompleteness: 'partial', stateMachineSafety: 'partial' }],
    ])('at a commit, if the log ends at %i', (far, expected) => {
      const outcome = outcomeOf((run, a, b) => {
        diverge(run, a, b, far);
        run.commit(b, 1);
      });
      expect(outcome).toEqual(expected);
    });

    it.each([
      [262_143, { leaderCompleteness: 'violated' }],
      [262_144, { leaderCompleteness: 'partial' }],
    ])('at an election, if the log ends at %i', (far, expected) => {
      const outcome = outcomeOf((run, a, b) => {
        diverge(run, a, b, far);
        run.takeRole(b, 'leader', 3);
      });
      expect(outcome).toEqual(expected);
    });

    it('is not needed for later commits, nor after a snapshot has replaced the log', () => {
      const outcome = outcomeOf((run, a, b) => {
        diverge(run, a, b, 300_000);
        run.record(b, { kind: 'commit', from: 299_999, to: 300_000, term: 3 });
        run.record(b, { kind: 'snapshot', index: 400_000, term: 3, origin: 'installed' });
        run.record(b, { kind: 'commit', from: 300_000, to: 400_000, term: 3 });
        run.takeRole(b, 'leader', 4);
      });
      expect(outcome).toEqual({});
    });
  });
});

it.each([4095, 4096, 4097, 8192])('entry %i of a long commit is compared', (index) => {
  const outcome = outcomeOf((run, a, b) => {
    run.append(a, entries(index));
    run.commit(a, index);
    run.append(b, [...entries(index - 1), ...entries(100, 2)]);
    run.commit(b, index + 100);
  });
  expect(outcome).toEqual({ stateMachineSafety: 'violated' });
});

it('at most 20 violations of an invariant are listed, and they do not hide those of another', () => {
  const invariants = new TraceInvariants();
  outcomeOf((run, a, b) => {
    run.append(a, entries(30));
    run.append(b, entries(30), 7);
    for (const node of [a, b]) run.takeRole(node, 'leader', 1);
  }, invariants);
  expect(invariants.verdicts().map(({ violations }) => violations.length)).toEqual([1, 0, 20, 0, 0, 0]);
  expect(invariants.found).toHaveLength(21);
});

it('a column returns what was set, across its chunks, until it is cleared', () => {
  const indexes = [12_288, 0, 4095, 4096, 4097, 8191, 8192];
  for (const from of [...indexes, 20_000]) {
    const column = new Column();
    for (const index of indexes) column.set(index, index);
    column.clearFrom(from);
    const left = indexes.filter((index) => index < from).sort((a, b) => a - b);
    expect([...column.within(0, 1e9)].flatMap((index) => column.get(index) ?? [])).toEqual(left);
  }
  const column = new Column();
  for (const index of [4096, 1]) column.set(index, 0);
  expect([...column.within(4094, 4097)]).toEqual([4094, 4095, 4096, 4097]);
  expect([...column.within(8190, 9000)]).toEqual([8190, 8191]);
  column.set(1e6, 5);
  column.set(2, 5);
  expect([1, 2, 1e6].map((index) => column.get(index))).toEqual([null, 5, null]);
});

it('a map of recent entries keeps the highest indexes, and its size is bounded', () => {
  const recent = new Recent<string>(2);
  for (const index of [100, 9, 20, 20, 3, 9, 1]) recent.set(index, `${index}`);
  expect(recent.firstKept).toBe(10);
  recent.set(10, 'first');
  expect([...recent]).toEqual([
    [100, '100'],
    [20, '20'],
    [10, 'first'],
  ]);
});
