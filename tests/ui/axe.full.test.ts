import axe from 'axe-core';
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { TraceInvariants } from '../../src/instruments/check/traces/trace-invariants.ts';
import { formatEvent, RUN_LENGTH } from '../../src/instruments/trace/events/event.ts';
import './all-views.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import { CHALLENGES } from '../../src/lab/simulated/challenges.ts';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import '../../src/lab/shell/simulated-page.ts';
import { FIRST_SETUP } from '../../src/lab/simulated/player.ts';
import '../../src/lab/common/look/theme.css';
import { questionOf, sceneOf } from '../../src/lab/classroom/scene.ts';
import { chooseTheme } from '../../src/lab/common/look/theme.ts';
import { RevealEvent } from '../../src/lab/common/reveal.ts';
import { CounterexampleViewer } from '../../src/lab/counterexample/viewer.ts';
import '../../src/lab/inspect/timeline/file.ts';
import { StoryDialog } from '../../src/lab/stories/story-dialog.ts';
import type { PageView } from '../../src/lab/model/view.ts';
import { id } from '../support/core-cluster.ts';
import { randomTrace } from '../support/random-trace.ts';
import { TWO_STEPS } from '../unit/lab/counterexample/support.ts';
import { reloadedAlone, clusterOf, splitOf } from './cluster-of.ts';
import {
  failedTest,
  FakeController,
  lessonView,
  liveNode,
  measuredTest,
  member,
  notice,
  peer,
  readyView,
  testView,
} from './fake-controller.ts';
import { untilPainted } from './painting.ts';
import { expectReachable } from './reachable.ts';
import { running } from './running-module.ts';

/** What the page promises: WCAG 2.2, level AA. There are no exceptions. */
const STANDARD = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'];

const PHONE = { width: 390, height: 844 };

const button = (name: string) => page.getByRole('button', { name, exact: true });

/** Brings the page into a state in which components are that are not there otherwise. */
type State = (app: LabApp, show: (change: Partial<PageView>) => FakeController) => Promise<void> | void;

