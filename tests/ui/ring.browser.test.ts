import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import '../../src/lab/shell/app.ts';
import './all-views.ts';
import type { App } from '../../src/lab/shell/app.ts';
import { GoToEvent } from '../../src/lab/shell/header.ts';
import '../../src/lab/shell/theme.css';
import type { Ring } from '../../src/lab/diagram/ring/ring.ts';
import type { ClientCall, LiveNode, Marks, PageView } from '../../src/lab/view.ts';
import { clusterOf, written } from './cluster-of.ts';
import { FakeController, liveNode, readyView } from './fake-controller.ts';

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

/** The rows follow their width a frame later. */
async function resize(width: number, height: number): Promise<void> {
  await page.viewport(width, height);
  for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
}

async function goTo(place: string): Promise<void> {
  app.shadowRoot?.querySelector('tabraft-header')?.dispatchEvent(new GoToEvent(place));
  await app.updateComplete;
}

const all = (selector: string): HTMLElement[] => [...ring.renderRoot.querySelectorAll<HTMLElement>(selector)];
const node = (name: string) => page.getByRole('button', { name: new RegExp(`^${name}:`) });
const link = (one: string, other: string) =>
  page.getByRole('button', { name: new RegExp(`^The link between ${one} and ${other}`) });

const textOf = (element: Element): string =>
  [...element.children].map(({ textContent }) => textContent.trim()).join(' ');
const indexes = (): number[] => all('.heading .place').map(({ textContent }) => Number(textContent));
const row = (name: string, part = ''): HTMLElement[] => all(`[data-row="${name}"] ${part}`);
/** The indexes of the places in a member's row that match the selector. */
const placesWith = (name: string, selector: string): (number | undefined)[] =>
  row(name, '.place').flatMap((place, at) => (place.matches(selector) ? indexes()[at] : []));
