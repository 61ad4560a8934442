import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { TraceDetail, TraceEvent } from '../../src/instruments/trace/events/event.ts';
import { pageTime } from '../../src/lab/model/page-time.ts';
import { id } from '../support/core-cluster.ts';
import { testReport, testView } from './fake-controller.ts';
import { labelFlaws } from './labels.ts';
import { running } from './running-module.ts';
import {
  all,
  button,
  callsOf,
  card,
  controller,
  goTo,
  openPageForEachTest,
  resize,
  show,
  stage,
  textsOf,
  toggleDetails,
} from './stage-page.ts';

openPageForEachTest();

const holding = (...pairs: [string, string][]) => ({ held: pairs.map(([key, value]) => ({ key, value })) });
const banners = (): string[] =>
  [
    ...(document
      .querySelector('tabraft-app')
      ?.shadowRoot?.querySelector('tabraft-banner-list')
      ?.shadowRoot?.querySelectorAll('.banner') ?? []),
  ].map(({ textContent }) => textContent.replace(/\s+/g, ' ').trim());

function eventAt(name: string, seq: number, time: number, detail: TraceDetail): TraceEvent {
  return { ...detail, seq, node: id(name), name, time, clock: {} };
}

/** A message from A to B that arrives at `time`. */
function message(type: string, seq: number, time: number, body = '"x"', sentAt = time): TraceEvent {
  const facts = { type, body };
  return eventAt('B', seq, time, {
    kind: 'receive',
    from: id('A'),
    message: 'custom',
    facts,
    sent: seq,
    sentAt,
  });
}

/** Each type is in flight at any time, but none repeats constantly. */
function slowMessages(types: readonly string[]): TraceEvent[] {
  return Array.from({ length: 100 }, (_, round) => {
    const time = pageTime() + 1000 * round;
    return types.map((type, at) => message(type, round * types.length + at, time, '"x"', time - 1500));
  }).flat();
}

test('the switch offers Yours only with a module, and selects it by default', async () => {
  expect(textsOf('.algorithms button')).toEqual(['Raft', 'ABD']);
  await show(running());
  expect(textsOf('.algorithms [aria-pressed="true"]')).toEqual(['Yours']);
  await button('Put').click();
  await button('Get').click();
  await expect.poll(() => [callsOf('custom.put').length, callsOf('custom.get').length]).toEqual([1, 1]);
  await button('Raft').click();
  await expect.element(card('A')).toHaveAccessibleName(/^A: Leader/);
  await userEvent.keyboard('{Tab}{Tab}{Enter}');
  await expect.element(card('A')).toHaveAccessibleName(/^A: Replica/);
  delete controller.view.algorithmFile;
  await show({});
  expect(textsOf('.algorithms [aria-pressed="true"]')).toEqual(['Raft']);
});

test('compare-and-swap is enabled only if the module offers it', async () => {
  await show(running());
  await goTo('data');
  await page.getByText('Compare-and-swap, ephemeral keys').click();
  await expect.element(button('Compare and swap')).toBeDisabled();
  await show(running({ hasCas: true }));
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('x');
  await button('Compare and swap').click();
  await expect.poll(() => callsOf('custom.cas')).toHaveLength(1);
  expect(callsOf('raft.cas')).toEqual([]);
});

test('the stage shows each member’s stored values, and no leader or log', async () => {
  await show(running(holding(['x', '2']), holding(['x', '2']), holding(['x', '1'], ['y', '3'])));
  expect(textsOf('.member .box')).toEqual(['2', '', '2', '', '1', '3']);
  const [a, b, c] = all('.member .box.write').map(({ style }) => style.getPropertyValue('--term'));
  expect([a === b, a === c]).toEqual([true, false]);
  expect(textsOf('.card .term')).toEqual(['1 key', '1 key', '2 keys']);
  expect(textsOf('.stage').join()).not.toMatch(/leader|\bterm\b|\blogs?\b|majority/i);
  await expect.element(card('C')).toHaveAccessibleName(/It stores 1 under x\. It stores 3 under y\./);
});

test.each([390, 1280])('long keys, values and errors stay text, and fit at %i px', async (width) => {
  const markup = `<img src=x>${'W'.repeat(110)}`;
  const long = { ...holding(['old', '1'], [markup, markup]), hasMore: true, error: markup.repeat(3) };
  await resize(width, 800);
  await show(running(long, long, long));
  expect(textsOf('[data-row="A"] .box')).toContain(markup);
  await expect.poll(banners).toEqual([expect.stringContaining(long.error)]);
  const { right } = all('.logs')[0]?.getBoundingClientRect() ?? { right: 0 };
  expect(all('.logs .place, .logs .box').filter((one) => one.getBoundingClientRect().right > right)).toEqual(
    [],
  );
  expect(all('.logs .place').filter((one) => one.scrollWidth > one.clientWidth + 1)).toEqual([]);
  expect(document.documentElement.scrollWidth).toBeLessThanOrEqual(width);
});

