import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { describeTraceEvent, Names } from '../../src/instruments/trace/events/describe.ts';
import type { TraceEvent } from '../../src/instruments/trace/events/event.ts';
import '../../src/lab/shell/app.ts';
import type { LabApp } from '../../src/lab/shell/app.ts';
import './all-views.ts';
import '../../src/lab/common/look/theme.css';
import type { EventLog } from '../../src/lab/inspect/timeline/event-log.ts';
import { FakeController, readyView } from './fake-controller.ts';
import { shiftsWhile, untilPainted } from './painting.ts';
import { randomTrace } from '../support/random-trace.ts';

/** As many as the page keeps, and as many again that come later. */
const KEPT = 20_000;
const { events: TRACE } = randomTrace({ seed: 5, nodes: 3, events: KEPT + 2000, maxSkewMs: 0 });
const names = new Names();
for (const event of TRACE) names.add(event);
const words = (event: TraceEvent | undefined): string =>
  event === undefined ? 'none' : describeTraceEvent(event, names.of);

let app: LabApp;
let controller: FakeController;

beforeEach(async () => {
  await page.viewport(1280, 900);
  sessionStorage.setItem('tabraft.typed.place', JSON.stringify({ here: 'timeline' }));
  controller = new FakeController({ ...readyView(), notices: [] });
  app = document.createElement('tabraft-app');
  app.controller = controller;
  document.body.append(app);
  await app.updateComplete;
  await expect.element(list()).toBeInTheDocument();
  // The messages of the trace are pings.
  await page.getByRole('checkbox', { name: 'Heartbeats' }).click();
  // What is out of sight is renewed seldom.
  log().scrollIntoView();
});

afterEach(() => {
  app.remove();
  sessionStorage.clear();
});

/** What the page keeps when so many events have come. */
const tell = (until: number, from = Math.max(0, until - KEPT)): void =>
  controller.change({ live: { ...controller.view.live, events: TRACE.slice(from, until) } });

const list = () => page.getByRole('listbox', { name: 'Event list' });
const options = () => list().getByRole('option');
const button = (name: string) => page.getByRole('button', { name, exact: true });
const log = (): EventLog => {
  const timeline = app.shadowRoot
    ?.querySelector('tabraft-timeline-section')
    ?.shadowRoot?.querySelector('tabraft-timeline');
  const found = timeline?.shadowRoot?.querySelector('tabraft-event-log');
  if (!found) throw new Error('there is no text');
  return found;
};
const scroller = (): HTMLElement => list().element() as HTMLElement;
const idOf = (event: TraceEvent | undefined): string => `${event?.node}:${event?.seq}`;

/** Where the row of an event is seen; null: it is not. */
const topOf = (event: TraceEvent | undefined): number | null => {
  const row = log().shadowRoot?.getElementById(idOf(event));
  if (!row) return null;
  const box = row.getBoundingClientRect();
  const frame = scroller().getBoundingClientRect();
  return box.bottom <= frame.top || box.top >= frame.bottom ? null : box.top - frame.top;
};
const isSeen = (event: TraceEvent | undefined) => topOf(event) !== null;

async function leaveOutB(): Promise<void> {
  await page.getByRole('region', { name: 'Timeline' }).getByLabelText('B', { exact: true }).click();
}

/** As a finger or a wheel does it, and then everything that it starts has been painted. */
async function scrollTo(top: number): Promise<void> {
  scroller().scrollTop = top;
  let last = Number.NaN;
  await expect
    .poll(async () => {
      await new Promise(requestAnimationFrame);
      const isStill = last === scroller().scrollTop;
      last = scroller().scrollTop;
      return isStill;
    })
    .toBe(true);
}

