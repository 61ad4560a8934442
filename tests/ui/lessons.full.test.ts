import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { LESSONS } from '../../src/lab/lessons/catalog.ts';
import '../../src/lab/shell/app.ts';
import type { LabApp } from '../../src/lab/shell/app.ts';
import './all-views.ts';
import '../../src/lab/common/look/theme.css';
import type { LessonMoment } from '../../src/lab/model/view.ts';
import { FakeController, lessonView, liveNode, member, readyView } from './fake-controller.ts';
import { FONTS, setFont } from './fonts.ts';

/** The tests' frame is scaled, so the browser's ratio for a box that is wholly in sight can be 1 less a rounding error. */
const WHOLE = { ratio: 0.9999 };

let app: LabApp;
let controller: FakeController;

async function open(): Promise<void> {
  controller = new FakeController(readyView());
  app = document.createElement('tabraft-app');
  app.controller = controller;
  app.here = 'lessons';
  document.body.append(app);
  await app.updateComplete;
}

beforeEach(async () => {
  await page.viewport(1280, 900);
  localStorage.clear();
  await open();
});

afterEach(async () => {
  app.remove();
  localStorage.clear();
  await page.viewport(1280, 900);
});

const button = (name: string) => page.getByRole('button', { name, exact: true });
const hasFocus = (name: string) => button(name).query()?.matches(':focus') === true;
const spoken = () => page.getByRole('status', { name: 'Lesson' });
const acts = () => controller.calls.filter(({ name }) => name === 'lesson').map(({ args }) => args[0]);
const show = (now: LessonMoment) => controller.change({ lesson: lessonView(now) });
/** Reads the sentences one after the other, to the last one. */
async function readOn(): Promise<string[]> {
  await expect.element(spoken()).toBeVisible();
  const said: string[] = [];
  for (;;) {
    await app.updateComplete;
    const text = spoken().query()?.textContent.trim() ?? '';
    if (text !== said.at(-1)) said.push(text);
    const next = button('Next').query();
    if (next === null) return said;
    await button('Next').click();
    await expect.poll(() => spoken().query()?.textContent.trim()).not.toBe(text);
  }
}

describe('the lesson list', () => {
  test('shows every lesson with a summary and further reading', async () => {
    for (const { title, about, source, minutes } of LESSONS) {
      await expect
        .element(page.getByRole('region', { name: 'Lessons' }).getByText(title, { exact: true }))
        .toBeVisible();
      await expect.element(page.getByText(`${about} ${minutes} min · ${source}`)).toBeVisible();
    }
    await expect.element(page.getByText('10 minutes').first()).toBeVisible();
    await button('Begin: Figure 8').click();
    expect(acts()).toEqual([{ do: 'begin', name: 'figure-8' }]);
  });

  test('offers a fix when lessons cannot start', async () => {
    controller.changeStatus({ members: [member('A')] });
    // A popup blocker allows one tab for each click.
    const open = vi.spyOn(window, 'open').mockReturnValue(null);
    await button('Open a tab').first().click();
    expect(open).toHaveBeenCalledOnce();
    open.mockRestore();
    await expect.element(button('Simulate: The leader dies')).toBeVisible();
    controller.changeStatus({ members: [member('A'), member('B'), member('C')] });
    await expect.element(button('Begin: The leader dies')).toBeEnabled();
    controller.change({ rules: [{ id: 'mine', kind: 'drop', from: 'A' }] });
    await button('Heal all').click();
    await expect.poll(() => controller.asked).toContain('faults.clear');
  });
});

describe.each(FONTS)('in a %s font', (font) => {
  beforeEach(() => setFont(font));

  test.each([1280, 390])(
    'the layout does not shift when lessons become unavailable, at %i px',
    async (width) => {
      await page.viewport(width, 900);
      const begin = page.getByRole('button', { name: /(Begin|Simulate): The leader dies/ });
      const heading = page.getByRole('heading', { name: 'Lessons' });
      const top = (): number =>
        Math.round(
          begin.element().getBoundingClientRect().top - heading.element().getBoundingClientRect().top,
        );
      await expect.element(begin).toBeEnabled();
      const before = top();
      const gone = ['A', 'B', 'C'].map(
        (name) => ({ name, state: name === 'C' ? 'gone' : 'running' }) as const,
      );
      const hindrances: [RegExp, () => void][] = [
        [
          /The cluster has active faults/,
          () => controller.change({ rules: [{ id: 'mine', kind: 'drop', from: 'A' }] }),
        ],
        [/C is offline\. Lessons need/, () => controller.change({ nodes: gone })],
        [/Lessons need three tabs/, () => controller.changeStatus({ members: [member('A')] })],
      ];
      for (const [text, hinder] of hindrances) {
        hinder();
        await expect.element(page.getByText(text)).toBeVisible();
        expect(top()).toBe(before);
      }
    },
  );
});