const STATES: Readonly<Record<string, State>> = {
  starting: () => undefined,
  'cannot start': (app) => {
    app.fatal = { title: 'config.json is not valid', problems: ['timing.tickMs: expected an integer'] };
  },
  ready: (_, show) => {
    show({});
  },
  'reloaded alone': async (_, show) => {
    show(reloadedAlone());
    await expect.element(button('Reload all tabs')).toBeVisible();
  },
  'the tour, with a menu open': async (_, show) => {
    show(clusterOf(3));
    await button('Put').click();
    await page.getByRole('button', { name: /^A:/ }).click();
    await button('More').click();
    await expect.element(button('Wipe')).toBeVisible();
  },
  'the tour, with a partition and a long answer': async (_, show) => {
    const { api } = show({ ...clusterOf(5), rules: splitOf(['A', 'B'], ['C', 'D', 'E']) });
    api.raft.get = () => Promise.resolve({ outcome: 'ok', value: 'word '.repeat(100) });
    await button('Get').click();
    await expect.element(page.getByRole('region', { name: 'Full value' })).toBeVisible();
  },
  data: async (_, show) => {
    show({}).store.set('key', 'value');
    await page.getByText('Transaction', { exact: true }).first().click();
    await page.getByLabelText('Set absent').click();
    await button('Add row').click();
  },
  'a module with another workload': async (_, show) => {
    const counter = { workload: 'counter', methods: ['add', 'read'], state: { total: '3' } } as const;
    show(running(counter, counter, counter));
    await expect.element(page.getByRole('button', { name: /^add/i })).toBeVisible();
  },
  'rules and presets': async (_, show) => {
    show({});
    await page.getByText('Add or edit a rule').click();
    await page.getByText('More presets').click();
    await page.getByText('Crash or pause a member').click();
  },
  'operations and outcomes': async (_, show) => {
    const controller = show({});
    await page.getByText('Compare-and-swap, ephemeral keys').click();
    await page.getByRole('textbox', { name: 'Key', exact: true }).fill('k');
    await button('Put').click();
    controller.nextResult = { outcome: 'failed', code: 'assertion', reason: 'k: expected "a"' };
    await button('Compare and swap').click();
    controller.nextResult = { outcome: 'unknown', code: 'timed-out', reason: 'No answer came.' };
    await button('Put').click();
    await page.getByRole('button', { name: /^Why/ }).first().click();
    await expect.element(button('Check again')).toBeVisible();
  },
  presented: async (app, show) => {
    show({ live: { ...readyView().live, nodes: [liveNode('A'), liveNode('B'), liveNode('C')] } });
    await app.updateComplete;
    // A phone has no button for it.
    app.shadowRoot?.querySelector('tabraft-header')?.dispatchEvent(new Event('present'));
    await expect.element(page.getByRole('status', { name: 'What happens' })).toBeVisible();
  },
  'a story at its end': async (_, show) => {
    show({});
    const story = new StoryDialog();
    await story.load('read-without-quorum');
    document.body.append(story);
    await story.updateComplete;
    await userEvent.keyboard('{ArrowRight}'.repeat(10));
    await expect.element(button('Play again')).toBeVisible();
  },
  'a link that was chosen': async (_, show) => {
    show({ live: { ...readyView().live, nodes: [liveNode('A'), liveNode('B'), liveNode('C')] } });
    await page.getByRole('button', { name: /^The link between A and B/ }).click();
    await expect.element(button('Slow')).toBeVisible();
  },
  'a violation at an entry': (_, show) => {
    show(clusterOf(3, 3, { members: ['A', 'C'], index: 6, term: null }));
  },
  'a violation at the votes of nine members': (_, show) => {
    show(clusterOf(9, 9, { members: ['A', 'B'], index: null, term: 3 }));
  },
  'faults and notices': async (_, show) => {
    const { status } = readyView();
    const members = [member('A'), member('B'), member('C', { reachable: false })];
    // So many that those without a vote are drawn small.
    for (const name of ['D', 'E', 'F', 'G', 'H', 'I']) members.push(member(name, { kind: 'learner' }));
    show({
      rules: [
        { id: 'cut', kind: 'drop', from: 'A', to: 'B' },
        { id: 'slow', kind: 'delay', from: ['B'], to: 'C', delayMs: [50, 200], probability: 0.3 },
        { id: 'isolate:C:out', kind: 'drop', from: 'C' },
        { id: 'isolate:C:in', kind: 'drop', to: 'C' },
      ],
      nodes: [
        { name: 'A', state: 'running' },
        { name: 'B', state: 'paused' },
        { name: 'C', state: 'stopped' },
      ],
      status: {
        ...status,
        members: [...members, member('storage-server-1', { kind: 'learner' })],
        peers: [peer('B'), peer('C', { state: 'failed', channel: null }), peer('storage-server-1')],
        counters: { 'refused-message': 3, overflows: 1 },
      },
      notices: (['info', 'warning', 'error'] as const).map((level, i) => notice(i, 'It took effect.', level)),
    });
    await page.getByText('Links and message counts').click();
  },
  'a rule that is edited': async (_, show) => {
    show({ rules: [{ id: 'mine', kind: 'delay', from: 'A', to: 'B', delayMs: [50, 200] }] });
    await page.getByText('Add or edit a rule').click();
    await button('Edit rule mine').click();
  },
  'no quorum, paused, signaling lost': (_, show) => {
    show({
      phase: 'no-quorum',
      paused: true,
      rules: [{ id: 'isolate:A:out', kind: 'drop', from: 'A' }],
      signaling: { state: 'lost', url: 'ws://localhost:5173/signaling', detail: 'The connection was closed' },
    });
  },
  alone: (_, show) => {
    show({ phase: 'alone', nodes: [{ name: 'A', state: 'running' }] });
  },
  stopped: (_, show) => {
    const { status } = readyView();
    const stoppedReason = 'The disk is full.';
    show({
      phase: 'stopped',
      phaseDetail: 'no space',
      status: { ...status, role: 'stopped', stoppedReason },
    });
  },
  removed: (_, show) => {
    const { status } = readyView();
    show({ phase: 'removed', status: { ...status, role: 'stopped', members: [member('B'), member('C')] } });
  },
  replaced: (_, show) => {
    const { status } = readyView();
    show({ isReplaced: true, status: { ...status, role: 'learner' } });
  },
  'a test that runs': (_, show) => {
    show({ test: testView({ obstacles: [{ kind: 'pause', member: 'B' }] }) });
  },
  'a test that failed': async (_, show) => {
    show({ test: failedTest() });
    await expect.element(page.getByLabelText('Key shown')).toBeVisible();
  },
  'a test that measured': async (_, show) => {
    show({ test: measuredTest() });
    await page.getByText('Seed and duration').click();
    await page.getByText('Run from a terminal or Playwright').click();
  },
  'a lesson that may go on': (_, show) => {
    show({ lesson: lessonView({ kind: 'ready', button: 'Split the network' }) });
  },
  'a lesson that waits': (_, show) => {
    show({ lesson: lessonView({ kind: 'busy', text: 'Waiting for two leaders …' }) });
  },
  'a lesson with a wrong answer': (_, show) => {
    const wrong = { option: 2, text: 'Not quite. Two majorities have a member in common.' };
    show({ lesson: lessonView({ kind: 'asking', options: ['A', 'B', 'Both'], wrong }) });
  },
  'a lesson that is over': (_, show) => {
    const text = 'Not seen within 20 s: two leaders. Seen instead: A: leader, term 4.';
    show({ lesson: lessonView({ kind: 'over', end: 'missed', text }) });
  },
  'a command that worked': async (_, show) => {
    show({});
    await button('Snapshot').click();
    await expect.element(page.getByText('Took a snapshot up to entry 128.')).toBeVisible();
  },
  'a command that failed': async (_, show) => {
    show({}).nextError = new Error('There is no member "A".');
    await button('Isolate A').click();
    await expect.element(page.getByText('Isolate A: There is no member "A".')).toBeVisible();
  },
  'a question': async (_, show) => {
    show({});
    await button('Wipe').click();
    await expect.element(button('Yes, wipe it')).toBeVisible();
  },
  'what is looked at': async (_, show) => {
    const { events } = randomTrace({ seed: 3, nodes: 3, events: 60, maxSkewMs: 0 });
    const verdicts = violated().verdicts();
    const leader = liveNode('A', { role: 'leader' });
    const progress = [{ name: 'B', state: 'replicate', matchIndex: 3, nextIndex: 5 }] as const;
    const nodes = [{ ...leader, detail: { ...leader.detail, progress } }, liveNode('B'), liveNode('C')];
    show({ live: { nodes, events, skipped: 12, verdicts } });
    await page.getByText('Filter', { exact: true }).click();
    await page.getByRole('application').click();
    await userEvent.keyboard('{ArrowLeft}[[');
    await expect.element(button('Range to here')).toBeVisible();
  },
  'an entry that was chosen': async (_, show) => {
    const nodes = [liveNode('A', { role: 'leader' }), liveNode('B'), liveNode('C')];
    show({ live: { ...readyView().live, nodes } });
    await page.getByRole('slider', { name: 'Entry' }).fill('4');
  },
  'an event of the log': async (app, show) => {
    const node = id('A');
    const seq = RUN_LENGTH + 1;
    const append = { kind: 'append', first: 4, prevTerm: 7, terms: [7], digests: [1] } as const;
    const event = { seq, node, name: 'A', time: Date.now() - 1000, clock: { [node]: seq }, ...append };
    const { api } = show({ live: { ...readyView().live, events: [event] } });
    const entry = { index: 4, term: 7, kind: 'transaction', data: [{ op: 'SET', key: 'k', val: 'v' }] };
    vi.spyOn(api.raft, 'log').mockResolvedValue([entry]);
    app.dispatchEvent(new RevealEvent({ node, seq }));
    await expect.element(page.getByText('Entry 4 from term 7:')).toBeVisible();
  },
  promises: (_, show) => {
    show({ live: { ...readyView().live, verdicts: violated().verdicts() } });
  },
  'a merged trace': async (app) => {
    const { events } = randomTrace({ seed: 3, nodes: 3, events: 60, maxSkewMs: 0 });
    app.remove();
    embed('trace', events.map(formatEvent).join('\n'));
    embed('report', JSON.stringify('60 events of 3 nodes'));
    document.body.append(document.createElement('tabraft-trace-file'));
    await expect.element(page.getByText('60 events of 3 nodes')).toBeVisible();
  },
  'a counterexample at its violation': async (app) => {
    app.replaceWith(new CounterexampleViewer(TWO_STEPS));
    await userEvent.keyboard('{End}');
    await expect.element(page.getByText(/B is wrong/).first()).toBeVisible();
  },
  'an open class': async (_, show) => {
    show({ lesson: lessonView() });
    await button('Open a class').click();
    await expect.element(button('Groups of three')).toBeVisible();
  },
  'a page that follows a class': async (app) => {
    const lesson = lessonView();
    const question = questionOf(lesson);
    const live = { ...readyView().live, nodes: ['A', 'B', 'C'].map((name) => liveNode(name)) };
    const follow = document.createElement('tabraft-follow');
    follow.scene = sceneOf({ ...readyView(), lesson, live }, 5, question && { ...question, tally: [] });
    follow.isHeard = true;
    app.replaceWith(follow);
    await follow.updateComplete;
    await expect.element(button('Both')).toBeVisible();
  },
  'the QR code': async (_, show) => {
    show({});
    await button('QR code').click();
    await expect.element(page.getByRole('img', { name: /^QR code/ })).toBeVisible();
  },
  'the code for another device, and a wrong one of it': async (_, show) => {
    show({}).entered = { kind: 'refused', problem: 'damaged' };
    await button('Without a server').click();
    await page.getByLabelText('Code from the other device').fill('wrong');
    await button('Connect').click();
    await expect.element(page.getByText(/incomplete or contains a typo/)).toBeVisible();
  },
  'a code to scan, without a camera': async (_, show) => {
    show({});
    await button('Without a server').click();
    await button('Scan with the camera').click();
    await expect.element(page.getByRole('alert').getByText(/camera.*paste/i)).toBeVisible();
  },
  'the code that answers another device': async (_, show) => {
    const controller = show({});
    const { shownCode } = controller;
    if (shownCode !== null) controller.entered = { kind: 'answer', code: shownCode };
    await button('Without a server').click();
    await page.getByLabelText('Code from the other device').fill('offer');
    await button('Connect').click();
    await expect.element(page.getByText('Show this to the first device')).toBeVisible();
  },
  'simulated: free play': async (app) => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'next', until: 'election' });
    Object.assign(app, { controller, here: 'play' });
    await button('Messages').click();
    await expect.element(button('Drop')).toBeEnabled();
  },
  'simulated: a rule that is off': async (app) => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'start', setup: { ...FIRST_SETUP, mutant: 'vote-before-durable' } });
    await controller.perform({ do: 'next', until: 'commit' });
    Object.assign(app, { controller, here: 'rules' });
    await expect.element(page.getByText(/The invariant .* is violated/).first()).toBeVisible();
  },
  'simulated: a solved challenge': async (app) => {
    const controller = new SimulatedController('');
    await controller.perform({ do: 'start', setup: CHALLENGES[0]?.setup ?? FIRST_SETUP });
    for (const name of ['A', 'B']) {
      await controller.perform({ do: 'act', act: ['campaign', name] });
      await controller.perform({ do: 'seek', ms: controller.player.ms + 1000 });
      await controller.api.faults.preset('isolate', name);
    }
    Object.assign(app, { controller, here: 'challenges' });
    await expect.element(page.getByText(/^Solved/)).toBeVisible();
  },
};

