import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import '../../src/lab/shell/app.ts';
import './all-views.ts';
import type { App } from '../../src/lab/shell/app.ts';
import { GoToEvent } from '../../src/lab/shell/header.ts';
import '../../src/lab/shell/theme.css';
import type { Ring } from '../../src/lab/diagram/ring/ring.ts';
import type { Marks, PageView } from '../../src/lab/view.ts';
import { clusterOf, written } from './cluster-of.ts';
import { FakeController, readyView } from './fake-controller.ts';

let app: App;
let ring: Ring;

beforeEach(async () => {
  await page.viewport(1280, 900);
  app = document.createElement('tabraft-app');
  app.controller = new FakeController({ ...readyView(), ...clusterOf(3) });
  document.body.append(app);
  await expect.element(page.getByText('number and colour: term', { exact: true })).toBeVisible();
  const found = app.shadowRoot?.querySelector('tabraft-cluster')?.shadowRoot?.querySelector('tabraft-ring');
  if (!found) throw new Error('there is no ring');
  ring = found;
});

afterEach(() => {
  app.remove();
  sessionStorage.clear();
});

async function show(change: Partial<PageView>): Promise<void> {
  ring.view = { ...readyView(), ...change };
  await ring.updateComplete;
}

async function goTo(place: string): Promise<void> {
  app.shadowRoot?.querySelector('tabraft-header')?.dispatchEvent(new GoToEvent(place));
  await app.updateComplete;
}

const all = (selector: string): HTMLElement[] => [...ring.renderRoot.querySelectorAll<HTMLElement>(selector)];
const node = (name: string) => page.getByRole('button', { name: new RegExp(`^${name}:`) });
const link = (one: string, other: string) =>
  page.getByRole('button', { name: new RegExp(`^The link between ${one} and ${other}`) });

/** The boxes that the strip of a member has room for, oldest first. */
function boxesOf(name: string): HTMLElement[] {
  const log = all('.log')[name.charCodeAt(0) - 65];
  const bottom = log?.getBoundingClientRect().bottom ?? 0;
  const boxes = [...(log?.querySelectorAll<HTMLElement>('.box') ?? [])];
  return boxes.filter((box) => box.getBoundingClientRect().top < bottom).reverse();
}
const textOf = (box: Element): string => [...box.children].map(({ textContent }) => textContent).join(' ');

test('a link that is not direct says its path, whichever end has told it', async () => {
  const view = { ...readyView(), ...clusterOf(3) };
  const [a = '', , c = ''] = view.status.members.map(({ id }) => id);
  const paths = [{ [c]: 'turn' }, { [a]: 'server' }, {}] as const;
  await show({ ...view, nodes: view.nodes.map((each, at) => ({ ...each, paths: paths[at] ?? {} })) });
  await expect.element(link('A', 'B')).toHaveAccessibleName(/works\. It runs through the signaling server$/);
  await expect.element(link('B', 'C')).toHaveAccessibleName(/works$/);
  expect(all('.link .path').map(({ textContent }) => textContent)).toEqual(['server', 'TURN']);
  expect(all('line.indirect')).toHaveLength(2);
});

