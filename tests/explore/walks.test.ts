import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { LOG } from '../../tools/explore/abd/driver.ts';
import type { History } from '../../tools/explore/abd/invariants.ts';
import { transitionsOf, type Protocol } from '../../tools/explore/explore.ts';
import { parseOptions } from '../../tools/explore/options.ts';
import { WALKS } from '../../tools/explore/plans.ts';
import type { RaftNode } from '../../tools/explore/raft/driver.ts';
import { walkFlags } from '../../tools/explore/run.ts';
import {
  idOf,
  Violation,
  withNames,
  type Event,
  type Model,
  type OperationKind,
} from '../../tools/explore/search/model.ts';
import { Cluster, violationOf } from '../../tools/explore/walk/cluster.ts';
import { RoundWalker } from '../../tools/explore/walk/round-walker.ts';
import { shrink } from '../../tools/explore/walk/shrink.ts';
import { Walker } from '../../tools/explore/walk/walker.ts';
import { kindsOf, runWalks, scenarioOf } from '../../tools/explore/walk/walks.ts';
import { step } from '../../src/core/raft/raft.ts';
import type { Rules } from '../../src/core/raft/rules.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';
import { findWorldMutant } from '../../src/sim/mutants/world-mutants.ts';
import { command } from './support.ts';
import { gateSample } from '../support/gate-sample.ts';

const stepsOf = (output: string) => output.match(/(?<=^ +\d+\. ).*/gm) ?? [];
const replayOf = (output: string) =>
  /^Replay: npm run explore -- (.*)$/m.exec(output)?.[1] ?? expect.fail(output);
const mutantOf = (parts: Partial<Mutant>): Mutant => ({ name: 'test', breaks: '', bug: '', ...parts });

/** A cluster that advances only when the test runs a step. */
function start(protocol: Protocol, members: string, mutant: Mutant | null = null) {
  const cluster = new Cluster(transitionsOf({ protocol, members }, mutant).model);
  const node = (name: string) => cluster.nodeOf({ kind: 'crash', at: name === LOG ? LOG : idOf(name) });
  const act = (name: string, kind: OperationKind, label?: string): void => {
    const choices = cluster.choices(node(name), kind);
    const choice = choices.find(
      (each) => label === undefined || withNames(cluster.model.labelOf(each)) === label,
    );
    cluster.start(kind, choice ?? expect.fail(`${name} cannot ${kind}`));
  };
  return {
    cluster,
    act,
    raft: (name: string) => (node(name) as RaftNode).raft,
    backlog: () => cluster.backlog.map(({ event, label }) => withNames(`${event.at} ${label}`)),
    heal: () => violationOf(() => cluster.heal())?.message ?? 'recovered',
  };
}

const involves = (name: string) => (event: Event) =>
  event.kind === 'message' && [event.at, event.from].includes(idOf(name));

