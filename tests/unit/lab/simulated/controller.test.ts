import { describe, expect, test } from 'vitest';
import { perform } from '../../../../src/lab/shell/perform.ts';
import { LESSONS } from '../../../../src/lab/learn/lessons/catalog.ts';
import { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { FIRST_SETUP } from '../../../../src/lab/simulated/player.ts';
import { SAFETY_RULES, setupWithout } from '../../../../src/lab/simulated/safety-rules.ts';
import { linkOf, scriptIn } from '../../../../src/sim/steered/link.ts';
import type { Script } from '../../../../src/sim/steered/script.ts';

/** Gives the controller frames, as the page does, until the condition holds. */
async function runUntil(controller: SimulatedController, holds: () => boolean): Promise<void> {
  for (let frames = 0; !holds(); frames += 1) {
    if (frames > 20_000) throw new Error(`Still waiting: ${JSON.stringify(controller.view.lesson?.now)}`);
    await controller.player.onFrame(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function responseOf<T>(controller: SimulatedController, call: Promise<T>): Promise<T> {
  let isDone = false;
  void call.finally(() => (isDone = true));
  await runUntil(controller, () => isDone);
  return call;
}

async function elected(nodes = 3): Promise<SimulatedController> {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'start', setup: { ...FIRST_SETUP, nodes } });
  controller.player.speed = 1;
  await runUntil(controller, () => controller.view.status.registers.ready.length === nodes);
  return controller;
}

async function linkOfNow(controller: SimulatedController): Promise<string> {
  await controller.perform({ do: 'pause' });
  return controller.view.simulated?.link ?? '';
}

async function opened(link: string): Promise<SimulatedController> {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'open', link });
  return controller;
}

/** Node numbers of events depend on when tracing began. */
const shownBy = ({ view: { live, nodes, rules, links, simulated } }: SimulatedController) => ({
  nodes,
  rules,
  links,
  entries: live.entries,
  marks: live.marks,
  hash: simulated?.hash,
  messages: simulated?.messages,
  states: live.nodes.map((node) => ({ ...node, seq: 0 })),
});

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
    const link = await linkOfNow(controller);
    expect(link.length).toBeLessThan(1000);
    expect(shownBy(await opened(link))).toEqual(shownBy(controller));
  });
});

test('a rewind ends a lesson without healing the past, and another lesson can begin', async () => {
  const controller = new SimulatedController('');
  controller.lesson({ do: 'begin', name: 'two-leaders' });
  await runUntil(controller, () => controller.view.lesson?.now.kind === 'ready');
  controller.lesson({ do: 'go-on' });
  await runUntil(controller, () => controller.view.lesson?.steps.length === 2);
  const { ms } = controller.player;
  await controller.perform({ do: 'seek', ms: ms - 1 });
  await controller.perform({ do: 'play' });
  await runUntil(controller, () => controller.player.ms > ms + 1000);
  expect([controller.view.lesson, controller.view.rules.length > 0]).toEqual([null, true]);
  controller.lesson({ do: 'begin', name: 'one-value' });
  await runUntil(controller, () => controller.view.lesson?.now.kind === 'ready');
  expect(controller.view.rules).toEqual([]);
});

test.for(SAFETY_RULES)(
  'without the rule of $mutant, the run stops at a violation with its marks',
  async (rule) => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'break', setup: setupWithout(rule) });
    const { simulated, live, status } = controller.view;
    expect(simulated?.notice?.text).toMatch(/^The invariant .* is violated: [A-G]\b/);
    expect(live.marks?.index ?? live.marks?.term).toBeGreaterThan(0);
    expect(status.members.map(({ name }) => name)).toEqual(
      expect.arrayContaining([...(live.marks?.members ?? [''])]),
    );
    await controller.perform({ do: 'seek', ms: (simulated?.ms ?? 0) - 50 });
    expect(controller.view.live.marks).toBeUndefined();
    // With the rule, the same seed passes that moment.
    await controller.perform({ do: 'start', setup: { ...setupWithout(rule), mutant: null } });
    await controller.perform({ do: 'seek', ms: (simulated?.ms ?? 0) + 1000 });
    expect(controller.view.simulated?.notice).toBeNull();
  },
);

describe('free play', () => {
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

  test('a jump stops at the next election or commit, and stays if none comes', async () => {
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

  test('a link that cannot be followed gets a message and a new run', async () => {
    const link = await linkOfNow(await elected());
    const script = scriptIn(link) as Script;
    const noticeOf = async (given: string) => (await opened(given)).view.simulated;
    for (const [given, message] of [
      [link.slice(0, -3), 'is damaged'],
      [linkOf({ ...script, at: [1, 1e9] }), 'too long'],
      [linkOf({ ...script, setup: { ...script.setup, seed: 2 } }), 'runs differently'],
      [linkOf({ ...script, setup: { ...script.setup, mutant: 'of-the-future' } }), 'runs differently'],
    ] as const)
      expect(await noticeOf(given)).toMatchObject({
        ms: 0,
        notice: { level: 'error', text: expect.stringContaining(message) as unknown },
      });
  });
});