describe('the layout', () => {
  const ROUND = '.node, .link';
  const PARTS = [
    ROUND,
    '.few .words :is(.mark, .vote, .log)',
    '.pip',
    '.member :is(.badge, .mark, .vote, .log)',
    '.hint, .legend span',
  ].join();
  /** Rounding, in pixels. */
  const SLACK = 0.5;

  interface Part {
    readonly name: string;
    readonly box: DOMRect;
    readonly isRound: boolean;
  }

  /** A circle is a point with a radius around it. */
  function overlap(one: Part, other: Part): boolean {
    const radius = ({ box, isRound }: Part): number => (isRound ? box.width / 2 : 0);
    const reach = radius(one) + radius(other);
    const a = one.box;
    const b = other.box;
    const dx = Math.max(a.left - b.right, b.left - a.right) + reach;
    const dy = Math.max(a.top - b.bottom, b.top - a.bottom) + reach;
    if (reach === 0) return dx < -SLACK && dy < -SLACK;
    return Math.hypot(Math.max(0, dx), Math.max(0, dy)) < reach - SLACK;
  }

  function faults(): string[] {
    const edge = ring.getBoundingClientRect();
    const parts = all(PARTS)
      .filter((element) => element.checkVisibility())
      .map((element) => ({
        name: `${element.className} ${element.closest<HTMLElement>('[data-name]')?.dataset['name'] ?? ''}`,
        box: element.getBoundingClientRect(),
        isRound: element.matches(ROUND),
      }));
    const isOutside = ({ box }: Part): boolean =>
      Math.max(edge.left - box.left, box.right - edge.right, edge.top - box.top, box.bottom - edge.bottom) >
      SLACK;
    const clipped = all('.few .vote, .member .vote').filter((vote) => vote.scrollWidth > vote.clientWidth);
    return [
      ...parts.filter(isOutside).map(({ name }) => `${name} crosses the edge`),
      ...clipped.map(({ textContent }) => `${textContent} is clipped`),
      ...parts.flatMap((one, at) =>
        parts
          .slice(at + 1)
          .flatMap((other) => (overlap(one, other) ? `${one.name} covers ${other.name}` : [])),
      ),
    ];
  }

  test.each([
    [390, 844, 'lessons'],
    [1280, 720, 'lessons'],
    [1280, 720, 'logs'],
    [1920, 1080, 'lessons'],
    [1920, 1080, 'logs'],
  ])('nothing overlaps for 1 to 9 members at %i by %i px, beside the %s', async (width, height, place) => {
    await page.viewport(width, height);
    await goTo(place);
    const marks: Marks = { members: ['A', 'B'], index: 6, term: 3 };
    const found: string[] = [];
    for (let count = 1; count <= 9; count += 1)
      for (const cluster of [clusterOf(count), clusterOf(count, 3), clusterOf(count, count, marks)]) {
        await show(cluster);
        expect(all('.log')).toHaveLength(count);
        // The handles of a large ring follow the chosen member. The second click closes its panel.
        for (const member of count > 5 ? all('.node') : all('.node').slice(0, 1)) {
          member.click();
          member.click();
          await ring.updateComplete;
          found.push(...faults().map((fault) => `${count} members: ${fault}`));
        }
      }
    expect([...new Set(found)]).toEqual([]);
  });
});

describe('a log', () => {
  test('shows writes with their terms, and says by its border too whether they are committed', () => {
    const boxes = boxesOf('A').slice(-4);
    expect(boxes.map(textOf)).toEqual(['2 …colour=blue', '2 x=1', '3', '3 y=2']);
    const styles = boxes.map((box) => getComputedStyle(box));
    expect(styles.map(({ borderStyle }) => borderStyle)).toEqual(['solid', 'solid', 'solid', 'dashed']);
    expect(styles[0]?.borderColor).toBe(styles[1]?.borderColor);
    expect(styles[1]?.borderColor).not.toBe(styles[3]?.borderColor);
  });

  test('shows an internal entry as a sliver, with a number only where its term begins', async () => {
    await show(clusterOf(4));
    expect(boxesOf('A').slice(0, 4).map(textOf)).toEqual(['1', '2', '', '']);
    expect(boxesOf('A')[2]?.offsetWidth).toBeLessThan(8);
  });

  test('does not give an entry the content of another term', () => {
    expect(boxesOf('B').at(-2)?.title).toBe('Entry 7 of term 2: content not known here, not committed.');
  });

  test('shows markup as text', async () => {
    const cluster = clusterOf(3);
    await show({ ...cluster, live: { ...cluster.live, entries: [written(8, 3, '<u>', '<hr>')] } });
    expect(boxesOf('A').map(textOf).at(-1)).toBe('3 <u>=<hr>');
  });

  test('tells a screen reader its newest write', async () => {
    await expect.element(node('A')).toHaveAccessibleName(/Entry 8 of term 3: y=2, not committed\./);
    await expect.element(node('B')).toHaveAccessibleName(/Entry 6 of term 2: x=1, committed\./);
  });

  test('shows the same writes in the grid of all logs', async () => {
    await goTo('logs');
    const cell = (name: string) => page.getByRole('gridcell', { name, exact: true });
    await expect.element(cell('A, entry 6, term 2, applied, shown as 2 x=1')).toHaveTextContent('2 x=1');
    await expect.element(cell('A, entry 7, term 3, applied, shown as 3 no-op')).toHaveClass('internal');
    await expect.element(cell('B, entry 7, term 2, not committed')).toHaveTextContent(/^2$/);
  });
});

