import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { pageTime } from '../../src/lab/model/page-time.ts';
import { clusterOf, withLog, withReport, withStates, written, type Reports } from './cluster-of.ts';
import { all, button, goTo, openPageForEachTest, show, stage, untilDrawn } from './stage-page.ts';

openPageForEachTest();

const panel = () => page.getByRole('region', { name: 'Logs' });
const inPanel = (selector: string): HTMLElement[] => [
  ...panel().element().querySelectorAll<HTMLElement>(selector),
];
const plain = ({ textContent }: Element): string => textContent.replace(/\s+/g, ' ').trim();
const columns = (): string[] => inPanel('.indexes .place').map(plain);
const roleOf = (text: string): string => text.replace(/^(\w):? (\w+).*/, '$1: $2');

/** The members' roles, and the look and description of their entry at `index`. */
function factsIn(find: typeof all, roles: string, index: number): string[] {
  const boxes = find(`.member [data-index="${index}"] .box`);
  return [
    ...find(roles).map(plain).map(roleOf),
    ...boxes.map(({ className, title }) => `${className} ${title}`),
  ];
}

async function expectAgreement(roles: readonly string[], index: number): Promise<void> {
  const onStage = factsIn(all, '.card .face', index);
  expect(onStage.slice(0, roles.length)).toEqual(roles);
  expect(onStage.length).toBeGreaterThan(roles.length);
  await expect.poll(() => factsIn(inPanel, '.opened li b', index)).toEqual(onStage);
  await expect
    .element(panel())
    .toHaveTextContent(all('.note').map(plain)[0]?.replace('Logs ', '') ?? 'a note');
}

/** Shows the cluster for long enough that it is recorded as a moment of its own, and returns that time. */
async function record(cluster: Reports): Promise<number> {
  await show(cluster);
  const at = pageTime();
  await expect.poll(() => stage().playback?.edge).toBeGreaterThan(at);
  return at;
}

async function seek(at: number): Promise<void> {
  stage().playback?.seek(at);
  await untilDrawn();
}

test('the stage and Logs agree on a leader’s crash and the next election, live and rewound', async () => {
  await goTo('logs');
  const healthyAt = await record(clusterOf(3));
  // The last report of A still says that it leads.
  const elected = withReport(withStates(clusterOf(3), { A: 'stopped' }), 2, { role: 'leader', term: 4 });
  const electedAt = await record(elected);
  await expectAgreement(['A: Crashed', 'B: Follower', 'C: Leader'], 8);
  await record(withReport(withStates(elected, { A: 'running' }), 0, { role: 'follower', term: 4 }));
  await expectAgreement(['A: Follower', 'B: Follower', 'C: Leader'], 8);
  await seek(electedAt);
  await expectAgreement(['A: Crashed', 'B: Follower', 'C: Leader'], 8);
  await seek(healthyAt);
  await expectAgreement(['A: Leader', 'B: Follower', 'C: Follower'], 8);
});

test('a refused swap is shown as having changed nothing, but only from its commit on', async () => {
  const roles = ['A: Leader', 'B: Follower', 'C: Follower'];
  await goTo('logs');
  const cluster = clusterOf(3);
  const pendingAt = await record(cluster);
  const entries = [
    ...(cluster.live.entries ?? []),
    { ...written(8, 3, 'y', '2'), changedNothing: true } as const,
  ];
  await record(
    withLog({ ...cluster, live: { ...cluster.live, entries } }, 0, { commitIndex: 8, appliedIndex: 8 }),
  );
  expect(all('.note').map(plain)).toEqual(['Logs y=2 is committed, but changed nothing.']);
  expect(all('.void').map(({ title }) => title)).toEqual([
    'Entry 8 from term 3: y=2, committed, but changed nothing.',
  ]);
  await expectAgreement(roles, 8);
  await seek(pendingAt);
  expect(all('.void')).toEqual([]);
  await expectAgreement(roles, 8);
});

test('every entry of a long log can be reached by keyboard or mouse, and new entries do not move it', async () => {
  const upTo = (last: number): Reports =>
    withLog(clusterOf(3), 0, { last, durableIndex: last, commitIndex: last, appliedIndex: last });
  await show(upTo(5000));
  await goTo('logs');
  await expect.poll(() => columns().at(-1)).toBe('5000');
  expect(columns().length).toBeLessThan(20);

  (page.getByRole('slider', { name: 'Entry' }).element() as HTMLElement).focus();
  await userEvent.keyboard('{Home}{ArrowRight}');
  await expect.poll(columns).toEqual(['1', '2', '3', '4–5000']);
  await expect.element(panel()).toHaveTextContent('B: Follower. Entry 2 from term 2: no-op, committed.');
  await show(upTo(5001));
  await expect.poll(columns).toEqual(['1', '2', '3', '4–5001']);

  inPanel('.member [data-index="3"]')[0]?.click();
  await expect.element(panel()).toHaveTextContent('Entry 3 from term 2: members');
  expect(columns()).toEqual(['1', '2', '3', '4–5001']);
  inPanel('.member [data-index="4–5001"]')[0]?.click();
  await expect.element(panel()).toHaveTextContent('Entry 4 from term 2: session');

  await button('Follow the newest entries').click();
  await expect.poll(() => columns().at(-1)).toBe('5001');
});
