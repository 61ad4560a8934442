import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { keep, restore, SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { kitOf } from '../../../../src/lab/simulated/module.ts';
import { FIRST_MODULE_SETUP } from '../../../../src/lab/simulated/player.ts';
import { describeOperation } from '../../../../src/harness/workloads/clients.ts';
import { explain } from '../../../../src/sim/module/explain.ts';
import { linkOfFailure } from '../../../../src/sim/module/link.ts';
import { replay, runSeed, traitsOf } from '../../../../src/sim/module/run.ts';
import { linkOf } from '../../../../src/sim/steered/link.ts';
import type { ModuleSetup } from '../../../../src/sim/steered/script.ts';
import type { WatchedSubject } from '../../../../src/sim/steered/module-run.ts';
import { batchedImmediates } from '../../../../src/sim/threads/immediates.ts';
import { edited, RAFT } from '../../../fixtures/algorithms/bases.ts';
import { CLASSIC } from '../../../fixtures/algorithms/variants.ts';
import { load } from '../../../support/module-cluster.ts';
import { linkOfNow, responseOf, runFor, runUntil } from './support.ts';

const SWEPT = { nodes: null, latencyMs: null, hasFaults: true, progressLimitMs: 10_000 };

async function subjectOf(text: string): Promise<WatchedSubject> {
  const module = await load(text);
  const platform = { nextTask: batchedImmediates(), onUncaught: () => undefined };
  const traits = await traitsOf(module, null, platform);
  if (typeof traits === 'string') throw new Error(traits);
  return { module, traits, platform, watch: (work) => work() };
}

function labOf(subject: WatchedSubject): SimulatedController {
  const lab = new SimulatedController('', () => Promise.resolve(kitOf(subject)));
  lab.player.speed = 10;
  return lab;
}

async function failureOf(subject: WatchedSubject) {
  for (let seed = 1; seed <= 300; seed += 1) {
    const run = await runSeed(subject, { ...SWEPT, seed });
    if (run.finding !== null) return explain(subject, run, run.finding, false);
  }
  throw new Error('no seed fails');
}

const statesIn = ({ view }: SimulatedController) => view.live.nodes.map(({ detail }) => detail.custom?.state);
const leadersIn = (lab: SimulatedController): string[] =>
  lab.view.nodes.flatMap(({ name }, at) => (statesIn(lab)[at]?.['role'] === 'leader' ? name : []));

const idleWith = (state: string): string =>
  `export default () => ({ get: () => null, put() {}, state: () => (${state}) });`;

const raft = await subjectOf(RAFT);

async function elected(): Promise<SimulatedController> {
  const lab = labOf(raft);
  await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
  await runUntil(lab, () => leadersIn(lab).length === 1);
  return lab;
}

describe('a module in the simulated cluster', () => {
  test('answers calls, obeys fault rules, and keeps its disk through a crash', async () => {
    const lab = await elected();
    const { custom, faults, node } = lab.api;
    expect(await custom.status()).toMatchObject({ workload: 'register', hasCas: true });
    expect(await responseOf(lab, custom.put('x', '1'))).toMatchObject({ outcome: 'ok' });
    const [first = ''] = leadersIn(lab);
    await faults.preset('isolate', first);
    await runUntil(lab, () => leadersIn(lab).length === 2);
    await lab.perform({ do: 'seat', name: first });
    expect(await responseOf(lab, lab.api.custom.get('x', { timeoutMs: 300 }))).toMatchObject({
      code: 'timed-out',
    });
    await faults.clear();

    for (const name of 'ABC') await node.crash(name);
    expect(lab.view.nodes.map(({ state }) => state)).toEqual(['stopped', 'stopped', 'stopped']);
    for (const name of 'ABC') await node.restart(name);
    expect(leadersIn(lab)).toEqual([]);
    expect(await responseOf(lab, custom.get('x'))).toEqual({ outcome: 'ok', value: '1' });
    expect(lab.view.live.events).toContainEqual(
      expect.objectContaining({ kind: 'log', line: `${first} leads term 1` }),
    );
    await expect(node.wipe('A')).rejects.toThrow('Only the built-in algorithms');
  });

  test('steps to a change of state, and drops and delays single messages', async () => {
    const lab = labOf(raft);
    await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
    await lab.perform({ do: 'seek', ms: 1 });
    await lab.perform({ do: 'next', until: 'state' });
    expect(statesIn(lab)).toContainEqual(expect.objectContaining({ role: 'candidate', term: '1' }));
    await lab.perform({ do: 'seek', ms: lab.player.ms + 5 });
    const [dropped, delayed] = lab.view.simulated?.messages ?? [];
    await lab.perform({ do: 'act', act: ['drop', dropped?.id ?? 0] });
    await lab.perform({ do: 'act', act: ['delay', delayed?.id ?? 0] });
    const arrivals = () =>
      lab.view.live.events.flatMap((event) =>
        event.kind === 'receive' && event.facts['type'] === 'vote' && event.sentAt !== null
          ? { sent: event.sent, tookMs: event.time - event.sentAt }
          : [],
      );
    await lab.perform({ do: 'seek', ms: lab.player.ms + 1500 });
    expect(arrivals().filter(({ tookMs }) => tookMs > 50)).toEqual([{ sent: delayed?.sent, tookMs: 1050 }]);
    expect(lab.view.live.events).toContainEqual(
      expect.objectContaining({ act: 'lost', sent: dropped?.sent }),
    );
  });

  test('shows the state of a restarted node, although it has not changed', async () => {
    const lab = labOf(await subjectOf(idleWith('{ role: "idle" }')));
    await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
    await lab.api.node.restart('A');
    expect(statesIn(lab)[0]).toEqual({ role: 'idle' });
  });

  test('runs on if a field of the state throws', async () => {
    const lab = labOf(await subjectOf(idleWith('{ get role() { throw new Error("no"); } }')));
    await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
    await lab.perform({ do: 'seek', ms: 100 });
    expect(statesIn(lab)[0]).toEqual({ state: 'a value that cannot be shown' });
  });

  test('rejects a call with wrong arguments, and does not draw it as a read or write', async () => {
    const lab = await elected();
    expect(await responseOf(lab, lab.api.custom.invoke('put', []))).toMatchObject({ outcome: 'failed' });
    expect(lab.view.live.calls).toMatchObject([{ kind: 'invoke', key: 'put()' }]);
  });

  test('steps to the arrival of a message', async () => {
    const lab = labOf(raft);
    await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
    await lab.perform({ do: 'next', until: 'message' });
    const arrival = lab.view.live.events.find(({ kind }) => kind === 'receive');
    expect(arrival?.time).toBeCloseTo(lab.now(), -1);
  });

  test('keeps a restarted node cut off', async () => {
    const lab = await elected();
    await lab.api.faults.preset('isolate', 'A');
    await lab.api.node.restart('A');
    const fromA = () => lab.view.links.find(({ from }) => from === 'A');
    await runFor(lab, 100);
    const before = fromA();
    await runUntil(lab, () => (fromA()?.sent ?? 0) > (before?.sent ?? 0));
    await runFor(lab, 100);
    expect(fromA()?.delivered).toBe(before?.delivered);
  });

  test('judges the person’s own calls to a register', async () => {
    const lab = labOf(await subjectOf(idleWith('{}')));
    await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
    await lab.api.custom.put('x', '1');
    await lab.api.custom.get('x');
    await lab.player.catchUp();
    expect(lab.view.live.marks).toMatchObject({ invariant: 'linearizability' });
  });

  test('does not judge them with a checker that needs unique values', async () => {
    const lab = labOf(await subjectOf(readFileSync('examples/algorithms/log.js', 'utf8')));
    await lab.perform({ do: 'start', setup: FIRST_MODULE_SETUP });
    for (const [f, ...args] of [
      ['append', 'x', 'a'],
      ['append', 'x', 'a'],
      ['poll', 'x', 0],
    ] as const)
      expect(await responseOf(lab, lab.api.custom.invoke(f, args))).toMatchObject({ outcome: 'ok' });
    await runFor(lab, 10);
    expect(lab.view.live.marks).toBeUndefined();
  });

  test('is the same run after a rewind, from a shared link and after a reload', async () => {
    const lab = await elected();
    await lab.api.faults.preset('flaky');
    void lab.api.custom.put('x', '1');
    await runFor(lab, 700);
    await lab.api.node.pause(leadersIn(lab)[0]);
    await runFor(lab, 3000);
    const link = await linkOfNow(lab);
    const shown = ({ view }: SimulatedController) => [
      view.nodes,
      view.links,
      view.live.calls,
      view.live.events,
    ];
    const before = shown(lab);
    const { ms } = lab.player;

    await lab.perform({ do: 'seek', ms: 100 });
    expect(leadersIn(lab)).toEqual([]);
    const reloaded = labOf(raft);
    await restore(reloaded, keep(lab));
    const opened = labOf(raft);
    await opened.perform({ do: 'open', link });
    for (const one of [lab, reloaded, opened]) {
      await one.perform({ do: 'seek', ms });
      expect(shown(one)).toEqual(before);
      expect(one.view.simulated?.notice).toBeNull();
    }
  });
});

describe('the link of a failed sweep', () => {
  test.each([
    ['linearizability', CLASSIC['local-reads'] ?? ''],
    ['invariant', edited(RAFT, ['if (leaders.has(term))', 'if (term > 1)'])],
    ['error', edited(RAFT, ['leader = from;', 'leader = term > 1 ? from.no.such : from;'])],
    [
      'progress',
      edited(RAFT, ['async function campaign() {', 'async function campaign() { if (term > 0) return;']),
    ],
  ])('opens just before the violation of %s, and then shows it', async (property, text) => {
    const subject = await subjectOf(text);
    const failure = await failureOf(subject);
    expect(failure.property).toBe(property);
    const lab = labOf(subject);
    await lab.perform({ do: 'open', link: linkOfFailure(failure, subject.module.path) });
    expect(lab.view.live.marks).toBeUndefined();
    expect(lab.view.simulated?.notice?.text).toContain(`violation at ${Math.floor(failure.atMs)} ms`);

    await lab.perform({ do: 'play' });
    await runUntil(lab, () => lab.player.isPaused);
    expect(lab.player.ms).toBe(Math.floor(failure.atMs));
    expect(lab.view.live.marks).toMatchObject({ invariant: property, detail: failure.text });
    expect(lab.view.simulated?.module?.evidence).toEqual((failure.operations ?? []).map(describeOperation));
  });

  test('lists the final calls, also if they fail at once', async () => {
    const subject = await subjectOf(`export const workload = 'ids';
      export default (node) => {
        let count = 0;
        return { generate: () => node.id + (count += 1) };
      };`);
    const failure = await failureOf(subject);
    expect(Math.floor(failure.atMs)).toBe(failure.script.endMs);
    const lab = labOf(subject);
    await lab.perform({ do: 'open', link: linkOfFailure(failure, subject.module.path) });
    expect(lab.view.simulated?.module?.steps.at(-1)?.text).toMatch(
      /^all links are cut .* final calls begin$/,
    );
  });

  test('says that the module has changed, and shows that the edit passes the run', async () => {
    const wrong = await subjectOf(CLASSIC['local-reads'] ?? '');
    const failure = await failureOf(wrong);
    const lab = labOf(raft);
    await lab.perform({ do: 'open', link: linkOfFailure(failure, wrong.module.path) });
    expect(lab.view.simulated?.notice?.text).toContain('The module has changed');

    await lab.perform({ do: 'play' });
    await runUntil(lab, () => lab.view.simulated?.notice?.text.includes('has no violation') === true);
    expect((await replay(raft, failure.script)).finding).toBeNull();

    const without = new SimulatedController('');
    await without.perform({ do: 'open', link: linkOfFailure(failure, wrong.module.path) });
    expect(without.view.simulated?.notice?.text).toContain('Start it with --algorithm FILE');
  });
});

describe('a link with a plan of its own', () => {
  async function opened(change: Partial<ModuleSetup>, ms = 15_000): Promise<SimulatedController> {
    const lab = labOf(raft);
    const setup = { ...FIRST_MODULE_SETUP, progressLimitMs: 10_000, ...change };
    await lab.perform({ do: 'open', link: linkOf({ setup, steps: [], at: [0, ms], hash: '' }) });
    return lab;
  }

  test('runs without the steps that name another member or workload', async () => {
    const acts = [
      { kind: 'crash', member: 'Z' },
      { kind: 'cut', links: [['Z', 'A']] },
      { kind: 'call', member: 'Z', f: 'get', args: ['x'] },
      { kind: 'call', member: 'A', f: 'add', args: [5] },
      { kind: 'call', member: 'A', f: 'get', args: [5] },
      { kind: 'call', member: 'A', f: 'get', args: ['x'] },
    ] as const;
    const lab = await opened({
      plan: { steps: acts.map((act) => ({ atMs: 5, act })), endMs: 10, violationMs: 10 },
    });
    await lab.perform({ do: 'seek', ms: 15_001 });
    expect(lab.view.simulated?.notice?.text).toContain('has no violation');
    expect(lab.view.simulated?.module?.steps).toEqual([
      { ms: 5, text: 'A: get("x")' },
      { ms: 10, text: 'all faults end, and the final calls begin' },
    ]);
  });

  test('shows the plan’s faults, and does not blame the module for the person’s', async () => {
    const steps = [{ atMs: 5, act: { kind: 'cut', links: [['A', 'B']] } }] as const;
    const plan = { steps: [...steps], endMs: 100, violationMs: 0 };
    const lab = await opened({ plan, progressLimitMs: 1000 }, 50);
    expect(lab.view.rules).toMatchObject([{ kind: 'drop', from: 'A', to: ['B'] }]);
    await lab.api.faults.preset('isolate', 'A');
    await lab.perform({ do: 'seek', ms: 2000 });
    expect([lab.player.ms, lab.view.live.marks]).toEqual([2000, undefined]);
  });

  test('does not insist on a module that has hung the page', async () => {
    const lab = new SimulatedController('', (insists) =>
      Promise.resolve(insists ? kitOf(raft) : 'It has hung.'),
    );
    const link = linkOf({ setup: FIRST_MODULE_SETUP, steps: [], at: [0, 0], hash: '' });
    await lab.perform({ do: 'open', link });
    expect(lab.view.simulated?.notice?.text).toContain('It has hung.');
  });

  test('is rejected if no message would ever arrive', async () => {
    expect((await opened({ latencyMs: 1e300 })).view.simulated?.notice?.text).toContain('This is a new run');
  });
});