describe('a failed random walk', () => {
  it.each(
    gateSample(2, [
      ['--protocol abd --members 3 --mutant abd-counts-copies', 'durability', 12],
      ['--protocol room --members 3 --mutant pre-vote-deadlock', 'liveness', 12],
      ['--protocol room --members 3 --mutant keeps-tail', 'log matching', 25],
      ['--protocol room --rounds --mutant takes-stale-read-index', 'linearizable reads', 25],
      ['--protocol abd --members 2+1 --mutant abd-majority-hands-over', 'liveness', 1],
    ]),
  )('is shrunk, and can be reproduced: %s', (flags, invariant, maxSteps) => {
    const { status, output } = command(`--walks 500 ${flags}`);
    expect(status).toBe(1);
    expect(output).toContain(`Violation of "${invariant}"`);
    const [beforeHealing = ''] = output.split('and the faults end.');
    expect(stepsOf(beforeHealing).length).toBeLessThanOrEqual(maxSteps);
    const again = command(replayOf(output));
    expect([again.status, stepsOf(again.output)]).toEqual([1, stepsOf(output)]);
    expect(again.output).toContain(`Violation of "${invariant}"`);
  });

  it('names its seed, and its steps pass once the bug is fixed', () => {
    const mutant = ' --mutant abd-majority-hands-over';
    const { output } = command(`--walks 500 --seed 7 --members 2+1${mutant}`);
    const walk =
      /^Shrunk from \d+ steps? of this walk: (.* --walks 1 .*)$/m.exec(output)?.[1] ?? expect.fail(output);
    expect(command(walk).output).toBe(output);
    expect(command(replayOf(output).replace(mutant, '')).status).toBe(0);
  });

  it.each(['commit-older-term', 'ack-before-durable', 'counts-stale-vote'])(
    'shrinks to a run that fails at its last step: %s',
    (name) => {
      const plan = { protocol: 'room', members: '3', count: 500, steps: 300, seed: 1 } as const;
      const mutant = findWorldMutant(name);
      const failure = runWalks(plan, mutant);
      if (failure.verdict !== 'violated') expect.fail('The walks found no violation.');
      const { model } = transitionsOf(plan, mutant);
      const events = shrink(model, failure.moves, failure.invariant).map(({ event }) => event);
      expect(events.length).toBeLessThan(Math.min(40, failure.moves.length));
      expect(violationOf(() => new Cluster(model).restore([], events))?.invariant).toBe(failure.invariant);
      expect(violationOf(() => new Cluster(model).restore([], events.slice(0, -1)))).toBeNull();
    },
  );

  it('keeps the right one of several similar messages while it shrinks', () => {
    const { act, cluster } = start('abd', '2');
    for (const kind of ['timeout', 'write', 'write', 'write'] as const) act('A', kind);
    const second = cluster.backlog.filter(({ label }) => label === 'registerQuery')[1] ?? expect.fail();
    cluster.deliver(second);
    const model: Model = {
      ...cluster.model,
      run: (node, event) =>
        isDeepStrictEqual(event, second.event)
          ? { events: [], facts: ['second'] }
          : cluster.model.run(node, event),
      record(history, fact) {
        if (fact !== 'second') cluster.model.record(history, fact);
        else if ((history as History).calls.length === 3)
          throw new Violation('test', 'the second of three arrives');
      },
    };
    expect(shrink(model, cluster.moves, 'test')).toEqual(cluster.moves.slice(1));
  });

  it('keeps a duplicate as a step that leaves its message in flight', () => {
    const { act, cluster } = start('abd', '2');
    act('A', 'write');
    cluster.duplicate(cluster.backlog.find(({ event }) => event.kind === 'message') ?? expect.fail());
    const transitions = transitionsOf({ protocol: 'abd', members: '2' }, null);
    const { steps } = scenarioOf(transitions, { moves: cluster.moves, invariant: 'test' });
    expect(steps.map((each) => each < 0)).toEqual([false, true]);
  });

  it('is reported even if the cluster fails while it starts', () => {
    const { status, output } = command('--walks 1 --members 1 --mutant own-write-not-awaited');
    expect(status).toBe(1);
    expect(output).toContain('while the cluster starts');
    expect(command(replayOf(output)).status).toBe(1);
  });
});

