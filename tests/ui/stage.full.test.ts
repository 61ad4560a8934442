import { describe, expect, test } from 'vitest';
import { cdp, page } from 'vitest/browser';
import { isCalm } from '../../src/lab/common/look/reduced-motion.ts';
import { pageTime } from '../../src/lab/model/page-time.ts';
import type { ClientCall } from '../../src/lab/model/view.ts';
import type { TraceEvent } from '../../src/instruments/trace/events/event.ts';
import { id } from '../support/core-cluster.ts';
import {
  clusterOf,
  reloadedAlone,
  withLog,
  withReport,
  withStates,
  written,
  type Reports,
} from './cluster-of.ts';
import { liveNode, readyView } from './fake-controller.ts';
import { untilPainted } from './painting.ts';
import {
  all,
  button,
  card,
  goTo,
  openPageForEachTest,
  reload,
  resize,
  show,
  stage,
  textsOf,
  toggleDetails,
} from './stage-page.ts';

openPageForEachTest();

const textOf = (element: Element): string =>
  [...element.children].map(({ textContent }) => textContent.trim()).join(' ');
/** Each is an index, or the range of a folded run. */
const columns = (): string[] => textsOf('.indexes .place');
const row = (name: string, part = ''): HTMLElement[] => all(`[data-row="${name}"] ${part}`);
/** The columns at which a member's row has a box that matches the selector. */
const columnsWith = (name: string, selector: string): (string | undefined)[] =>
  row(name, `.place:has(${selector})`).map(({ dataset }) => dataset['index']);

function boxAt(name: string, column: number | string): HTMLElement {
  const [box] = row(name, `[data-index="${column}"] .box`);
  if (box === undefined) throw new Error(`The row of ${name} has no box at ${column}.`);
  return box;
}

/** The border and the fill, once they have stopped changing. */
function lookOf(box: Element): { border: string; color: string; pattern: string } {
  for (const transition of box.getAnimations()) transition.finish();
  const { borderStyle, backgroundColor, backgroundImage } = getComputedStyle(box);
  return { border: borderStyle, color: backgroundColor, pattern: backgroundImage };
}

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

describe('a member’s card', () => {
  test.each([390, 1280])(
    'shows whether its state is read from disk, last known or unknown, at %i px',
    async (width) => {
      await resize(width, 800);
      await show(reloadedAlone());
      expect(textsOf('.card .value')).toEqual(['y = 2', 'x = 1', '?']);
      expect(textsOf('.source')).toEqual(['8 entries from disk', 'Last known state', 'State unknown']);
      expect(all('.source').filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth)).toEqual([]);
      expect(textsOf('[data-row="C"] .unseen')).toEqual(['unknown']);
      expect(columnsWith('A', '.committed')).toContain('8');
      expect(textsOf('.note')[0]).toContain('y=2 is committed.');
    },
  );

  test('does not label an entry restored from disk as uncommitted', async () => {
    await show(withReport(clusterOf(3), 0, { role: 'follower' }, { restored: { entries: 8, registers: 0 } }));
    expect(boxAt('A', 8).title).toBe('Entry 8 (y=2) is on disk and may be committed.');
  });

  test('keeps a paused leader’s crown icon while the new leader also has one', async () => {
    await show(withStates(withReport(clusterOf(3), 1, { role: 'leader', term: 4 }), { A: 'paused' }));
    const signs = all('.card .role path').map((path) => path.getAttribute('d'));
    expect(signs).toHaveLength(2);
    expect(signs[0]).toBe(signs[1]);
  });

  test('shows that member’s value for the latest key, and exposes it to screen readers', async () => {
    await show(withReport(clusterOf(3), 1, {}, { copy: { key: 'x', value: '0' } }));
    expect(textsOf('.card .value')).toEqual(['x = 1', 'x = 0', 'No value for x']);
    await expect.element(card('A')).toHaveAccessibleName(/^A: Leader.*Its value of x is 1\./);
    await expect.element(card('B')).toHaveAccessibleName(/^B: Follower.*Its value of x is 0\./);
    await expect.element(card('C')).toHaveAccessibleName(/^C: Follower.*It has no value for x\./);
  });

  test.each([
    [true, 'Pre-vote'],
    [false, 'Candidate'],
  ])('shows the vote count while the member campaigns (pre-vote: %s)', async (isPreVote, word) => {
    const campaign = { isPreVote, granted: ['A', 'D'] };
    const cluster = withReport(clusterOf(5), 0, { role: 'candidate' }, { campaign });
    await show({ ...cluster, status: { ...cluster.status, role: 'candidate', leader: null } });
    await expect.element(card('A')).toHaveAccessibleName(new RegExp(`^A: ${word} .* received: A, D`));
    expect(textsOf('[data-name="A"] .role')).toEqual([word]);
    expect(textsOf('.term').filter((said) => said.includes('votes'))).toEqual(['term 3, 2/5 votes']);
    expect(page.getByText('Candidate', { exact: true }).elements()).toHaveLength(isPreVote ? 0 : 1);
  });
});