/** Where the page shows what the state is about. The others are at the lessons. */
const PLACES: Readonly<Record<string, string>> = {
  'a module with another workload': 'data',
  'the tour, with a menu open': 'start',
  'the tour, with a partition and a long answer': 'start',
  alone: 'start',
  data: 'data',
  'operations and outcomes': 'data',
  'rules and presets': 'faults',
  'faults and notices': 'faults',
  'a rule that is edited': 'faults',
  stopped: 'timeline',
  removed: 'curves',
  'a test that runs': 'tests',
  'a test that failed': 'tests',
  'a test that measured': 'tests',
  'what is looked at': 'timeline',
  'an entry that was chosen': 'logs',
  'a violation at an entry': 'logs',
  'an event of the log': 'timeline',
  promises: 'promises',
  'an open class': 'join',
  'the QR code': 'join',
  'the code for another device, and a wrong one of it': 'join',
  'a code to scan, without a camera': 'join',
  'the code that answers another device': 'join',
};

/** Two leaders of one term. */
function violated(): TraceInvariants {
  const invariants = new TraceInvariants();
  for (const [at, name] of ['A', 'B'].entries()) {
    const node = id(name);
    const header = { seq: RUN_LENGTH + 1, node, name, time: at, clock: { [node]: RUN_LENGTH + 1 } };
    invariants.feed({ ...header, kind: 'role', role: 'leader', term: 7 });
  }
  return invariants;
}

