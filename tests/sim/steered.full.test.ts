import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { findMutant } from './catalog.ts';
import { run } from './run.ts';
import { findNode } from '../../src/sim/steered/actor.ts';
import { linkOf, scriptIn } from '../../src/sim/steered/link.ts';
import { MAX_RUN_MS, type Act, type Script, type Setup } from '../../src/sim/steered/script.ts';
import { SteeredTimeline } from '../../src/sim/steered/timeline.ts';
import { withNames } from '../../src/sim/world/world.ts';

const FREE: Setup = { kind: 'free', seed: 1, nodes: 3, load: 'none', mutant: null };
const LOCKS: Setup = { kind: 'seed', seed: 220, nodes: null, algorithm: 'coordination', mutant: null };
const nextTask = () => new Promise<void>((resolve) => setImmediate(resolve));

/** Everything that a person can see of the present, and what the nodes have on disk. */
function stateOf({ run: { world, position, actor, counts, violation } }: SteeredTimeline) {
  const nodes = world.members().map(({ id, raft, isUp, disk, machine, driver }) => ({
    id,
    isUp,
    role: raft.role,
    term: raft.term,
    commitIndex: raft.commitIndex,
    isPaused: driver.isPaused,
    log: raft.log.range(raft.log.firstIndex, raft.log.lastIndex).map(({ term }) => term),
    stored: [disk.image.hardState, disk.image.entries.length, [...disk.image.registers]],
    state: machine.snapshot(),
  }));
  const flights = [...world.network.flights.values()].map(({ id, arrivesAt }) => [id, arrivesAt]);
  return structuredClone({
    position,
    hash: world.hash.digest(),
    nodes,
    flights,
    rules: actor.rules,
    counts,
    violation,
  });
}

async function opened(link: string): Promise<SteeredTimeline> {
  const script = scriptIn(link);
  if (typeof script === 'string') throw new Error(`${link} is ${script}`);
  const { setup, steps, at } = script;
  const timeline = new SteeredTimeline(setup, steps);
  await timeline.seek({ events: at[0], ms: at[1] });
  return timeline;
}

describe('an interactively controlled simulation', () => {
  test.for([1, 2, 3])(
    'of seed %i has the same trace hash as on the command line, at any pace',
    async (seed) => {
      const algorithm = (['raft', 'abd', 'coordination'] as const)[seed % 3] ?? 'raft';
      const { hash, steps, virtualMs } = await run({ seed, nodes: null, algorithm, mutant: null });
      const timeline = new SteeredTimeline({ kind: 'seed', seed, nodes: null, algorithm, mutant: null }, [], {
        onSlice: nextTask,
      });
      while (timeline.run.position[1] < 20_000 && !timeline.run.isOver)
        await timeline.advance({ ms: 20_000, until: 'message' });
      await timeline.seek({ events: steps, ms: virtualMs });
      expect(timeline.script).toMatchObject({ hash, at: [steps, virtualMs] });
    },
  );

  test('stops at the same mutant violation as the command line, and its link opens that point', async () => {
    const setup = {
      kind: 'seed',
      seed: 1,
      nodes: null,
      algorithm: 'raft',
      mutant: 'ack-before-durable',
    } as const;
    const { violation, hash } = await run({ ...setup, mutant: findMutant(setup.mutant) });
    const timeline = new SteeredTimeline(setup);
    await timeline.advance({ ms: MAX_RUN_MS });
    expect(violation).toMatchObject({ about: { index: expect.any(Number) as unknown } });
    // The page puts the members' names in when it shows the detail.
    const found = timeline.run.violation;
    expect({ ...found, detail: withNames(found?.detail ?? '') }).toEqual(violation);
    expect(stateOf(timeline)).toMatchObject({ hash });
    expect(stateOf(await opened(linkOf(timeline.script)))).toEqual(stateOf(timeline));
  });
});

describe('the invariant checker discards old entries', () => {
  test.for([4, 5])('without changing the run of seed %i or reporting a false violation', async (seed) => {
    const setup = { kind: 'seed', seed, nodes: null, algorithm: 'raft', mutant: null } as const;
    const { hash, steps, virtualMs } = await run(setup);
    const timeline = new SteeredTimeline(setup);
    const { invariants } = timeline.run.world;
    timeline.run.traceFromMs = Infinity;
    timeline.run.onStep = () => {
      if (invariants.commitIndex > invariants.firstKept) invariants.forgetBefore(invariants.commitIndex);
    };
    await timeline.advance({ events: steps, ms: virtualMs });
    expect(invariants.firstKept).toBeGreaterThan(0);
    expect(stateOf(timeline)).toMatchObject({ hash, violation: null });
  });

  test('during long free play, and a node that was down throughout still catches up', async () => {
    const timeline = new SteeredTimeline({ ...FREE, load: 'raft' });
    const { world } = timeline.run;
    timeline.run.traceFromMs = Infinity;
    await timeline.advance({ ms: 10_000 });
    await timeline.perform(['crash', 'C']);
    await timeline.advance({ ms: 360_000 });
    await timeline.perform(['restart', 'C']);
    await timeline.advance({ ms: 370_000 });
    expect(world.invariants.firstKept).toBeGreaterThan(0);
    expect(world.members()[2]?.raft.appliedIndex).toBeGreaterThan(world.invariants.firstKept);
    expect([world.history, timeline.run.violation]).toEqual([[], null]);
  });
});