describe('the handle of a link', () => {
  test('has an icon for each state', async () => {
    await show({
      ...clusterOf(3),
      rules: [
        { id: 'cut', kind: 'drop', from: 'B', to: 'A' },
        { id: 'slow', kind: 'delay', from: 'B', to: 'C', delayMs: [100, 200] },
      ],
    });
    expect(new Set(all('.link path').map((path) => path.getAttribute('d'))).size).toBe(3);
  });

  test('follows the chosen member in a large ring, and is reached by keyboard', async () => {
    (app.controller as FakeController).change(clusterOf(9));
    await expect.element(link('A', 'I')).toBeVisible();
    expect(link('B', 'I').query()).toBeNull();
    await node('I').click();
    await userEvent.keyboard('{Tab}{Tab}{Enter}');
    await expect.element(page.getByRole('group', { name: 'Act on the link between B and I' })).toBeVisible();
    await page.getByRole('button', { name: 'Done', exact: true }).click();
    expect(link('B', 'I').element().matches(':focus')).toBe(true);
  });
});

describe('a violation', () => {
  test.each([3, 9])('marks an old entry in each of %i logs on a phone, or its absence', async (count) => {
    await page.viewport(390, 844);
    const cluster = clusterOf(count, count, { members: ['A', 'C'], index: 6, term: null });
    const nodes = cluster.live.nodes.map((one, at) =>
      at > 0 ? one : { ...one, detail: { ...one.detail, log: { ...one.detail.log, last: 5000 } } },
    );
    await show({ ...cluster, live: { ...cluster.live, nodes } });
    const marked = (name: string): string[] =>
      boxesOf(name)
        .filter((box) => box.matches('.marked'))
        .map(textOf);
    expect(['A', 'B', 'C'].map(marked)).toEqual([['2 x=1'], ['2 x=1'], ['none']]);
    expect(all('.node.marked').map(({ dataset }) => dataset['name'])).toEqual(['A', 'C']);
    await expect
      .element(node('C'))
      .toHaveAccessibleName(/Involved in the violation\. Marked entry 6 is not in this log\./);
    await expect.element(page.getByText('Violation: A, C, entry 6.')).toBeVisible();
  });

  test('marks only the votes of its term', async () => {
    const cluster = clusterOf(3, 3, { members: ['A'], index: null, term: 3 });
    const nodes = cluster.live.nodes.map((one, at) => (at === 1 ? { ...one, term: 4 } : one));
    await show({ ...cluster, live: { ...cluster.live, nodes } });
    expect(all('mark').map(({ textContent }) => textContent)).toEqual([
      'term 3, voted for A',
      'term 3, voted for B',
    ]);
    await expect.element(node('C')).toHaveAccessibleName(/voted for B This vote is marked\./);
  });

  test('shows the log of a member that has crashed since', async () => {
    const cluster = clusterOf(3, 3, { members: ['A'], index: 6, term: null });
    await show({ ...cluster, nodes: [{ name: 'A', state: 'stopped' }, ...cluster.nodes.slice(1)] });
    await expect.element(node('A')).toHaveAccessibleName(/Stopped.*Marked entry 6 of term 2: x=1/);
  });
});

test('the counts of messages are under Inspect, and not on the first screen', async () => {
  const counts = page.getByText(/0 messages drawn, 0 more under way, 0 left out by the nodes/);
  await expect.element(counts).not.toBeVisible();
  await goTo('timeline');
  await expect.element(counts).toBeVisible();
});