/** As it stands in the monitor's page. */
function embed(name: string, text: string): void {
  const element = document.createElement('script');
  element.type = 'application/json';
  element.id = name;
  element.textContent = text;
  document.body.append(element);
}

function tagsIn(root: Document | ShadowRoot): string[] {
  return [...root.querySelectorAll('*')].flatMap(({ localName, shadowRoot }) =>
    shadowRoot === null ? [localName] : [localName, ...tagsIn(shadowRoot)],
  );
}

let app: LabApp | null = null;
/** The tags that each state showed when it was last opened. */
const shownTags = new Map<string, string[]>();

async function open(name: string): Promise<void> {
  const state = STATES[name] ?? (() => undefined);
  // As a reloaded tab finds it.
  sessionStorage.setItem('tabraft.typed.place', JSON.stringify({ here: PLACES[name] ?? 'lessons' }));
  localStorage.setItem('tabraft.details', String(PLACES[name] !== 'start'));
  sessionStorage.setItem('tabraft.typed.cluster', JSON.stringify({ isOpen: true }));
  const opened = new LabApp(name.startsWith('simulated'));
  app = opened;
  document.body.append(opened);
  await state(opened, (change) => {
    const controller = new FakeController({ ...readyView(), ...change });
    opened.controller = controller;
    return controller;
  });
  await opened.updateComplete;
  // What the sticky row of sections covers, anybody can scroll to where it does not.
  scrollTo(0, 0);
  // What components below it render, and what those do, up to the next paint.
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  shownTags.set(name, tagsIn(document));
}