const name = fc.constantFrom('A', 'B', 'C', 'D');
const key = fc.constantFrom('x', 'y');
const act: fc.Arbitrary<Act | 'drop' | 'delay'> = fc.oneof(
  fc.constantFrom<'drop' | 'delay' | Act>('drop', 'delay', ['clear-rules', ['one']], ['heal']),
  fc.tuple(
    fc.constantFrom('pause', 'resume', 'crash', 'restart', 'campaign', 'wipe', 'time-out', 'snapshot'),
    name,
  ),
  fc
    .tuple(name, fc.constantFrom('drop', 'hold', 'duplicate', 'reorder'))
    .map(([from, kind]): Act => ['set-rules', [{ id: 'one', kind, from }]]),
  fc
    .tuple(name, key, fc.string())
    .map(([at, k, val]): Act => ['write', at, [{ op: 'SET', key: k, val }], 2000]),
  fc.tuple(name, key).map(([at, k]): Act => ['read', at, [k], 2000]),
  fc.tuple(name, key).map(([at, k]): Act => ['write-register', at, k, 'value', 2000]),
  fc.tuple(fc.constantFrom('promote', 'remove', 'transfer'), name, name, fc.constant(2000)),
);
const pace = fc.record(
  {
    forMs: fc.oneof(fc.integer({ min: 0, max: 4000 }), fc.constant(0)),
    until: fc.constantFrom('message', 'election', 'commit'),
  },
  { requiredKeys: ['forMs'] },
);
const setup: fc.Arbitrary<Setup> = fc.oneof(
  fc.record({
    kind: fc.constant('free'),
    seed: fc.nat(1000),
    nodes: fc.integer({ min: 3, max: 9 }),
    mutant: fc.constant(null),
    load: fc.constantFrom('none', 'raft', 'abd'),
  }),
  fc.record({
    kind: fc.constant('seed'),
    seed: fc.integer({ min: 1, max: 40 }),
    nodes: fc.constant(null),
    mutant: fc.constant(null),
    algorithm: fc.constantFrom('raft', 'abd', 'coordination'),
  }),
);

test('rewinding or opening a link gives the same state as running to that point directly', async () => {
  const property = fc.asyncProperty(
    setup,
    fc.array(fc.tuple(pace, act), { minLength: 4, maxLength: 16 }),
    fc.nat(),
    async (given, moves, pick) => {
      const timeline = new SteeredTimeline(given, [], { onSlice: nextTask });
      const seen: { state: ReturnType<typeof stateOf>; link: string }[] = [];
      for (const [{ forMs, until }, move] of moves) {
        await timeline.advance({ ms: timeline.run.position[1] + forMs, ...(until && { until }) });
        const [flight = 0] = timeline.run.world.network.flights.keys();
        await timeline.perform(typeof move === 'string' ? [move, flight] : move);
        // Acts at one position are all done there, so only the last of them leaves a state to return to.
        if (String(seen.at(-1)?.state.position) === String(timeline.run.position)) seen.pop();
        seen.push({ state: stateOf(timeline), link: linkOf(timeline.script) });
      }
      expect(timeline.run.violation).toBeNull();
      for (const { state, link } of [seen[pick % seen.length], seen.at(-1)].flatMap((one) => one ?? [])) {
        const [events, ms] = state.position;
        await timeline.seek({ events, ms });
        expect(stateOf(timeline)).toEqual(state);
        expect(stateOf(await opened(link))).toEqual(state);
      }
    },
  );
  await fc.assert(property, { numRuns: 20, endOnFailure: true });
});