const boxAt = (name: string, index: number): HTMLElement => {
  const box = row(name, '.box')[indexes().indexOf(index)];
  if (box === undefined) throw new Error(`The row of ${name} has no index ${index}.`);
  return box;
};
const changed = (
  cluster: ReturnType<typeof clusterOf>,
  at: number,
  change: Partial<LiveNode>,
  detail: Partial<LiveNode['detail']> = {},
): typeof cluster => {
  const nodes = cluster.live.nodes.map((one, place) =>
    place === at ? { ...one, ...change, detail: { ...one.detail, ...detail } } : one,
  );
  return { ...cluster, live: { ...cluster.live, nodes } };
};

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
    '.calls',
    '.member :is(.badge, .role, .vote, .place, .numbers)',
    '.hint, .tool, .legend span',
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
    const clipped = all('.role, .vote, .box bdi').filter((part) => part.scrollWidth > part.clientWidth);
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
    await goTo(place);
    await resize(width, height);
    const marks: Marks = { members: ['A', 'B'], index: 6, term: 3 };
    const found: string[] = [];
    for (let count = 1; count <= 9; count += 1)
      for (const cluster of [clusterOf(count), clusterOf(count, 3), clusterOf(count, count, marks)]) {
        await show(cluster);
        expect(all('.member')).toHaveLength(count);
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
    const boxes = [5, 6, 7, 8].map((index) => boxAt('A', index));
    expect(boxes.map(textOf)).toEqual(['2 colour=blue', '2 x=1', '3 no-op', '3 y=2']);
    const styles = boxes.map((box) => getComputedStyle(box));
    expect(styles.map(({ borderStyle }) => borderStyle)).toEqual(['solid', 'solid', 'solid', 'dashed']);
    expect(styles[0]?.borderColor).toBe(styles[1]?.borderColor);
    expect(styles[1]?.borderColor).not.toBe(styles[3]?.borderColor);
  });

  test.each([1, 3, 9])(
    'stands under its indexes in a cluster of %i, and has more of them in more room',
    async (count) => {
      await show(clusterOf(count));
      const lefts = (places: readonly Element[]): number[] =>
        places.map((one) => one.getBoundingClientRect().left);
      for (const member of all('.member'))
        expect(lefts([...member.querySelectorAll('.place')])).toEqual(lefts(all('.heading .place')));
      const wide = indexes();
      await resize(390, 844);
      expect(indexes().slice(-2)).toEqual([8, 9]);
      expect(indexes().length).toBeLessThan(wide.length);
    },
  );

  test('has its commit index, and the match and next index that the newest leader knows', async () => {
    const progressOf = (matchIndex: number) => [
      { name: 'C', state: 'probe', matchIndex, nextIndex: 7 } as const,
    ];
    const deposed = changed(clusterOf(3), 1, { role: 'leader', term: 2 }, { progress: progressOf(4) });
    await show(changed(deposed, 0, {}, { progress: progressOf(5) }));
    expect(['.commit', '.match', '.next'].map((mark) => placesWith('C', mark))).toEqual([[5], [5], [7]]);
    expect(['A', 'C'].flatMap((name) => row(name, '.numbers').map(textOf))).toEqual(['7  ', '5 5 7']);
    await expect.element(node('C')).toHaveAccessibleName(/commit index 5, match index 5, next index 7/);
  });

  test('stays on the screen when its node has crashed, without its role', async () => {
    const cluster = clusterOf(3);
    await show({ ...cluster, nodes: [{ name: 'A', state: 'stopped' }, ...cluster.nodes.slice(1)] });
    expect(textOf(boxAt('A', 8))).toBe('3 y=2');
    expect(row('A', '.head').map(textOf)).toEqual(['A Stopped (disk) term 3, voted A']);
  });

  test('says where it ends if that is before the first column', async () => {
    const cluster = clusterOf(3);
    const { log } = cluster.live.nodes[0]?.detail ?? {};
    await show(changed(cluster, 0, {}, log && { log: { ...log, last: 5000 } }));
    expect(row('C', '.behind').map(({ textContent }) => textContent)).toEqual(['‹ ends with entry 5']);
  });

  test('of a learner in a crowd is drawn on request, and observers are counted', async () => {
    const cluster = clusterOf(20, 3);
    const own = liveNode('own');
    const live = { ...cluster.live, nodes: [...cluster.live.nodes, own] };
    await show({ ...cluster, live, observers: { count: 2, self: own.memberId } });
    expect(all('.member .role b').map(({ textContent }) => textContent)).toEqual([
      'Leader',
      'Follower',
      'Follower',
      'Observer',
    ]);
    await expect.element(page.getByText(/2 observers: they get/)).toBeVisible();
    all('.rows .tool')[0]?.click();
    await ring.updateComplete;
    expect(all('.member')).toHaveLength(21);
  });

  test('does not give an entry the content of another term', () => {
    expect(boxAt('B', 7).title).toBe('Entry 7 of term 2: content not known here, not committed.');
  });

  test('shows markup as text', async () => {
    const cluster = clusterOf(3);
    await show({ ...cluster, live: { ...cluster.live, entries: [written(8, 3, '<u>', '<hr>')] } });
    expect(textOf(boxAt('A', 8))).toBe('3 <u>=<hr>');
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

test.each([
  [true, 'Pre-vote'],
  [false, 'Candidate'],
])('a node that asks for votes shows its tally (pre-vote: %s)', async (isPreVote, word) => {
  const cluster = changed(
    clusterOf(5),
    0,
    { role: 'candidate' },
    { campaign: { isPreVote, granted: ['A', 'D'] } },
  );
  (app.controller as FakeController).change({ ...cluster, status: { ...cluster.status, role: 'candidate' } });
  await expect.element(node('A')).toHaveAccessibleName(new RegExp(`^A: ${word} .* for it: A, D`));
  expect(all('.pip').map(({ textContent }) => textContent.trim())).toEqual(['2/5']);
  expect(page.getByText('Candidate', { exact: true }).elements()).toHaveLength(isPreVote ? 0 : 2);
});

describe('the client', () => {
  const call = (change: Partial<ClientCall>): ClientCall => ({
    at: 'B',
    algorithm: 'raft',
    kind: 'write',
    key: 'x',
    value: '1',
    askedAt: 0,
    answer: { outcome: 'ok', at: 1 },
    ...change,
  });

  test('shows what it has asked, and what it was told', async () => {
    const cluster = clusterOf(3);
    const calls = [
      call({ answer: { outcome: 'unknown', at: 1 } }),
      call({ kind: 'local-read', value: null }),
      call({ kind: 'read', at: 'C' }),
      call({ value: '2', answer: null }),
    ];
    await show({ ...cluster, live: { ...cluster.live, calls } });
    expect(all('.calls li').map(textOf)).toEqual([
      'write x=1 at B → unknown',
      'local read x at B → nothing',
      'read x at C → 1',
      'write x=2 at B → waits…',
    ]);
  });

  test('that uses ABD gets registers, tags and both phases, and no crown', async () => {
    const tagged = { value: '1', counter: 2, writer: 'B' };
    const operation = {
      kind: 'write',
      key: 'x',
      queried: ['B', 'C'],
      storing: tagged,
      stored: ['B'],
      outcome: null,
    } as const;
    const held = [{ key: 'x', ...tagged }];
    const one = changed(clusterOf(3), 1, {}, { registers: { held, hasMore: false, operation } });
    const cluster = changed(one, 2, {}, { registers: { held: [], hasMore: false, operation: null } });
    await show({ ...cluster, live: { ...cluster.live, calls: [call({ algorithm: 'abd', answer: null })] } });
    expect(all('.member .box').map(textOf)).toEqual(['2·B 1', '']);
    expect(row('B', '.phases').map(textOf)).toEqual(['1 query (write x): B C 2 store 2·B: B']);
    expect(all('.pip')).toEqual([]);
    await expect.element(page.getByText('Leader', { exact: true })).not.toBeVisible();
    await page.getByRole('button', { name: 'ABD view' }).click();
    await expect.element(node('A')).toHaveAccessibleName(/^A: Leader/);
  });
});

describe('a sentence', () => {
  test('marks what it names, also an old index on a phone', async () => {
    await resize(390, 844);
    ring.sentence = 'The client hears that B has entry 1 of term 3, and x=1.';
    await ring.updateComplete;
    expect(['A', 'B'].map((name) => placesWith(name, ':has(.named)'))).toEqual([[], [1, 6]]);
    expect(
      all('.node.named, .member:has(.vote.named)').map(({ dataset }) => dataset['name'] ?? dataset['row']),
    ).toEqual(['B', 'B']);
    expect(all('.calls.named')).toHaveLength(1);
  });

  test('keeps its picture when the cluster changes, until the reader asks for the present', async () => {
    const said = { ...readyView(), ...clusterOf(3) };
    ring.saidIn = said;
    await show(said);
    expect(all('.past')).toEqual([]);
    await show(changed(clusterOf(3), 0, { role: 'follower', term: 4 }));
    await expect.element(node('A')).toHaveAccessibleName(/^A: Leader term 3/);
    await page.getByRole('button', { name: 'Show now' }).click();
    await expect.element(node('A')).toHaveAccessibleName(/^A: Follower term 4/);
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
    await resize(390, 844);
    const cluster = clusterOf(count, count, { members: ['A', 'C'], index: 6, term: null });
    const nodes = cluster.live.nodes.map((one, at) =>
      at > 0 ? one : { ...one, detail: { ...one.detail, log: { ...one.detail.log, last: 5000 } } },
    );
    await show({ ...cluster, live: { ...cluster.live, nodes } });
    const marked = (name: string): string[] => row(name, '.box.marked').map(textOf);
    expect(['A', 'B', 'C'].map(marked)).toEqual([['2 x=1'], ['2 x=1'], ['']]);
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
    expect(all('mark').map(({ textContent }) => textContent)).toEqual(['term 3, voted A', 'term 3, voted B']);
    await expect.element(node('C')).toHaveAccessibleName(/voted B\. This vote is marked\./);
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