describe('the timeline’s event log', () => {
  test('lists the same events as the diagram, with the same filters', async () => {
    tell(12);
    await expect.element(options()).toHaveLength(12);
    for (const [at, event] of TRACE.slice(0, 12).entries())
      await expect.element(options().nth(at)).toHaveTextContent(words(event));
    await page.getByText('Filter', { exact: true }).click();
    await leaveOutB();
    const left = TRACE.slice(0, 12).filter(({ name }) => name !== 'B');
    await expect.element(options()).toHaveLength(left.length);
    await page.getByRole('checkbox', { name: 'Heartbeats' }).click();
    const fewer = left.filter(({ kind }) => kind !== 'send' && kind !== 'receive');
    await expect.element(options()).toHaveLength(fewer.length);
    await expect.element(page.getByText(`${fewer.length} events, newest last`)).toBeVisible();
  });

  test('renders a few dozen rows, not all, when it is hidden in the middle of an update', async () => {
    tell(1000);
    await expect.poll(() => isSeen(TRACE[999])).toBe(true);
    const shown = log();
    const rows = scroller();
    let added = 0;
    new MutationObserver((changes) => {
      added += changes
        .flatMap(({ addedNodes }) => [...addedNodes])
        .filter((node) => node instanceof Element).length;
    }).observe(rows, { childList: true, subtree: true });
    app.style.display = 'none';
    shown.leftOut = new Set();
    await untilPainted();
    expect(added).toBeLessThan(100);
  });

  test('keeps 20,000 events, renders a few dozen, and scrolls to the newest', async () => {
    tell(KEPT);
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
    expect(options().elements().length).toBeLessThan(80);
    await expect.element(options().last()).toHaveAttribute('aria-setsize', String(KEPT));
    for (let at = 1; at <= 20; at += 1) tell(KEPT + at * 100);
    await expect.poll(() => isSeen(TRACE[KEPT + 1999])).toBe(true);
    expect(options().elements().length).toBeLessThan(80);
  });

  test('renders no rows while hidden, and catches up when shown', async () => {
    tell(50);
    await expect.poll(() => isSeen(TRACE[49])).toBe(true);
    // Within its timeline, which is renewed by itself.
    log().style.display = 'none';
    await untilPainted();
    tell(200);
    await expect.poll(() => log().events.length).toBe(200);
    await new Promise((resolve) => setTimeout(resolve, 1000));
    expect(options().elements()).toHaveLength(0);
    expect(log().shadowRoot?.getElementById(idOf(TRACE[199]))).toBeNull();
    log().style.display = '';
    await expect.poll(() => isSeen(TRACE[199])).toBe(true);
  });

  test('causes no layout shift while new events evict the oldest', async () => {
    tell(KEPT);
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
    tell(KEPT + 4);
    await expect.poll(() => isSeen(TRACE[KEPT + 3])).toBe(true);
    const shifts = await shiftsWhile(async () => {
      for (let at = 2; at <= 12; at += 1) {
        tell(KEPT + at * 4);
        await expect.poll(() => isSeen(TRACE[KEPT + at * 4 - 1])).toBe(true);
        await untilPainted();
      }
    });
    expect(shifts).toEqual([]);
  });

  test('stacks its rows vertically, however wide they are', async () => {
    tell(200);
    await expect.poll(() => isSeen(TRACE[199])).toBe(true);
    for (const width of [390, 1280, 500]) {
      await page.viewport(width, 900);
      await untilPainted();
      const boxes = options()
        .elements()
        .map((row) => row.getBoundingClientRect());
      expect(boxes.length).toBeGreaterThan(5);
      for (const [at, { bottom }] of boxes.slice(0, -1).entries())
        expect(Math.abs((boxes[at + 1]?.top ?? 0) - bottom)).toBeLessThan(1);
    }
  });

  test('keeps the rows that the user scrolled to in view while new events evict the oldest', async () => {
    tell(KEPT);
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
    scroller().focus();
    await scrollTo(1000);
    const read = TRACE.slice(0, 100).find(isSeen);
    const top = topOf(read);
    expect(read).toBeDefined();
    for (let at = 1; at <= 20; at += 1) {
      tell(KEPT + at * 100);
      await new Promise(requestAnimationFrame);
      expect(topOf(read)).toBe(top);
    }
    await expect.element(page.getByText('20,000 events, paused; 2,000 newer')).toBeVisible();
    expect(topOf(read)).toBe(top);
    expect(scroller().matches(':focus')).toBe(true);

    await button('Follow new events').click();
    await expect.poll(() => isSeen(TRACE[KEPT + 1999])).toBe(true);
    await expect.element(button('Follow new events, on')).toBeVisible();
  });

  test('keeps the user’s reading position when a filter hides events', async () => {
    tell(KEPT);
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
    await scrollTo(100_000);
    const read = TRACE.filter(({ name }) => name !== 'B').find(isSeen);
    await page.getByText('Filter', { exact: true }).click();
    await leaveOutB();
    await expect.element(page.getByText(/1\d,\d{3} events/)).toBeVisible();
    await expect.poll(() => isSeen(read)).toBe(true);
  });

  test('selects an event in the diagram when its row is clicked', async () => {
    tell(20);
    await expect.element(options()).toHaveLength(20);
    await options().nth(14).click();
    await expect.element(button('Deselect')).toBeVisible();
    await expect.element(options().nth(14)).toHaveAttribute('aria-selected', 'true');
    await expect.element(page.getByRole('application')).toHaveAccessibleDescription(saying(TRACE[14]));
  });

  test('is a single Tab stop with keyboard navigation, and Enter selects a row', async () => {
    tell(KEPT);
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
    scroller().focus();
    await userEvent.keyboard('{Home}{ArrowDown}{ArrowDown}');
    const active = () => scroller().getAttribute('aria-activedescendant');
    await expect.poll(active).toBe(idOf(TRACE[2]));
    await expect.poll(() => isSeen(TRACE[2])).toBe(true);
    await userEvent.keyboard('{PageDown}{Enter}');
    await expect.element(page.getByRole('application')).toHaveAccessibleDescription(saying(TRACE[12]));
    await expect.element(options().nth(12)).toHaveAttribute('aria-selected', 'true');
    expect(scroller().matches(':focus')).toBe(true);
    await userEvent.keyboard('{End}');
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
  });

  test('scrolls to an event that is selected while the first rows are being measured', async () => {
    const shown = { groups: log().groups, events: TRACE.slice(0, 500), cursor: TRACE[499]?.time };
    app.remove();
    for (const frames of [0, 1, 2, 4]) {
      const fresh = Object.assign(document.createElement('tabraft-event-log'), shown);
      fresh.style.width = '390px';
      document.body.append(fresh);
      await fresh.updateComplete;
      onTestFinished(() => fresh.remove());
      for (let frame = 0; frame < frames; frame += 1) await new Promise(requestAnimationFrame);
      Object.assign(fresh, { leftOut: new Set(), chosen: TRACE[100] });
      for (let frame = 0; frame < 8; frame += 1) await new Promise(requestAnimationFrame);
      await expect.element(page.getByRole('option', { selected: true })).toBeInViewport();
      fresh.remove();
    }
  });

  test('highlights the event selected in the diagram, and marks causally related events', async () => {
    tell(KEPT);
    await expect.poll(() => isSeen(TRACE[KEPT - 1])).toBe(true);
    await page.getByRole('application').click({ position: { x: 4, y: 120 } });
    await userEvent.keyboard('{ArrowRight}{ArrowLeft}{ArrowLeft}');
    const selected = () =>
      options()
        .elements()
        .filter((row) => row.getAttribute('aria-selected') === 'true');
    await expect.poll(() => selected().length).toBe(1);
    const chosenId = selected()[0]?.id;
    const chosen = TRACE.find((event) => idOf(event) === chosenId);
    expect(isSeen(chosen)).toBe(true);
    await expect.element(page.getByRole('application')).toHaveAccessibleDescription(saying(chosen));
    await expect.element(page.getByText('← happened before').first()).toBeInTheDocument();
  });
});