test('markup in a key or a value is shown as text in logs, cards and calls', async () => {
  const cluster = withReport(clusterOf(3), 0, {}, { copy: { key: '<u>', value: '<hr>' } });
  const entries = [written(8, 3, '<u>', '<hr>')];
  const calls = [call({ key: '<u>', value: '<hr>' })];
  await show({ ...cluster, live: { ...cluster.live, entries, calls } });
  expect(textOf(boxAt('A', 8))).toBe('<u>=<hr>');
  expect(textsOf('[data-name="A"] .value')).toEqual(['<u> = <hr>']);
  expect(all('.calls li').map(textOf)).toEqual(['write <u>=<hr> at B → ok']);
  expect(all('u, hr')).toEqual([]);
});

describe('the Details toggle', () => {
  /** B has the no-op of term 3, so no two logs conflict. */
  const agreeing = (): Reports =>
    withLog(clusterOf(3), 1, {
      terms: [
        [1, 1],
        [2, 2],
        [7, 3],
      ],
    });

  test('expands the cluster’s internal entries', async () => {
    await show(agreeing());
    expect(columns()).toEqual(['1–4', '5', '6', '7', '8']);
    expect(textsOf('[data-row="A"] .box')).toEqual(['setup', '†colour=blue', 'x=1', '⋯', 'y=2']);
    expect(textsOf('.footnotes > *')).toContain('setup the cluster’s own first entries');
    expect(textsOf('.footnotes > *')).toContain('⋯ collapsed entries');
    expect(textsOf('.footnotes > *')).toContain('† a lesson key, separate from yours');
    expect(boxAt('A', '1–4').title).toBe('Entries 1 to 4: internal, shown under Details. Committed.');
    await resize(1920, 1080);
    await toggleDetails();
    expect(textsOf('[data-row="A"] .box')).toEqual([
      'members',
      'no-op',
      'members',
      'session',
      '†colour=blue',
      'x=1',
      'no-op',
      'y=2',
    ]);
    expect(textsOf('.footnotes > *')).not.toContain('⋯ collapsed entries');
  });

  test('reveals the legend, indexes, messages, step and speed controls, and members', async () => {
    const details = [
      page.getByText('not on disk', { exact: true }),
      page.getByText('match', { exact: true }),
      button('Messages'),
      button('Step back'),
      page.getByRole('combobox', { name: 'Speed' }),
      page.getByText('Members and this node'),
    ];
    await expect.element(button('Freeze')).toBeVisible();
    expect(details.flatMap((detail) => detail.elements())).toEqual([]);
    await toggleDetails();
    for (const detail of details) await expect.element(detail).toBeVisible();
  });

  test('stays on or off after a reload', async () => {
    for (const isOn of [true, false]) {
      await toggleDetails();
      await reload();
      await expect.element(button('Details')).toHaveAttribute('aria-pressed', String(isOn));
      expect(all('.legend')).toHaveLength(isOn ? 1 : 0);
    }
  });

  test.each([
    ['Entry 4 opens a session.', 390],
    ['Entry 4 opens a session.', 1280],
    ['Eintrag 4 beginnt eine Sitzung.', 390],
  ] as const)(
    'is not needed to see an entry that a story mentions ("%s", %i px)',
    async (sentence, width) => {
      await resize(width, 844);
      stage().sentence = sentence;
      stage().shows = { entries: [4] };
      await show(agreeing());
      expect(['A', 'B', 'C'].map((name) => textOf(boxAt(name, 4)))).toEqual([
        'session',
        'session',
        'session',
      ]);
    },
  );
});