describe('user actions', () => {
  async function elected() {
    const timeline = new SteeredTimeline(FREE);
    await timeline.advance({ ms: 6000 });
    const [follower] = timeline.run.world.members().filter(({ raft }) => raft.role === 'follower');
    if (follower === undefined) throw new Error('There is no follower.');
    return { timeline, follower, name: String.fromCharCode(65 + Number(follower.id.slice(-1))) };
  }

  test('an action after a rewind replaces all later actions', async () => {
    const { timeline } = await elected();
    await timeline.perform(['crash', 'A']);
    await timeline.advance({ ms: 7000 });
    await timeline.seek({ ms: 5000 });
    await timeline.perform(['crash', 'B']);
    await timeline.advance({ ms: 7000 });
    expect(timeline.run.world.members().map(({ isUp }) => isUp)).toEqual([true, false, true]);
  });

  test('a dropped message never arrives, and a delayed one arrives a second later', async () => {
    const { timeline } = await elected();
    const { flights } = timeline.run.world.network;
    while (flights.size < 2) await timeline.advance({ ms: timeline.run.position[1] + 10 });
    const [dropped, delayed] = [...flights.values()].map((flight) => ({ ...flight }));
    if (dropped === undefined || delayed === undefined) throw new Error('There are no two messages.');
    const delivered = () =>
      timeline.run.counts.get(`${dropped.message.from} ${dropped.message.to}`)?.delivered;
    const before = delivered();
    await timeline.perform(['drop', dropped.id]);
    await timeline.perform(['delay', delayed.id]);
    await timeline.advance({ ms: dropped.arrivesAt });
    expect(delivered()).toBe(before);
    await timeline.advance({ ms: delayed.arrivesAt + 999 });
    expect(flights.has(delayed.id)).toBe(true);
    await timeline.advance({ ms: delayed.arrivesAt + 1000 });
    expect(flights.has(delayed.id)).toBe(false);
  });

  test('an expired election timer starts a pre-vote immediately', async () => {
    const { timeline, follower, name: at } = await elected();
    await timeline.perform(['time-out', at]);
    expect(follower.raft.role).not.toBe('follower');
    expect([...timeline.run.world.network.flights.values()].map(({ message }) => message.type)).toContain(
      'preVoteRequest',
    );
  });

  test('a paused node may reject a lock request, even if it resumes before its page is notified', async () => {
    const timeline = new SteeredTimeline(LOCKS);
    const rejections = () => timeline.run.world.coordination?.coverage.get('error not-running') ?? 0;
    await timeline.advance({ ms: 3831 });
    await timeline.perform(['pause', 'C']);
    while (rejections() === 0 && timeline.run.position[1] < 9000)
      await timeline.advance({ events: timeline.run.position[0] + 1, ms: 9000 });
    expect([rejections(), timeline.run.violation]).toEqual([1, null]);

    const [events, ms] = timeline.run.position;
    await timeline.seek({ events: events - 1, ms });
    expect(rejections()).toBe(0);
    await timeline.perform(['resume', 'C']);
    await timeline.advance({ ms: 9000 });
    expect([rejections(), timeline.run.violation]).toEqual([1, null]);
  });

  test.for([
    { code: 'not-running', wasPaused: false, violated: 'a lock request waits' },
    { code: 'closed', wasPaused: true, violated: 'a lock request waits' },
    { code: 'overloaded', wasPaused: false, violated: undefined },
  ] as const)(
    'the lock invariant’s exception for paused nodes covers no other rejection: %o',
    async ({ code, wasPaused, violated }) => {
      const timeline = new SteeredTimeline(LOCKS);
      const { world } = timeline.run;
      await timeline.advance({ ms: 3831 });
      if (wasPaused) await timeline.perform(['pause', 'C']);
      const node = findNode(world, 'C');
      if (node === undefined) throw new Error('There is no node C.');
      node.lease.open = (_, done) => done({ outcome: 'failed', code, reason: 'The test rejects it.' });
      await timeline.advance({ ms: 9000 });
      expect(world.coordination?.coverage.get(`error ${code}`)).toBeGreaterThan(0);
      expect(timeline.run.violation?.invariant).toBe(violated);
    },
  );

  test('a run ends at its time limit', async () => {
    const timeline = new SteeredTimeline(FREE);
    await timeline.seek({ ms: 2 * MAX_RUN_MS });
    expect([timeline.run.isOver, timeline.run.position[1]]).toEqual([true, MAX_RUN_MS]);
  });
});

describe('a link', () => {
  const script: Script = {
    setup: FREE,
    at: [900, 9000],
    hash: '0123456789abcdef',
    steps: [
      [
        [300, 4000],
        ['write', 'A', [{ op: 'SET', key: 'x', val: 'ü😀' }], 5000],
      ],
      [
        [400, 5000],
        ['crash', 'A'],
      ],
    ],
  };
  const link = linkOf(script);

  test('is short, and still works after chat apps alter it', () => {
    expect(link.length).toBeLessThan(140);
    for (const changed of [link, `${link}).`, link.replace('=', '%3D').replaceAll('_', '%5F')])
      expect(scriptIn(changed)).toEqual(script);
  });

  test('is reported as damaged if it is truncated or a character is changed', () => {
    for (let at = 4; at < link.length - 1; at += 1) {
      expect(scriptIn(link.slice(0, at))).toBe('damaged');
      expect(scriptIn(link.slice(0, at) + (link[at] === 'A' ? 'g' : 'A') + link.slice(at + 1))).toBe(
        'damaged',
      );
    }
    expect(scriptIn(linkOf({ ...script, at: [350, 4500] }))).toBe('damaged');
  });

  test('is flagged if its run is too long, or if another release created it', () => {
    expect(scriptIn(linkOf({ ...script, at: [900, MAX_RUN_MS + 1] }))).toBe('too-long');
    expect(scriptIn(link + 'A'.repeat(40_000))).toBe('too-long');
    expect(scriptIn(link.replace('#s=b', '#s=a'))).toBe('other-version');
    expect(scriptIn(linkOf({ ...script, setup: { ...FREE, nodes: 50 } }))).toBe('other-version');
  });
});