test('a message is labelled with its type, and its panel drops only that type', async () => {
  const view = running();
  // A query and a store are in flight whenever the stage draws.
  const events = slowMessages(['query', 'store']);
  await show({ ...view, live: { ...view.live, events } });
  await toggleDetails();
  await button('Messages').click();
  await expect.poll(() => new Set(textsOf('.token'))).toEqual(new Set(['query', 'store']));
  await page.getByRole('button', { name: /^Drop future messages: custom:(query|store) from A to B/ }).click();
  await expect
    .poll(() => callsOf('faults.set'))
    .toMatchObject([{ args: [{ messages: [expect.stringMatching(/^custom:(query|store)$/)] }] }]);
});

test('the rule editor offers the module’s message types', async () => {
  const type = (name: string) => page.getByRole('checkbox', { name, exact: true });
  await goTo('faults');
  await page.getByText('Add or edit a rule').click();
  await expect.element(type('heartbeat')).toBeVisible();
  expect(type('custom').query()).toBeNull();
  await show(running());
  await expect.element(type('custom')).toBeVisible();
  await type('custom:storeResponse').click();
  await button('Add rule').click();
  await expect
    .poll(() => callsOf('faults.set'))
    .toMatchObject([{ args: [{ messages: ['custom:storeResponse'] }] }]);
});

test('panels about Raft say so, and the tests get a column for the module', async () => {
  const note = page.getByText('This panel shows Raft, not your algorithm.');
  const run = button('Run Read-after-write with Yours');
  await goTo('tests');
  await expect.element(button('Run Read-after-write with ABD')).toBeVisible();
  expect(run.query()).toBeNull();
  await show(running());
  await expect.element(run).toBeVisible();
  expect(note.query()).toBeNull();
  await goTo('logs');
  await expect.element(note).toBeVisible();
  await button('Raft').click();
  await expect.element(note).not.toBeInTheDocument();
});

test('another workload is offered only the tests that apply to it', async () => {
  const counter = { workload: 'counter', methods: ['add', 'read'] };
  await show(running(counter, counter, counter));
  await goTo('tests');
  await expect.element(button('Run Simulation with Yours')).toBeVisible();
  await expect.element(button('Run Random faults with Yours')).toBeVisible();
  expect(button('Run Read-after-write with Yours').query()).toBeNull();
});

test('Start offers no Put for another workload, and Raft’s tour does not take its verdict for its own', async () => {
  const counter = { workload: 'counter', methods: ['add', 'read'] };
  const report = testReport({ algorithm: 'custom', passed: false, error: 'A reads 4, but B reads 5.' });
  await show({ ...running(counter, counter, counter), test: testView({ report }) });
  await goTo('start');
  await button('Yours').click();
  await expect.element(page.getByText('Press a method to call it.')).toBeVisible();
  await button('Raft').click();
  await expect
    .element(page.getByRole('status', { name: 'Verdict' }))
    .toHaveTextContent('The test failed. This result is for your algorithm. A reads 4');
});

test('a banner shows an error and where it happened, and returns for the next error', async () => {
  const error = 'register.js:12:5: TypeError: x is not a function';
  await show(running({}, { error }, { error }));
  await expect.poll(banners).toEqual([`Error in your algorithm on B and C ${error}`]);
  await button('Hide this banner').click();
  await expect.poll(banners).toEqual([]);
  await show(running({}, { error: 'register.js:3:1: Error: other' }));
  await expect.poll(banners).toEqual([expect.stringContaining('on B register.js:3:1')]);
});

test.each([
  ['edit', 'register.js was edited'],
  ['voters', 'The voters changed'],
] as const)(
  'a banner says that the state was emptied, even in a tab that had none (%s)',
  async (emptiedBy, words) => {
    await show(running({}, { emptiedBy }));
    await expect.poll(banners).toEqual([expect.stringContaining(words)]);
  },
);

test('a banner names the members that run another instance, and omits their errors', async () => {
  await show(running({}, {}, { instance: 'older', error: 'register.js:1:1: Error: fixed since' }));
  await expect.poll(banners, { timeout: 10_000 }).toEqual([expect.stringContaining('no messages with C.')]);
});

