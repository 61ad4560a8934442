import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkDurability } from '../../tools/explore/abd/invariants.ts';
import { explore, topologyOf, transitionsOf, type Bounds } from '../../tools/explore/explore.ts';
import { checkRestart, record, type Fact, type History } from '../../tools/explore/raft/invariants.ts';
import { raftModel } from '../../tools/explore/raft/model.ts';
import { Fingerprints, Integers } from '../../tools/explore/search/compact.ts';
import { Freezer } from '../../tools/explore/search/frozen.ts';
import { idOf, type Event, type Model } from '../../tools/explore/search/model.ts';
import { Scheduler } from '../../tools/explore/search/scheduler.ts';
import { search } from '../../tools/explore/search/search.ts';
import { Transitions } from '../../tools/explore/search/transitions.ts';
import type { Rules } from '../../src/core/raft/rules.ts';
import { createRaft } from '../../src/core/raft/state.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';
import { configuration, id, logOf, options } from '../support/core-cluster.ts';

describe('the scheduler', () => {
  const sender = idOf('A');
  const receivers = [idOf('B'), idOf('C')];
  /** A write sends two messages to each of two nodes, which remember the order of their arrival. */
  const broadcast: Model<{ disk: object; received: unknown[] }> = {
    ids: [sender, ...receivers],
    setup: [],
    emptyHistory: {},
    hasStarted: () => true,
    createNode: () => ({ disk: {}, received: [] }),
    choices: () => [{ kind: 'action', at: sender, action: 'send' }],
    run: (node, event) => {
      if (event.kind === 'message') node.received.push(event.message);
      const targets = event.kind === 'action' ? receivers : [];
      const events = targets.flatMap((at) =>
        [1, 2].map((message): Event => ({ kind: 'message', from: sender, at, message })),
      );
      return { events, facts: [] };
    },
    record: () => undefined,
    checkDisks: () => undefined,
    narrate: () => '',
    labelOf: () => '',
    isReliable: () => false,
    heal: () => undefined,
  };

  it('delivers a message that is queued after one that the receiver ignores', () => {
    const run: typeof broadcast.run = (node, event) =>
      event.kind === 'message' && event.message === 1
        ? { events: [], facts: [] }
        : broadcast.run(node, event);
    const channels = { slow: Infinity, isOrdered: true };
    const scheduler = new Scheduler(new Transitions({ ...broadcast, run }), ['write'], channels);
    expect(search(scheduler, () => null).states).toBe(1 + 3 * 3);
  });

  it('counts a link with several held messages as one slow link', () => {
    // Each of the two writes goes to a different receiver.
    const model: typeof broadcast = {
      ...broadcast,
      choices: (_node, _kind, request) => [{ kind: 'action', at: sender, action: receivers[request % 2] }],
      run: (node, event) => {
        const { events, facts } = broadcast.run(node, event);
        return { events: events.filter(({ at }) => event.kind === 'action' && at === event.action), facts };
      },
    };
    const scheduler = new Scheduler(new Transitions(model), ['write', 'write'], { slow: 2, isOrdered: true });
    expect(search(scheduler, () => null).states).toBe(1 + 3 + 3 * 3);
  });

  // A receiver has nothing, 1, or 1 and 2. With reordering, it can also have 2, or 2 and 1.
  it.each([
    { slow: 0, isOrdered: false, after: 1 },
    { slow: 1, isOrdered: true, after: 1 + 2 * 2 },
    { slow: 1, isOrdered: false, after: 1 + 2 * 4 },
    { slow: 2, isOrdered: false, after: 5 * 5 },
    { slow: Infinity, isOrdered: true, after: 3 * 3 },
    { slow: Infinity, isOrdered: false, after: 5 * 5 },
  ])(
    'reaches $after states after a broadcast (slow: $slow, ordered: $isOrdered)',
    ({ after, ...channels }) => {
      const scheduler = new Scheduler(new Transitions(broadcast), ['write'], channels);
      expect(search(scheduler, () => null)).toEqual({ verdict: 'passed', states: 1 + after });
    },
  );
});

it.each(['room', 'abd'] as const)(
  'the cache of earlier scenarios does not change a search of %s',
  (protocol) => {
    const bounds: Bounds = {
      protocol,
      members: '2',
      operations: ['write', 'crash'],
      slow: Infinity,
      isOrdered: false,
    };
    const transitions = transitionsOf(bounds, null);
    search(new Scheduler(transitions, ['write', 'read'], bounds), () => null);
    const { states } = search(new Scheduler(transitions, ['write', 'crash'], bounds), () => null);
    expect(states).toBe(explore(bounds).states);
  },
);