beforeAll(() => {
  const { documentElement: root } = document;
  root.lang = 'en';
  // A colour halfway to another is not what anybody reads.
  for (const speed of ['fast', 'normal', 'slow']) root.style.setProperty(`--wa-transition-${speed}`, '0s');
});

afterEach(() => {
  app?.remove();
  for (const left of document.querySelectorAll(
    'tabraft-trace-file, tabraft-follow, tabraft-story, tabraft-counterexample, #trace, #report',
  ))
    left.remove();
  chooseTheme('system');
  sessionStorage.clear();
  localStorage.clear();
});

// Colours depend on the theme alone, and what fits on the width alone, so two of the four pairs show everything.
describe.each([
  ['light', 1280],
  ['dark', 360],
] as const)('in the %s theme, %i pixels wide', (theme, width) => {
  test.each(Object.keys(STATES))('there are no accessibility violations: %s', async (name) => {
    chooseTheme(theme);
    await page.viewport(width, 900);
    await open(name);
    const { violations } = await axe.run(document, {
      runOnly: { type: 'tag', values: STANDARD },
      resultTypes: ['violations'],
    });
    const found = violations.flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id}: ${target.flat().join(' ')}: ${failureSummary ?? ''}`),
    );
    expect(found).toEqual([]);
    // A menu covers what is beneath it, until it is closed.
    if (page.getByRole('group', { name: /^Actions for/ }).query() !== null)
      await userEvent.keyboard('{Escape}');
    expectReachable();
    if (width > PHONE.width) return;
    await page.viewport(PHONE.width, PHONE.height);
    await untilPainted();
    expectReachable();
  });

  test('nothing is wider than the page', async () => {
    await page.viewport(width, 900);
    await open('data');
    const { scrollWidth, clientWidth } = document.documentElement;
    expect(scrollWidth).toBeLessThanOrEqual(clientWidth);
  });
});

test('the tested states cover every component', async () => {
  const sources = import.meta.glob<string>('../../src/lab/**/*.ts', {
    query: '?raw',
    import: 'default',
    eager: true,
  });
  const tags = Object.values(sources).flatMap((text) =>
    [...text.matchAll(/@customElement\('([^']+)'\)/g)].map(([, tag = '']) => tag),
  );
  for (const name of Object.keys(STATES)) {
    if (shownTags.has(name)) continue;
    await open(name);
    document.querySelector('tabraft-story, tabraft-counterexample')?.remove();
    app?.remove();
  }
  const shown = new Set([...shownTags.values()].flat());
  expect(tags.filter((tag) => !shown.has(tag))).toEqual([]);
});
