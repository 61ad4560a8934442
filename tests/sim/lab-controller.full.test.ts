import { describe, expect, test } from 'vitest';
import { createRandom, nextInteger } from '../../src/core/common/random.ts';
import { CHALLENGES } from '../../src/lab/simulated/challenges.ts';
import { perform } from '../../src/lab/shell/perform.ts';
import { LESSONS } from '../../src/lab/lessons/catalog.ts';
import { screensOf } from '../../src/lab/lessons/screens.ts';
import { keep, restore, SimulatedController } from '../../src/lab/simulated/controller.ts';
import { FIRST_SETUP } from '../../src/lab/simulated/player.ts';
import { SAFETY_RULES } from '../../src/lab/simulated/safety-rules.ts';
import { findMutant } from './catalog.ts';
import { linkOf, scriptIn } from '../../src/sim/steered/link.ts';
import type { Act, Script, Setup } from '../../src/sim/steered/script.ts';
import {
  runOf,
  elected,
  linkOfNow,
  opened,
  responseOf,
  runFor,
  runUntil,
  shownBy,
} from '../unit/lab/simulated/support.ts';

/** The sentences of a lesson that call a member cut off, although their picture does not show that. */
function cutsNotShown({ view: { lesson } }: SimulatedController): string[] {
  const screens = lesson === null ? [] : screensOf(lesson);
  const wrong = screens.filter(({ text, picture }) => {
    const [, name] = /\b([A-C]),? is (?:still )?cut off/.exec(text) ?? [];
    return name !== undefined && !picture?.rules.some(({ from, to }) => from === name && to === undefined);
  });
  return wrong.map(({ text }) => text);
}

describe.for(LESSONS)('the lesson $name', ({ name, steps }) => {
  // A reader who takes another time meets other messages.
  test.for([1, 2, 3])('runs to its end with reader %i, and its link opens the same state', async (seed) => {
    const controller = new SimulatedController('');
    const now = () => controller.view.lesson?.now;
    controller.lesson({ do: 'begin', name });
    while (now()?.kind !== 'over') {
      await runUntil(controller, () => ['ready', 'asking', 'over'].includes(now()?.kind ?? ''));
      const readUntil = controller.player.ms + ((seed * 1237) % 4000);
      await runUntil(controller, () => controller.player.ms >= readUntil);
      const moment = now();
      if (moment?.kind === 'ready') controller.lesson({ do: 'go-on' });
      if (moment?.kind === 'asking')
        controller.lesson({ do: 'answer', option: (moment.wrong?.option ?? moment.options.length) - 1 });
      await runUntil(controller, () => moment?.kind === 'over' || now() !== moment);
    }
    expect(now()).toMatchObject({ end: 'done', text: expect.stringContaining('healed') as unknown });
    expect(controller.view.lesson?.steps).toHaveLength(steps);
    expect(cutsNotShown(controller)).toEqual([]);
    const link = await linkOfNow(controller);
    expect(link.length).toBeLessThan(1000);
    expect(shownBy(await opened(link))).toEqual(shownBy(controller));
    expect(new Set(controller.view.live.calls?.map(({ outdatedAt }) => typeof outdatedAt))).toEqual(
      new Set(['number']),
    );
  });

  test.for([1, 2, 3])('runs to its end while reader %i seeks at random', async (seed) => {
    const random = createRandom(seed);
    const controller = new SimulatedController('');
    const { player } = controller;
    const now = () => controller.view.lesson?.now;
    const moveTime = async (): Promise<void> => {
      const until = (['message', 'election', 'commit'] as const)[nextInteger(random, 0, 5)];
      const back = nextInteger(random, 0, 1) === 0 ? 400 : player.endMs;
      const ms = Math.max(0, player.endMs - nextInteger(random, 0, back));
      await controller.perform(until === undefined ? { do: 'seek', ms } : { do: 'next', until });
    };
    controller.lesson({ do: 'begin', name });
    await runUntil(controller, () => now() !== undefined);
    for (let moves = 0; now()?.kind !== 'over' && moves < 1000; moves += 1) {
      for (let count = nextInteger(random, 1, 2); count > 0; count -= 1) await moveTime();
      const moment = now();
      if (moment?.kind === 'ready') controller.lesson({ do: 'go-on' });
      else if (moment?.kind === 'asking')
        controller.lesson({ do: 'answer', option: (moment.wrong?.option ?? moment.options.length) - 1 });
      else await controller.perform({ do: 'play' });
      const untilMs = player.endMs + nextInteger(random, 0, 1500);
      await runUntil(controller, () => player.ms >= untilMs);
    }
    expect(now()).toMatchObject({ end: 'done', text: expect.stringContaining('healed') as unknown });
    expect(controller.view.lesson?.steps).toHaveLength(steps);
    expect(controller.view.rules).toEqual([]);
  });
});