describe('a running lesson', () => {
  test('shows one sentence at a time, and lets the user go back or exit', async () => {
    show({ kind: 'ready', button: 'Split the network' });
    await expect.element(page.getByText('Step 1 of 3')).toBeVisible();
    await expect.element(button('Back')).toBeDisabled();
    expect(await readOn()).toEqual([
      'A is the leader in term 4.',
      'The network is about to split: A here, B and C there.',
      'A is not told.',
      'There are two leaders: A in term 4, and B in term 5.',
      'Both believe that they lead, and each gets a write.',
      'Which write will count?',
    ]);
    await expect.element(page.getByText('Step 2 of 3')).toBeVisible();
    await button('Back').click();
    await expect.element(spoken()).toHaveTextContent('Both believe that they lead');
    expect(button('Split the network').query()).toBeNull();
    await button('Next').click();
    await button('Split the network').click();
    await button('Leave').click();
    expect(acts()).toEqual([{ do: 'go-on' }, { do: 'leave' }]);
  });

  test('advances automatically to a step’s result, and replays it slowly', async () => {
    const steps = [{ tell: 'The network is about to split.', seen: null, span: null }];
    controller.change({ lesson: lessonView({ kind: 'ready', button: 'Split' }, { steps }) });
    await button('Split').click();
    controller.change({ lesson: lessonView({ kind: 'busy', text: 'Waiting …' }, { steps }) });
    await expect.element(spoken()).toHaveTextContent('about to split');
    const to = Date.now();
    const seen = [
      { tell: 'The network is about to split.', seen: 'It is split.', span: { from: to - 200, to } },
    ];
    controller.change({ lesson: lessonView({ kind: 'busy', text: 'Healing …' }, { steps: seen }) });
    await expect.element(spoken()).toHaveTextContent('It is split.');
    await button('Details').click();
    await expect.element(page.getByLabelText('Speed', { exact: true })).toHaveValue('20');
    await button('Replay slowly').click();
    // The last sentence stays until the reader goes on.
    const over = { kind: 'over', end: 'done', text: 'Lesson complete.' } as const;
    controller.change({ lesson: lessonView(over, { steps: seen }) });
    await button('Next').click();
    await expect.element(spoken()).toHaveTextContent('Done Lesson complete.');
  });

  test('asks a question, and explains a wrong answer', async () => {
    show({ kind: 'asking', options: ['A', 'Both'], wrong: null });
    await readOn();
    await button('Both').click();
    expect(acts()).toEqual([{ do: 'answer', option: 1 }]);
    const wrong = { option: 1, text: 'Not quite. Two majorities have a member in common.' };
    show({ kind: 'asking', options: ['A', 'Both'], wrong });
    await expect.element(page.getByText('Both: Not quite. Two majorities')).toBeVisible();
  });

  test('moves the focus to the next button at each step', async () => {
    const steps = [{ tell: 'The network is about to split.', seen: null, span: null }];
    const tell = (now: LessonMoment) => controller.change({ lesson: lessonView(now, { steps }) });
    button('Begin: The leader dies').query()?.focus();
    await userEvent.keyboard('{Enter}');
    tell({ kind: 'ready', button: 'First' });
    await expect.poll(() => hasFocus('First')).toBe(true);
    await userEvent.keyboard('{Enter}');
    tell({ kind: 'busy', text: 'Waiting …' });
    await expect.element(page.getByText('Waiting …')).toBeVisible();
    tell({ kind: 'asking', options: ['One', 'Two'], wrong: null });
    await expect.poll(() => hasFocus('One')).toBe(true);
    tell({ kind: 'asking', options: ['One', 'Two'], wrong: { option: 1, text: 'Not quite.' } });
    await expect.poll(() => hasFocus('Two')).toBe(true);
    tell({ kind: 'over', end: 'left', text: 'You left the lesson.' });
    await expect.poll(() => hasFocus('Repeat lesson')).toBe(true);
  });

  test('can be stepped through by keyboard alone', async () => {
    show({ kind: 'asking', options: ['One', 'Two'], wrong: null });
    await button('Next').click();
    for (let sentence = 0; sentence < 4; sentence += 1) {
      await expect.poll(() => hasFocus('Next')).toBe(true);
      await userEvent.keyboard('{Enter}');
    }
    await expect.poll(() => hasFocus('One')).toBe(true);
  });

  test.each([
    [1280, 900],
    [390, 844],
  ])('keeps its buttons in place and visible at %i px', async (width, height) => {
    await page.viewport(width, height);
    show({ kind: 'ready', button: 'Split the network' });
    const top = (): number => Math.round(button('Back').element().getBoundingClientRect().top);
    await expect.element(button('Next')).toBeInViewport(WHOLE);
    const tops = new Set([top()]);
    while (button('Next').query() !== null) {
      await button('Next').click();
      await app.updateComplete;
      tops.add(top());
    }
    await expect.element(button('Split the network')).toBeInViewport(WHOLE);
    if (width === 1280) expect([...tops]).toHaveLength(1);
    await expect.element(app.shadowRoot?.querySelector('tabraft-cluster') ?? null).toBeInViewport(WHOLE);
  });

  test('keeps the members and the Next button visible on a projector at 200 % zoom', async () => {
    await page.viewport(960, 470);
    const nodes = ['A', 'B', 'C'].map((name) => liveNode(name));
    controller.change({ live: { ...readyView().live, nodes }, lesson: lessonView() });
    await expect.element(button('Next')).toBeInViewport(WHOLE);
    for (const name of ['A', 'B', 'C'])
      await expect.element(page.getByRole('button', { name: new RegExp(`^${name}:`) })).toBeInViewport(WHOLE);
  });

  test('does not take the focus back after the user moves it', async () => {
    show({ kind: 'ready', button: 'First' });
    await readOn();
    await button('First').click();
    button('Invite').query()?.focus();
    show({ kind: 'asking', options: ['One', 'Two'], wrong: null });
    await expect.element(button('One')).toBeVisible();
    expect(hasFocus('One')).toBe(false);
  });

  test('says how it ended, and what comes next', async () => {
    show({ kind: 'ready', button: 'First' });
    await expect.element(button('Next')).toBeVisible();
    show({ kind: 'over', end: 'missed', text: 'Not seen within 20 s: two leaders.' });
    await expect.element(spoken()).toHaveTextContent('Aborted Not seen within 20 s: two leaders.');
    await button('Repeat lesson').click();
    expect(acts()).toEqual([{ do: 'begin', name: 'two-leaders' }]);
    await button('All lessons').click();
    await expect.poll(() => hasFocus('Begin: One value, three copies')).toBe(true);
  });

  test('is marked as completed in this browser only once it has run to its end', async () => {
    for (const now of [
      { kind: 'busy', text: 'Past the question.' },
      { kind: 'over', end: 'left', text: 'You left.' },
      { kind: 'over', end: 'missed', text: 'It timed out.' },
    ] as const) {
      controller.change({ lesson: lessonView(now, { steps: [] }) });
      await expect.element(page.getByText(now.text)).toBeVisible();
      await expect.element(page.getByText(/0 of 7 completed/)).toBeVisible();
    }
    controller.change({ lesson: lessonView({ kind: 'over', end: 'done', text: '' }) });
    await expect.element(page.getByText(/1 of 7 completed/)).toBeVisible();
    app.remove();
    await open();
    await expect.element(button('Repeat: The network splits')).toBeVisible();
    await expect.element(page.getByText(/1 of 7 completed/)).toBeVisible();
    // In another tab, whose storage tells all others.
    localStorage.setItem('tabraft.lessons', JSON.stringify(['two-leaders', 'stale-read']));
    window.dispatchEvent(new StorageEvent('storage', { key: 'tabraft.lessons' }));
    await expect.element(page.getByText(/2 of 7 completed/)).toBeVisible();
  });
});
