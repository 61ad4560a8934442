import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { pictureOf, sceneOf } from '../../src/lab/classroom/scene.ts';
import { pageTime } from '../../src/lab/model/page-time.ts';
import { parseToFollower } from '../../src/lab/real/viewers/messages.ts';
import { id } from '../support/core-cluster.ts';
import { clusterOf, withReport, type Reports } from './cluster-of.ts';
import { readyView } from './fake-controller.ts';
import { all, button, goTo, openPageForEachTest, show, stage, untilDrawn } from './stage-page.ts';

openPageForEachTest();

const headline = (): string => all('.say')[0]?.innerText.replace(/\s+/g, ' ') ?? '';
const invariant = () => page.getByRole('listitem').filter({ hasText: 'log matching' });

/** A cluster that violated log matching at this time. */
function violatedAt(at: number): Reports {
  const cluster = clusterOf(3, 3, { members: ['A', 'C'], index: 6, term: null, at });
  const violations = [{ text: 'Entries differ.', events: [{ node: id('A'), name: 'A', seq: 1, time: at }] }];
  const verdicts = [{ invariant: 'logMatching', verdict: 'violated', checked: 1, violations }] as const;
  return { ...cluster, live: { ...cluster.live, verdicts } };
}

async function seek(at: number): Promise<void> {
  stage().playback?.seek(at);
  await untilDrawn();
}

test.each<[string, () => unknown]>([
  ['freezing', () => button('Freeze').click()],
  ['rewinding', () => stage().playback?.seek(pageTime() - 1000)],
  ['slowing down', () => stage().playback?.play(10)],
  ['a replay', () => stage().playback?.replay({ from: pageTime() - 2000, to: pageTime() + 60_000 })],
])('%s labels the headline as past, and drops a headline about the present', async (_, leavePresent) => {
  stage().headline = 'The write is confirmed.';
  await expect.poll(headline).toBe('The write is confirmed.');
  await leavePresent();
  await expect.poll(headline).toMatch(/^Earlier, at \d\d:\d\d:\d\d: A is the leader\./);
  await button('Live').click();
  await expect.poll(headline).toBe('The write is confirmed.');
});

test('the state that a lesson holds is labelled as past, also after a violation', async () => {
  const cluster = violatedAt(pageTime());
  stage().saidIn = { ...readyView(), ...cluster };
  await show(withReport(cluster, 0, { role: 'follower', term: 4 }));
  expect(headline()).toMatch(/^Showing an earlier state\. A is the leader\..*is violated/);
});

test('the headline, the marks and the verdicts show a violation only from its moment on', async () => {
  const at = pageTime() - 2000;
  await show(violatedAt(at));
  await goTo('promises');
  await seek(at - 1);
  expect(headline()).not.toContain('violated');
  expect(all('.marked')).toEqual([]);
  await expect.element(invariant()).toHaveTextContent(/^\s*holds/);
  await expect.element(page.getByText('These verdicts describe the earlier moment')).toBeVisible();
  await seek(at);
  expect(headline()).toMatch(/^Earlier.*“log matching” is violated/);
  expect(all('.card.marked')).toHaveLength(2);
  await expect.element(invariant()).toHaveTextContent(/^\s*violated/);
});

test('the Invariants panel lists a violation that only the simulator sees, once and from its moment on', async () => {
  const at = pageTime() - 2000;
  const { live } = violatedAt(at);
  const durable = page.getByRole('listitem').filter({ hasText: 'a vote is durable' });
  await show({ live: { ...live, firstViolation: { invariant: 'log matching', detail: 'They differ', at } } });
  await goTo('promises');
  await expect.element(invariant()).toHaveTextContent(/^\s*violated.*Entries differ/);
  await show({
    live: { ...live, firstViolation: { invariant: 'a vote is durable', detail: 'B voted', at } },
  });
  await expect.element(durable).toHaveTextContent(/^\s*violated.*B voted/);
  await seek(at - 1);
  await expect.element(durable).not.toBeInTheDocument();
});

test('the Invariants panel names the members whose events are missing', async () => {
  const cluster = clusterOf(3);
  await show({ live: { ...cluster.live, unchecked: ['A', 'C'] } });
  await goTo('promises');
  await expect.element(page.getByText('This tab lacks some events of A and C')).toBeVisible();
});

test('a leader is said to step down only if its heartbeats are dropped too', async () => {
  const footnotes = (): string => all('.footnotes')[0]?.textContent ?? '';
  await show({ rules: [{ id: 'entries', kind: 'drop', messages: ['appendRequest'] }] });
  expect(headline()).toContain('Leader A has no quorum.');
  expect(footnotes()).not.toContain('steps down');
  await show({ rules: [{ id: 'all', kind: 'drop', from: 'A' }] });
  expect(footnotes()).toContain('A steps down without a quorum.');
});

test('a class sees the violation that its teacher sees', () => {
  const scene = sceneOf({ ...readyView(), ...violatedAt(pageTime()) }, 0, null);
  const received = parseToFollower(JSON.parse(JSON.stringify({ ...scene, members: [], live: [] })) as object);
  expect(received?.type === 'scene' && pictureOf(received).live.marks).toMatchObject({
    invariant: 'log matching',
    index: 6,
  });
});