test('a card shows the state as text, and takes its colour from the first field', async () => {
  const inRole = (role: string) => ({ state: { role, term: '2', note: '<img src=x>' } });
  await show(running(inRole('follower'), inRole('leader'), inRole('follower')));
  expect(textsOf('[data-name="B"] .field')).toEqual(['role leader', 'term 2', 'note <img src=x>']);
  const [a, b, c] = all('.card').map(({ style }) => style.getPropertyValue('--state-hue'));
  expect([a === b, a === c]).toEqual([false, true]);
  await expect.element(card('B')).toHaveAccessibleName(/role: leader, term: 2/);
  expect(document.title).toBe('A · tabraft');
  await card('B').click();
  await button('More').click();
  expect(textsOf('.menu button').join()).not.toMatch(/leader|election/i);
});

test.each([390, 1280])('labels in flight cover no card and no other label at %i px', async (width) => {
  const view = running();
  await resize(width, 800);
  const events = slowMessages(['prepare', 'accept', 'WWWWWWWWWW', 'a_rather_long_type']);
  await show({ ...view, live: { ...view.live, events } });
  await toggleDetails();
  await button('Messages').click();
  await expect.poll(() => all('.token.pill').length).toBeGreaterThan(0);
  expect(labelFlaws(stage()).filter((flaw) => /prepare|accept|WWW|a_rather/.test(flaw))).toEqual([]);
});

test('the timeline shows only the module, hides constant messages at first, and shows a whole body', async () => {
  const view = running();
  const start = pageTime() - 5000;
  const body = JSON.stringify({ padding: 'x'.repeat(300), end: '<b>last</b>' });
  const events = [
    ...Array.from({ length: 20 }, (_, seq) => message('beat', seq, start + seq)),
    message('vote', 20, start + 20, body),
    eventAt('B', 21, start + 21, { kind: 'state', fields: { role: 'leader' } }),
    eventAt('B', 22, start + 22, { kind: 'log', line: 'B leads' }),
    eventAt('A', 1, start + 22, { kind: 'send', to: id('B'), message: 'custom', facts: { type: 'ask' } }),
    ...[1, 0].map((sent) =>
      eventAt('A', 3 - sent, start + 22, {
        kind: 'proxy',
        act: 'dropped',
        to: id('B'),
        message: 'custom',
        sent,
      }),
    ),
    eventAt('A', 23, start + 23, { kind: 'role', role: 'leader', term: 9 }),
  ];
  const row = (words: string) => page.getByRole('option', { name: words });
  const type = (name: string) => page.getByRole('checkbox', { name, exact: true });
  await goTo('timeline');
  await show({ ...view, live: { ...view.live, events } });
  await expect.element(row('has the state role: leader')).toBeVisible();
  await expect.element(row('logs: B leads')).toBeVisible();
  expect([row('custom:beat').query(), row('leads in term 9').query()]).toEqual([null, null]);
  await expect.element(row('is dropped')).toHaveTextContent('custom:ask to B is dropped');
  await row('custom:vote').click();
  await expect.element(page.getByText(body, { exact: true })).toBeVisible();
  await type('vote').click();
  await expect.element(row('custom:vote')).not.toBeInTheDocument();
  await type('beat').click();
  await expect.element(row('custom:beat').first()).toBeInTheDocument();
  await button('Raft').click();
  await expect.element(row('leads in term 9')).toBeVisible();
  expect(row('logs: B leads').query()).toBeNull();
});

test('Use finds every stored key, and shows no result of another algorithm', async () => {
  for (let index = 1; index <= 300; index += 1) controller.storage.set(`log/${index}`, `{"term":${index}}`);
  await show(running());
  await goTo('data');
  await expect.element(page.getByText('Showing 100 of 300 keys.')).toBeVisible();
  await page.getByRole('searchbox', { name: 'Filter keys' }).fill('log/7');
  await expect.element(page.getByRole('cell', { name: '{"term":7}' })).toBeVisible();
  const latest = page.getByRole('status', { name: 'Latest outcome' });
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('x');
  await button('Get').click();
  await expect.element(latest).toHaveTextContent('Read from your algorithm.');
  await button('Raft').click();
  await expect.element(latest).toHaveTextContent(/^Any tab accepts requests/);
});

test.each(['start', 'data'])('the section %s offers the methods of the workload', async (section) => {
  await resize(390, 800);
  await show(running({ workload: 'log' }));
  await goTo(section);
  await page.getByRole('textbox', { name: 'key of poll' }).fill('7');
  await page.getByRole('textbox', { name: 'from of poll' }).fill('7');
  await userEvent.keyboard('{Enter}');
  await expect.poll(() => callsOf('custom.invoke')).toMatchObject([{ args: ['poll', ['7', 7]] }]);
  await expect.element(page.getByText('[[0,"a"]]').first()).toBeInTheDocument();
  expect(button('Put').query()).toBeNull();
  expect(document.documentElement.scrollWidth).toBe(390);
});