describe('random walks', () => {
  it.each(['room', 'abd'] as const)('use every operation of %s, and have the given length', (protocol) => {
    const kinds = kindsOf({ protocol });
    const { model } = transitionsOf({ protocol, members: '2+1' }, null);
    const walks = Array.from({ length: 40 }, (_, seed) => {
      const cluster = new Cluster(model);
      new Walker(cluster, kinds, seed).walk(100);
      return cluster.moves;
    });
    expect(new Set(walks.flat().flatMap(({ operation }) => operation ?? []))).toEqual(new Set(kinds));
    // Many bugs show only if some other operation does not interfere.
    for (const kind of kinds) {
      const without = walks.filter((moves) => moves.every(({ operation }) => operation !== kind));
      expect(without.length, kind).toBeGreaterThanOrEqual(8);
    }
    // An operation may follow the last message at once.
    expect(Math.max(...walks.map(({ length }) => length))).toBeLessThanOrEqual(101);
    expect(walks.filter(({ length }) => length >= 100).length).toBeGreaterThan(20);
  });

  it('check the disks as soon as a write is acknowledged, although no disk has changed', () => {
    const { act, cluster } = start('abd', '2', findWorldMutant('abd-volatile-replica'));
    act('A', 'write');
    expect(() => cluster.settle(({ kind }) => kind === 'disk')).toThrow('would miss an acknowledged value');
  });

  it('print how many were run when they pass', () => {
    const { status, output } = command('--walks 2 --members 2 --steps 20 --seed 5 --among write,campaign');
    expect(status).toBe(0);
    expect(output).toMatch(
      /^passed +\d+ steps +--protocol abd --members 2 --walks 2 --steps 20 --seed 5 --among write$/m,
    );
    expect(output).toContain('No violation in 6 random walks');
    expect(output).not.toContain('states');
  });

  it('do not pass if they are cut short, or if the cluster never starts', () => {
    const plan = { protocol: 'lab', members: '2', count: 5, steps: 10, seed: 1 } as const;
    expect(runWalks(plan, null, (walks) => (walks === 3 ? 'enough' : null))).toMatchObject({
      verdict: 'unfinished',
      reason: 'enough',
      walks: 3,
    });
    const stuck = mutantOf({ rules: () => ({ mayCommit: () => false }) });
    expect(runWalks(plan, stuck)).toMatchObject({ verdict: 'violated', invariant: 'liveness', walks: 0 });
    const { status, output } = command('--walks 100000 --time-limit 1ms');
    expect([status, output]).toEqual([3, expect.stringContaining('of 100000: the time limit is reached')]);
  });

  it('run with the searches by default, and --all runs ten times as many', () => {
    expect(parseOptions([])).toMatchObject({ walks: WALKS });
    expect(parseOptions(['--all'])).toMatchObject({
      walks: WALKS.map(({ count }) => ({ count: 10 * count })),
    });
    expect(parseOptions(['--members', '3'])).toMatchObject({ walks: [] });
    for (const walks of WALKS)
      expect(parseOptions(walkFlags(walks).split(' '))).toMatchObject({
        plan: [],
        walks: [{ ...walks, ...(walks.among && { among: kindsOf(walks) }) }],
      });
  });

  it('report when a mutant is in code that they do not run', () => {
    expect(command('--walks 1 --members 1 --mutant observer-reads-alone').output).toMatch(
      /^This bug needs observers/,
    );
  });

  it.each([
    ['--walks 0', 'Expected a number from 1'],
    ['--walks 1 --all', "'--walks <n>' cannot be used with option '--all'"],
    ['--walks 1 --operations 2', "'--walks <n>' cannot be used with option '--operations"],
    ['--members 3 --seed 2', '--seed needs --walks'],
    ['--rounds', '--rounds needs --walks'],
    ['--walks 1 --among duplicate', 'an operation other than duplicate'],
    ['--walks 1 --members 6', 'Expected 1 to 5'],
  ])('reject %s', (flags, message) => {
    expect(() => command(flags)).toThrow(message);
  });
});

it('walks in rounds give a leader the responses of its earlier terms, and stay within their length', () => {
  const late = new Set<string>();
  const mutant = mutantOf({
    step: (raft, inputs) => {
      for (const input of inputs)
        if (input.type === 'message' && raft.role === 'leader' && input.message.term < raft.term)
          late.add(input.message.type);
      return step(raft, inputs);
    },
  });
  const { model } = transitionsOf({ protocol: 'room', members: '3' }, mutant);
  for (let seed = 1; seed <= 60; seed += 1) {
    const cluster = new Cluster(model);
    new RoundWalker(cluster, ['campaign', 'write', 'read', 'crash'], seed).walk(600);
    expect(cluster.moves.length).toBeLessThanOrEqual(600);
  }
  expect([...late]).toEqual(expect.arrayContaining(['appendResponse', 'heartbeatResponse', 'voteResponse']));
});