it('a bug that depends on the order of member ids is found', () => {
  const mutant: Mutant = {
    name: 'constant-counter',
    breaks: 'linearizability',
    bug: 'only the writer orders the tags',
    registerRules: { nextTag: (_, writer, operation) => ({ counter: 1, writer, operation }) },
  };
  const bounds = { protocol: 'abd', members: '2', operations: 3, slow: 0, isOrdered: true } as const;
  expect(explore(bounds, mutant)).toMatchObject({ invariant: mutant.breaks });
});

it.each<[string, Partial<Rules>]>([
  ['the cluster commits nothing, even without faults', { mayCommit: () => false }],
  ['the nodes exchange messages without end', { nextIndexAfterRejection: (_, rejected) => rejected + 1 }],
])('a search reports a liveness violation if %s', (reason, rules) => {
  const mutant = { name: 'stuck', breaks: 'liveness', bug: reason, rules: () => rules };
  const bounds = {
    protocol: 'lab',
    members: '3',
    operations: ['campaign', 'write'],
    slow: 1,
    isOrdered: false,
  } as const;
  expect(explore(bounds, mutant)).toMatchObject({ verdict: 'violated', invariant: 'liveness' });
});

it('values are interned as the same object if and only if they are equal, and are restored unchanged', () => {
  const { tree } = fc.letrec<{ tree: unknown }>((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(0, 1, null, 'ab', 'ac', true),
      fc.array(tie('tree'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('a', 'b', 'type'), tie('tree'), { maxKeys: 2, noNullPrototype: true }),
    ),
  }));
  const freezer = new Freezer();
  const property = fc.property(tree, tree, (a, b) => {
    const first = freezer.freeze([a]);
    const second = freezer.freeze([b], first);
    expect(second.thaw()).toEqual([b]);
    expect(second).toBe(freezer.freeze(structuredClone([b])));
    expect(second === first).toBe(JSON.stringify(a) === JSON.stringify(b));
  });
  fc.assert(property, { seed: 1, numRuns: 1000 });
});

it('the compact collections lose nothing as they grow', () => {
  const numbers = Array.from({ length: 50_000 }, (_, at) => at);
  const queue = new Integers();
  const seen = new Fingerprints();
  for (const number of numbers) queue.push(number);
  expect(numbers.every((number) => queue.take() === number)).toBe(true);
  expect(numbers.every((number) => seen.add([number >> 8, number & 255]))).toBe(true);
  expect(numbers.some((number) => seen.add([number >> 8, number & 255]))).toBe(false);
});

// With a mutant, the durability check usually fails before these do.
describe('the invariants reject', () => {
  const log = (...terms: number[]) => logOf(configuration('AB'), ...terms);
  const empty = (): History => ({ committed: [], leaders: {}, calls: {} });
  const at = id('B');
  const result = { outcome: 'ok', index: 2, term: 1, value: new Uint8Array() } as const;

  it.each<[string, Fact]>([
    ['applies entry 2 of term 2, but a different', { kind: 'applied', at, term: 2, entries: log(2) }],
    [
      'leads without the committed entry 2',
      { kind: 'elected', at, term: 3, log: { snapshot: null, entries: log(2) } },
    ],
    [
      'acknowledges a write that is not committed',
      { kind: 'replied', at, request: 7, result, appliedIndex: 2 },
    ],
  ])('a node that %s', (message, fact) => {
    const history = empty();
    record(history, { kind: 'called', request: 7, isRead: false });
    record(history, { kind: 'applied', at: id('A'), term: 1, entries: log(1) });
    expect(() => record(history, fact)).toThrow(message);
  });

  it.each([
    ['before a common entry', log(2, 3)],
    ['in the content of an entry', logOf(configuration('A'), 1, 3)],
  ])('logs that differ %s', (_, other) => {
    const nodes = [log(1, 3), other].map((entries) =>
      createRaft(options('A'), { hardState: null, snapshot: null, entries }),
    );
    expect(() => checkRestart(nodes, empty())).toThrow('differ up to entry');
  });
});

it('a stale ABD replica violates durability only until it seals its epoch', () => {
  const latest = { tag: { counter: 1, writer: id('B'), operation: 1 }, value: '7' };
  const history = {
    calls: [],
    epochs: [{ number: 1, replicas: [id('A')], ready: [id('A')], previous: null }],
    latest,
  };
  const check = (sealed: number) =>
    checkDurability(() => ({ state: { ready: 1, sealed }, registers: [] }), history);
  expect(() => check(0)).toThrow('would miss an acknowledged value (7)');
  expect(() => check(1)).not.toThrow();
});

it('the lab uses the topology’s voter count as its target, so that it does not promote learners', () => {
  const { raft } = raftModel('lab', topologyOf('1+2'), null).createNode(idOf('A'));
  expect(raft.options.targetVoters).toBe(1);
});

it('a completed leadership transfer is not mistaken for an uncommitted write', () => {
  const bounds: Bounds = {
    protocol: 'room',
    members: '2',
    operations: ['transfer'],
    slow: 1,
    isOrdered: true,
  };
  expect(explore(bounds).verdict).toBe('passed');
});