/** The lesson has cut a node off, and waits for its reader. */
async function inLesson(): Promise<SimulatedController> {
  const controller = new SimulatedController('');
  controller.lesson({ do: 'begin', name: 'two-leaders' });
  await runUntil(controller, () => controller.view.lesson?.now.kind === 'ready');
  controller.lesson({ do: 'go-on' });
  await runUntil(controller, () => controller.view.lesson?.steps.length === 2);
  return controller;
}

const noticeOf = ({ view }: SimulatedController) => view.simulated?.notice?.text;

describe('during a lesson', () => {
  test('an action taken after rewinding applies at the latest position, and keeps the lesson’s steps', async () => {
    const controller = await inLesson();
    const { ms } = controller.player;
    const { rules, lesson } = controller.view;
    await controller.perform({ do: 'seek', ms: 100 });
    expect(controller.view).toMatchObject({ rules: [], lesson });
    await controller.perform({ do: 'act', act: ['snapshot', 'A'] });
    expect(controller.view).toMatchObject({ rules, lesson, simulated: { ms } });
  });

  test('a pending call still gets its real result after a rewind', async () => {
    const controller = await inLesson();
    await controller.perform({
      do: 'seat',
      name:
        controller.view.live.nodes.reduce((one, other) => (other.term > one.term ? other : one)).leader ?? '',
    });
    const write = controller.api.raft.put('y', '1');
    await controller.perform({ do: 'seek', ms: 100 });
    await controller.perform({ do: 'play' });
    expect(await responseOf(controller, write)).toMatchObject({ outcome: 'ok' });
  });

  test('Heal keeps the lesson’s rules, but clears them in a run opened from a link', async () => {
    const controller = await inLesson();
    const linked = await opened(await linkOfNow(controller));
    expect(linked.view.rules).toHaveLength(2);
    for (const each of [controller, linked]) await perform({ kind: 'clear-all-rules' }, each);
    expect([controller.view.rules.length, linked.view.rules.length]).toEqual([2, 0]);
  });

  test('another lesson begins in a new cluster', async () => {
    const controller = await inLesson();
    await controller.perform({ do: 'seek', ms: controller.player.ms - 1 });
    controller.lesson({ do: 'begin', name: 'one-value' });
    await runUntil(controller, () => controller.view.lesson?.now.kind === 'ready');
    expect(controller.view).toMatchObject({ rules: [], lesson: { name: 'one-value' } });
  });
});

describe('a violation', () => {
  test('can be injected by rule switches, each of which names an existing mutant', () => {
    expect(SAFETY_RULES.filter(({ mutant }) => findMutant(mutant) === null)).toEqual([]);
  });

  test.for(['play', 'next'] as const)('pauses free play once, and %s resumes it', async (how) => {
    const controller = new SimulatedController('');
    const { player } = controller;
    await controller.perform({ do: 'start', setup: { ...FIRST_SETUP, mutant: 'vote-before-durable' } });
    if (how === 'play') await runUntil(controller, () => player.isPaused);
    else await controller.perform({ do: 'next', until: 'commit' });
    const { ms } = player;
    expect(noticeOf(controller)).toMatch(
      /^The invariant “a vote is durable” is violated: [A-C] .* Press Run/,
    );
    expect(controller.view.live.marks).toMatchObject({ term: 2 });
    expect(controller.view).toMatchObject({ status: { leader: null }, simulated: { isOver: false } });
    expect(shownBy(await opened(await linkOfNow(controller)))).toEqual(shownBy(controller));

    await controller.perform(how === 'play' ? { do: 'play' } : { do: 'next', until: 'commit' });
    await runUntil(controller, () => controller.view.status.leader !== null);
    expect(noticeOf(controller)).toContain(
      `At ${(ms / 1000).toFixed(2)} s, the invariant “a vote is durable”`,
    );
    expect(controller.view.live.marks).toBeUndefined();
    await controller.perform({ do: 'seek', ms: ms - 1 });
    expect(noticeOf(controller)).toBe('Disabled rule: A vote is persisted before it is sent.');
  });

  test.for<[Setup, string | undefined]>([
    [FIRST_SETUP, undefined],
    [{ ...FIRST_SETUP, mutant: 'keeps-tail' }, 'Disabled rule: A conflict removes all later entries.'],
    [
      { kind: 'seed', seed: 1, nodes: 3, algorithm: 'raft', mutant: 'lease-read' },
      'A rule is disabled: this run has the bug “lease-read”.',
    ],
  ])('is announced in advance if a rule is disabled in the setup %j', async ([setup, notice]) => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'start', setup });
    expect(noticeOf(controller)).toBe(notice);
  });

  test('ends a seeded run', async () => {
    const controller = new SimulatedController('');
    const setup = { kind: 'seed', seed: 3, nodes: null, algorithm: 'raft', mutant: 'forgets-vote' } as const;
    await controller.perform({ do: 'start', setup });
    await controller.perform({ do: 'seek', ms: 19_000 });
    await controller.perform({ do: 'play' });
    controller.player.speed = 50;
    await runUntil(controller, () => controller.player.isPaused);
    expect(controller.view.simulated).toMatchObject({ isOver: true, isPaused: true });
    expect(noticeOf(controller)).toMatch(/^The invariant “one vote a term” is violated: [^.]*\.$/);
    expect(controller.view.live.marks?.term).toBeGreaterThan(0);
  });
});