describe('a log', () => {
  test('groups writes by term, and also uses the border style to show whether they are committed', () => {
    const boxes = [5, 6, 8].map((index) => boxAt('A', index));
    expect(boxes.map(textOf)).toEqual(['†colour=blue', 'x=1', 'y=2']);
    expect(boxes.map((box) => lookOf(box).border)).toEqual(['solid', 'solid', 'dashed']);
    const bandAbove = (box: Element): string | undefined => {
      const { left, width } = box.getBoundingClientRect();
      const middle = left + width / 2;
      const isAbove = (band: Element): boolean =>
        band.getBoundingClientRect().left < middle && middle < band.getBoundingClientRect().right;
      return all('.band').find(isAbove)?.textContent;
    };
    expect(boxes.map(bandAbove)).toEqual(['term 2', 'term 2', 'term 3']);
  });

  test('gives each term its own tint', async () => {
    await show(withLog(clusterOf(3), 0, { commitIndex: 8 }));
    const [first, second, third] = [5, 6, 8].map((index) => lookOf(boxAt('A', index)).color);
    expect(first).toBe(second);
    expect(second).not.toBe(third);
  });

  test('shows each entry’s term at an index where the logs conflict', () => {
    expect(['A', 'B'].map((name) => textsOf(`[data-row="${name}"] [data-index="7"] small`))).toEqual([
      ['term 3'],
      ['term 2'],
    ]);
  });

  test.each([
    ['committed', 6],
    ['not committed', 5],
  ])('draws an in-memory entry differently from a stored one if it is %s', async (_, commitIndex) => {
    const inMemory = withLog(clusterOf(3), 1, {
      last: 6,
      durableIndex: 5,
      commitIndex,
      appliedIndex: commitIndex,
    });
    await show(inMemory);
    const look = lookOf(boxAt('B', 6));
    for (const stored of [boxAt('A', 6), boxAt('A', 8)].map(lookOf)) {
      expect(look.border).not.toBe(stored.border);
      expect(look.pattern).not.toBe(stored.pattern);
    }
    expect(textsOf('[data-row="B"] .memory')).toEqual(['← only in memory']);
    await expect.element(card('B')).toHaveAccessibleName(/Entry 6 from term 2: x=1, not on disk yet\./);
  });

  test('draws a collapsed in-memory entry apart from the stored ones', async () => {
    await show(withLog(clusterOf(3), 2, { last: 4, durableIndex: 3, commitIndex: 4, appliedIndex: 4 }));
    const boxes = row('C', '[data-index="1–4"] .box');
    expect(boxes.map(({ title }) => title.split(':')[0])).toEqual(['Entries 1 to 3', 'Entry 4']);
    const [stored, inMemory] = boxes.map(lookOf);
    expect(inMemory?.border).not.toBe(stored?.border);
    expect(inMemory?.pattern).not.toBe(stored?.pattern);
  });

  test.each([1, 3, 9])(
    'aligns with the index header in a cluster of %i, and shows more columns on a wider screen',
    async (count) => {
      await toggleDetails();
      await show(clusterOf(count));
      const lefts = (places: readonly Element[]): number[] =>
        places.map((one) => one.getBoundingClientRect().left);
      expect(all('.member')).toHaveLength(count);
      for (const member of all('.member'))
        expect(lefts([...member.querySelectorAll('.place')])).toEqual(lefts(all('.indexes .place')));
      const wide = columns();
      await resize(390, 844);
      expect(columns().at(-1)).toBe('8');
      expect(columns().length).toBeLessThan(wide.length);
    },
  );

  test('shows its commit index, and the match and next index known to the latest leader', async () => {
    const progressOf = (matchIndex: number) => [
      { name: 'C', state: 'probe', matchIndex, nextIndex: 7 } as const,
    ];
    const deposed = withReport(clusterOf(3), 1, { role: 'leader', term: 2 }, { progress: progressOf(4) });
    await show(withReport(deposed, 0, {}, { progress: progressOf(5) }));
    await expect.element(card('C')).toHaveAccessibleName(/commit index 5, match index 5, next index 7/);
    await toggleDetails();
    expect(all('.heading .numbers').map(textOf)).toEqual(['commit match next']);
    expect(['A', 'C'].flatMap((name) => row(name, '.numbers').map(textOf))).toEqual(['7  ', '5 5 7']);
  });

  test('stays visible after its member crashes, while the member’s role is cleared', async () => {
    await show(withStates(clusterOf(3), { A: 'stopped' }));
    expect(textOf(boxAt('A', 8))).toBe('y=2');
    expect(textsOf('[data-name="A"] :is(.role, .term)')).toEqual(['Crashed', 'term 3']);
    expect(all('.leads')).toEqual([]);
    await expect.element(card('A')).toHaveAccessibleName(/^A: Stopped term 3, voted A/);
  });

  test('shows its last index if it ends within a collapsed range', async () => {
    await show(withLog(clusterOf(3), 0, { last: 5000, durableIndex: 5000 }));
    expect(textsOf('[data-row="C"] .box')).toEqual(['≤ 5']);
    expect(row('C', '.box')[0]?.title).toMatch(/This log ends with entry 5\.$/);
  });

  test('is shown only on request for a learner in a large cluster, and observers are shown as a count', async () => {
    const cluster = clusterOf(20, 3);
    const own = liveNode('own');
    const live = { ...cluster.live, nodes: [...cluster.live.nodes, own] };
    await show({ ...cluster, live, observers: { count: 2, self: own.memberId } });
    expect(all('.member').map(({ dataset }) => dataset['row'])).toEqual(['A', 'B', 'C', '·']);
    expect(textsOf('[data-row="·"] .facts b')).toEqual(['Observer']);
    await expect.element(page.getByText(/2 observers \(non-voting/)).toBeVisible();
    await button('All 20 logs').click();
    expect(all('.member')).toHaveLength(21);
  });

  test('does not show an entry with the content of another term’s entry', () => {
    expect(boxAt('B', 7).title).toBe('Entry 7 from term 2: content unknown, not committed.');
  });

  test('exposes its newest write to screen readers', async () => {
    await expect.element(card('A')).toHaveAccessibleName(/Entry 8 from term 3: y=2, not committed\./);
    await expect.element(card('B')).toHaveAccessibleName(/Entry 6 from term 2: x=1, committed\./);
  });
});

describe('the client', () => {
  test('shows its requests and their responses, newest first', async () => {
    const cluster = clusterOf(3);
    const calls = [
      call({ answer: { outcome: 'unknown', at: 1 } }),
      call({ kind: 'local-read', value: null }),
      call({ kind: 'read', at: 'C' }),
      call({ value: '2', answer: null }),
    ];
    await show({ ...cluster, live: { ...cluster.live, calls } });
    expect(all('.calls li').map(textOf)).toEqual([
      'write x=2 at B → waiting…',
      'read x at C → 1',
      'local read x at B → nothing',
      'write x=1 at B → unknown',
    ]);
  });

  test('shows registers, tags and both phases under ABD, and no leader icon', async () => {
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
    const one = withReport(clusterOf(3), 1, {}, { registers: { held, hasMore: false, operation } });
    const cluster = withReport(one, 2, {}, { registers: { held: [], hasMore: false, operation: null } });
    await show({ ...cluster, live: { ...cluster.live, calls: [call({ algorithm: 'abd', answer: null })] } });
    await page.getByRole('button', { name: 'ABD', exact: true }).click();
    expect(all('.member .box').map(textOf)).toEqual(['1 tag 2·B', '']);
    expect(textsOf('.card .term')).toEqual(['', 'tag 2·B', '']);
    expect(textsOf('.stage').join()).not.toMatch(/term|index/i);
    expect(row('B', '.phases').map(textOf)).toEqual([
      'Got tags from B C to write x Stored the value as 2·B on B',
    ]);
    expect(textsOf('.card .value')).toEqual(['', 'x = 1', 'No value for x']);
    expect(textsOf('.card .role')).toEqual(['Replica', 'Replica', 'Replica']);
    expect(all('.leads, .role .icon')).toEqual([]);
    await page.getByRole('button', { name: 'Raft', exact: true }).click();
    await expect.element(card('A')).toHaveAccessibleName(/^A: Leader/);
  });
});

describe('a caption', () => {
  test('highlights the items that it mentions, including an old log index on a phone', async () => {
    await resize(390, 844);
    stage().sentence = 'The client hears that B has entry 1 of term 3, and x=1.';
    stage().shows = { entries: [1] };
    await stage().updateComplete;
    expect(['A', 'B'].map((name) => columnsWith(name, '.named'))).toEqual([[], ['1', '6']]);
    expect(all('.card.named').map(({ dataset }) => dataset['name'])).toEqual(['B']);
    expect(all('.term.named')).toEqual(all('[data-name="B"] .term'));
    expect(all('.calls .named')).toHaveLength(1);
  });

  test('keeps showing the cluster state that it describes until the user clicks "Go live"', async () => {
    const said = { ...readyView(), ...clusterOf(3) };
    stage().saidIn = said;
    await show(said);
    expect(all('.past')).toEqual([]);
    await show(withReport(clusterOf(3), 0, { role: 'follower', term: 4 }));
    await expect.element(card('A')).toHaveAccessibleName(/^A: Leader term 3/);
    await page.getByRole('button', { name: 'Go live' }).click();
    await expect.element(card('A')).toHaveAccessibleName(/^A: Follower term 4/);
  });
});

describe('a violation', () => {
  test.each([3, 9])(
    'highlights an old entry, or the gap where it is missing, in each of %i logs on a phone',
    async (count) => {
      await resize(390, 844);
      const cluster = clusterOf(count, count, { members: ['A', 'C'], index: 6, term: null });
      await show(withLog(cluster, 0, { last: 5000, durableIndex: 5000 }));
      const marked = (name: string): string[] => row(name, '.box.marked').map(textOf);
      expect(['A', 'B', 'C'].map(marked)).toEqual([['x=1'], ['x=1'], ['']]);
      expect(all('.card.marked').map(({ dataset }) => dataset['name'])).toEqual(['A', 'C']);
      await expect
        .element(card('C'))
        .toHaveAccessibleName(/Involved in the violation\. Highlighted entry 6 is not in this log\./);
      await expect
        .element(page.getByText('The invariant “log matching” is violated: A and C have different entries 6'))
        .toBeVisible();
    },
  );

  test('marks only the votes of its term', async () => {
    const cluster = clusterOf(3, 3, { members: ['A'], index: null, term: 3 });
    await show(withReport(cluster, 1, { term: 4 }));
    expect(all('mark').map(({ textContent }) => textContent)).toEqual(['term 3, voted A', 'term 3, voted B']);
    await expect.element(card('C')).toHaveAccessibleName(/voted B\. This vote is highlighted\./);
  });

  test('shows the log of a member that has crashed since', async () => {
    const cluster = clusterOf(3, 3, { members: ['A'], index: 6, term: null });
    await show(withStates(cluster, { A: 'stopped' }));
    await expect.element(card('A')).toHaveAccessibleName(/Stopped.*Highlighted entry 6 from term 2: x=1/);
  });
});

describe('animation', () => {
  /** B has just received a heartbeat and an append. A has just written and committed entry 9. */
  async function showWrite(): Promise<void> {
    const at = pageTime();
    const fresh = withReport(clusterOf(3), 0, { at });
    await show(fresh);
    const events = (['heartbeat', 'appendRequest'] as const).map((message, seq): TraceEvent => ({
      seq,
      node: id('B'),
      name: 'B',
      time: at,
      clock: {},
      kind: 'receive',
      from: id('A'),
      facts: {},
      message,
      sent: seq,
      sentAt: at,
    }));
    const { live, ...rest } = withLog(fresh, 0, {
      last: 9,
      durableIndex: 9,
      commitIndex: 9,
      appliedIndex: 9,
    });
    const entries = [...(live.entries ?? []), written(9, 3, 'z', '3')];
    await show({ ...rest, live: { ...live, events, entries } });
  }

  async function preferMotion(value: 'reduce' | 'no-preference'): Promise<void> {
    await cdp().send('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-reduced-motion', value }] });
    await expect.poll(isCalm).toBe(value === 'reduce');
  }

  test('shows a write slowly, and a heartbeat as a pulse', async () => {
    await showWrite();
    expect(textsOf('.slowed')).toEqual(['slow motion']);
    expect(columnsWith('A', '.committed')).not.toContain('9');
    expect(all('.pulse').flatMap((pulse) => pulse.getAnimations())).toHaveLength(1);
  });

  test('ends a pulse when the members move', async () => {
    await showWrite();
    for (const animation of all('.pulse').flatMap((pulse) => pulse.getAnimations())) animation.pause();
    expect(all('.pulse')).toHaveLength(1);
    await show(clusterOf(5));
    expect(all('.pulse')).toEqual([]);
  });

  test('is disabled if the user prefers reduced motion, and a write appears immediately', async ({
    onTestFinished,
  }) => {
    onTestFinished(() => preferMotion('no-preference'));
    await preferMotion('reduce');
    await showWrite();
    expect(columnsWith('A', '.committed')).toContain('9');
    expect(stage().shadowRoot?.getAnimations()).toEqual([]);
    await untilPainted();
    expect(all('.slowed, .pulse, .token')).toEqual([]);
  });
});

test('message counts appear under Inspect, and not on the first screen', async () => {
  const counts = page.getByText(/0 messages shown, 0 more in flight, 0 not reported by the nodes/);
  await expect.element(counts).not.toBeVisible();
  await goTo('timeline');
  await expect.element(counts).toBeVisible();
});