describe('the model', () => {
  it('passes a busy node’s inputs to the core in one turn', () => {
    const { act, backlog } = start('room', '2');
    act('A', 'busy');
    act('A', 'write');
    expect(backlog()).toEqual([]);
    act('A', 'write');
    expect(backlog()).toEqual(['A disk', 'B appendRequest']);
  });

  it('describes the inputs that a busy node queues', () => {
    const { cluster } = start('abd', '2');
    const node = cluster.nodes[0] ?? expect.fail();
    const lines = (['busy', 'delete', 'read'] as const).map((kind) =>
      cluster.model.narrate(node, cluster.choices(node, kind)[0] ?? expect.fail()),
    );
    expect(lines).toEqual([
      'A becomes busy.',
      'A is asked to delete the value. It queues this input.',
      'A is asked to read. It handles its queued inputs in the same turn.',
    ]);
  });

  it.each([
    ['write', 3],
    ['repeatable', 4],
  ] as const)('commits a lost %s request only if the core may retry it', (kind, lastIndex) => {
    const { act, heal, raft } = start('room', '3');
    act('B', kind);
    expect([heal(), raft('C').appliedIndex]).toEqual(['recovered', lastIndex]);
  });

  it('elects a new leader early if the voters are notified that their leader has left', () => {
    const { act, cluster, raft } = start('room', '3');
    act('C', 'hurry');
    act('B', 'hurry');
    cluster.settle(involves('A'));
    expect([raft('B').role, raft('B').ticks]).toEqual(['leader', 0]);
  });

  it('lets a restarted ABD replica find the epoch that it had queued', () => {
    const { act, cluster, heal } = start('abd', '1+1');
    act('B', 'busy');
    act('Raft', 'change', 'B');
    cluster.settle();
    act('B', 'crash');
    expect(heal()).toBe('recovered');
  });
});

describe('healing', () => {
  it.each<[string, Partial<Rules>, [string, OperationKind, string?][]]>([
    ['no node leads', { isElected: () => false }, [['A', 'crash']]],
    ["A has not applied A's entry 4 of term 2", { mayCommit: () => false }, [['A', 'write']]],
    ["B has not applied A's entry 4 of term 2", { commitIndexAfterAppend: (own) => own }, [['A', 'write']]],
    ['B has not answered a read', { mayServeReads: () => false }, [['B', 'read']]],
  ])('fails if %s', (problem, broken, steps) => {
    let rules: Partial<Rules> = {};
    const { act, heal } = start('lab', '3', mutantOf({ rules: () => rules }));
    rules = broken;
    for (const each of steps) act(...each);
    expect(heal()).toBe(`ten election timeouts after the faults end, ${problem}`);
  });

  it('does not wait for a removed member', () => {
    const { act, cluster, heal, raft } = start('lab', '3');
    act('A', 'remove', JSON.stringify({ kind: 'change', changes: [{ kind: 'remove', id: 'C' }] }));
    cluster.settle(involves('C'));
    expect([heal(), raft('C').appliedIndex]).toEqual(['recovered', 3]);
  });

  it('fails if ABD answers no call', () => {
    const { heal } = start('abd', '2', mutantOf({ registerRules: { quorum: () => 3 } }));
    expect(heal()).toBe('after the faults end, A does not answer a call');
  });

  it('keeps a former ABD replica if the new epoch needs it', () => {
    const { act, cluster, heal } = start('abd', '1+3');
    act('Raft', 'change', 'A,B,C');
    cluster.settle(involves('C'));
    act('Raft', 'change', 'D');
    expect(heal()).toBe('recovered');
  });
});