describe('the Next button', () => {
  test('steps through an election to its winner, and only then suggests crashing the leader', async () => {
    const controller = new SimulatedController('');
    const seen = [];
    for (let presses = 0; presses < 10 && noticeOf(controller) === undefined; presses += 1) {
      await controller.perform({ do: 'next', until: 'election' });
      seen.push(
        runOf(controller)
          .world.members()
          .map(({ raft }) => raft.role),
      );
    }
    expect(seen.map((roles) => roles.find((role) => role !== 'follower'))).toEqual([
      'preCandidate',
      'candidate',
      'leader',
      'leader',
    ]);
    expect(noticeOf(controller)).toContain('Crash or isolate the leader');
  });

  const plain = CHALLENGES[0]?.setup ?? FIRST_SETUP;
  const elect: Act = ['campaign', 'A'];
  const crashes: Act[] = [
    ['crash', 'B'],
    ['crash', 'C'],
  ];
  const write: Act = ['write', 'A', [{ op: 'SET', key: 'x', val: '1' }], 1000];
  test.for<[Setup, Act[], 'election' | 'commit', string]>([
    [FIRST_SETUP, crashes, 'election', 'there is no leader. Restore the nodes'],
    [FIRST_SETUP, crashes, 'commit', 'there is no leader. Restore the nodes'],
    [FIRST_SETUP, [], 'commit', 'Write a key under Use'],
    [plain, [], 'election', 'Election timeouts are disabled'],
    [plain, [], 'commit', 'Elect one first'],
    [plain, [elect], 'commit', 'Write to the leader'],
    [plain, [elect, ...crashes, write], 'commit', 'no majority acknowledges'],
  ])('explains what is missing if no such event occurs (case %#)', async ([setup, acts, until, advice]) => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'start', setup });
    controller.player.speed = 10;
    for (const act of acts) {
      controller.steer({ do: 'act', act });
      await runFor(controller, 1000);
    }
    await runFor(controller, 8000);
    await controller.perform({ do: 'next', until });
    expect(noticeOf(controller)).toContain(advice);
  });
});

describe('a reload', () => {
  test('keeps the playback position, later steps, speed and selected node', async () => {
    const controller = await elected();
    const { ms } = controller.player;
    await runFor(controller, 500);
    await controller.api.node.crash('B');
    await runFor(controller, 500);
    await controller.perform({ do: 'seat', name: 'C' });
    await controller.perform({ do: 'seek', ms });
    const reloaded = new SimulatedController('');
    await restore(reloaded, keep(controller));
    expect(reloaded.view.simulated).toEqual(controller.view.simulated);
    for (const each of [controller, reloaded]) await each.perform({ do: 'seek', ms: each.player.endMs });
    expect(reloaded.view.nodes).toContainEqual({ name: 'B', state: 'stopped' });
    expect(shownBy(reloaded)).toEqual(shownBy(controller));
  });

  test('shows a message if the saved run cannot be replayed', async () => {
    const kept = keep(await elected());
    const reloaded = new SimulatedController('');
    await restore(reloaded, {
      ...kept,
      present: linkOf({ ...(scriptIn(kept.present) as Script), hash: '0' }),
    });
    expect(reloaded.view.simulated).toMatchObject({ ms: 0, endMs: 0 });
    expect(noticeOf(reloaded)).toContain('could not be restored');
  });
});