/** The words of an event, wherever they stand. */
function saying(event: TraceEvent | undefined): RegExp {
  return new RegExp(words(event).replaceAll(/[()]/g, String.raw`\$&`));
}

test('“All” includes the events that arrive after the click', async () => {
  const now = Date.now();
  const events = TRACE.slice(0, 3).map((event, at) => ({ ...event, time: now + at * 600_000 }));
  const tellFirst = (count: number): void =>
    controller.change({ live: { ...controller.view.live, events: events.slice(0, count) } });
  const timeline = page.getByRole('region', { name: 'Timeline' });
  tellFirst(2);
  await button('All').click();
  await expect.element(timeline.getByText(/this 10\.0 min window/i)).toBeVisible();
  tellFirst(3);
  await expect.element(timeline.getByText(/this 20\.0 min window/i)).toBeVisible();
});

test('“Follow” keeps the width of “All”', async () => {
  const now = Date.now();
  const events = TRACE.slice(0, 2).map((event, at) => ({ ...event, time: now + at * 600_000 }));
  controller.change({ live: { ...controller.view.live, events } });
  const timeline = page.getByRole('region', { name: 'Timeline' });
  await button('All').click();
  await button('Follow').click();
  await expect.element(button('Follow, on')).toBeVisible();
  await expect.element(timeline.getByText(/this 10\.0 min window/i)).toBeVisible();
});

test('the list is not blank after it was hidden in the middle of a scroll', async () => {
  // The virtualizer reads the offset again 150 ms after a scroll, and a hidden list's offset is 0.
  const scrollEnd = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 500));
  tell(500);
  await expect.poll(() => isSeen(TRACE[499])).toBe(true);
  const element = scroller();
  // The first return also measures new rows, which scrolls the list by itself.
  for (let visit = 0; visit < 2; visit += 1) {
    await scrollEnd();
    await button('Logs').click();
    await expect.poll(() => element.clientHeight).toBe(0);
    element.dispatchEvent(new Event('scroll'));
    await scrollEnd();
    await button('Timeline').click();
    await untilPainted();
    await expect.poll(() => isSeen(TRACE[499])).toBe(true);
  }
});