describe('in free play', () => {
  test.for([3, 4, 9])('%i nodes write and read with Raft and with ABD', async (nodes) => {
    const controller = await elected(nodes);
    for (const algorithm of ['raft', 'abd'] as const) {
      await controller.perform({ do: 'seat', name: 'A' });
      expect(await responseOf(controller, controller.api[algorithm].put('x', algorithm))).toMatchObject({
        outcome: 'ok',
      });
      await controller.perform({ do: 'seat', name: 'C' });
      expect(await responseOf(controller, controller.api[algorithm].get('x'))).toEqual({
        outcome: 'ok',
        value: algorithm,
      });
    }
    expect(controller.view.live.verdicts.map(({ verdict }) => verdict)).not.toContain('violated');
  });

  test('a jump stops at the next election or commit, and does not move if there is none', async () => {
    const controller = await elected();
    await runUntil(controller, () => controller.player.ms > 8000);
    const { ms } = controller.player;
    await controller.perform({ do: 'next', until: 'election' });
    expect(controller.view.simulated).toMatchObject({
      ms,
      endMs: ms,
      isPaused: true,
      notice: { level: 'info' },
    });
    await perform({ kind: 'crash', name: controller.view.status.leader ?? '' }, controller);
    await controller.perform({ do: 'next', until: 'election' });
    expect(controller.view.live.nodes.filter(({ role }) => role === 'candidate')).toHaveLength(1);
    const committed = () =>
      Math.max(...controller.view.live.nodes.map(({ detail }) => detail.log.commitIndex));
    const before = committed();
    await controller.perform({ do: 'next', until: 'commit' });
    expect(committed()).toBe(before + 1);
  });

  test('a write ends as unknown if its node crashes or the run is rewound', async () => {
    const controller = await elected();
    const crashed = controller.api.raft.put('x', '1');
    await controller.api.node.crash();
    expect(await crashed).toMatchObject({
      outcome: 'unknown',
      reason: expect.stringContaining('crashed') as unknown,
    });
    await controller.api.node.restart();
    const rewound = controller.api.raft.put('x', '2');
    await controller.perform({ do: 'seek', ms: 100 });
    expect(await rewound).toMatchObject({
      outcome: 'unknown',
      reason: expect.stringContaining('rewound') as unknown,
    });
  });

  test('a long and busy run keeps a bounded number of events and notices', async () => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'start', setup: { ...FIRST_SETUP, nodes: 5, load: 'raft' } });
    controller.player.speed = 50;
    await runUntil(controller, () => controller.player.ms > 60_000);
    expect(controller.view.live.events).toHaveLength(12_000);
    expect(controller.view.live.entries?.length).toBeLessThan(100);
  });

  test('an invalid link shows a message and starts a new run', async () => {
    const link = await linkOfNow(await elected());
    const script = scriptIn(link) as Script;
    const shownFor = async (given: string) => (await opened(given)).view.simulated;
    for (const [given, message] of [
      [link.slice(0, -3), 'is invalid'],
      [linkOf({ ...script, at: [1, 1e9] }), 'too long'],
      [linkOf({ ...script, setup: { ...script.setup, seed: 2 } }), 'incompatible version'],
      [linkOf({ ...script, setup: { ...script.setup, mutant: 'of-the-future' } }), 'incompatible version'],
    ] as const)
      expect(await shownFor(given)).toMatchObject({
        ms: 0,
        notice: { level: 'error', text: expect.stringContaining(message) as unknown },
      });
  });
});

describe('a lesson reports only what actually happened', () => {
  /** Presses on until the lesson is over. `disturb` is called once, when the step with this number waits. */
  async function endOf(
    name: string,
    step: number,
    disturb: (controller: SimulatedController) => Promise<unknown>,
  ) {
    const controller = new SimulatedController('');
    const now = () => controller.view.lesson?.now;
    controller.lesson({ do: 'begin', name });
    for (let isDisturbed = false; now()?.kind !== 'over';) {
      await runUntil(controller, () => ['ready', 'asking', 'over'].includes(now()?.kind ?? ''));
      if (!isDisturbed && controller.view.lesson?.steps.length === step) {
        isDisturbed = true;
        await disturb(controller);
        // Longer than a lesson on real tabs waits for its reader.
        await controller.perform({ do: 'seek', ms: controller.player.ms + (step === 3 ? 700_000 : 100) });
      }
      const moment = now();
      controller.lesson(
        moment?.kind === 'asking'
          ? { do: 'answer', option: (moment.wrong?.option ?? -1) + 1 }
          : { do: 'go-on' },
      );
      await runUntil(controller, () => moment?.kind === 'over' || now() !== moment);
    }
    return now();
  }

  test('if the reader restarts the node that the lesson crashed', async () => {
    const end = await endOf('leader-dies', 2, ({ api, view }) =>
      api.node.restart(view.nodes.find(({ state }) => state === 'stopped')?.name),
    );
    expect(end).toMatchObject({
      end: 'missed',
      text: expect.stringMatching(/^. was restored too early/) as unknown,
    });
  });

  test('if a read fails', async () => {
    const end = await endOf('stale-read', 2, ({ api }) => api.faults.preset('isolate', 'A'));
    expect(end).toMatchObject({
      end: 'missed',
      text: expect.stringMatching(/^The read returned unknown/) as unknown,
    });
  });

  test('and waits for a slow reader', async () => {
    expect(await endOf('stale-read', 3, () => Promise.resolve())).toMatchObject({ end: 'done' });
  });
});
