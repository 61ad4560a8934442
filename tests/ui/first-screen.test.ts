import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { clusterOf, withLog, withReport, withStates, written } from './cluster-of.ts';
import { all, button, goTo, openPageForEachTest, resize, show, textsOf } from './stage-page.ts';

openPageForEachTest();

const calls = () => page.getByRole('log', { name: 'Recent requests' });

test('each read names the algorithm that has answered it', async () => {
  await button('Get').click();
  await expect.element(calls()).toHaveTextContent(/^raft get x.*Read from Raft\. ABD has separate keys/);
  await button('ABD').click();
  await button('Get').click();
  await expect.element(calls()).toHaveTextContent(/^abd get x.*Read from ABD/);
});

test('the tour mentions no leader under ABD', async () => {
  const tour = page.getByRole('region', { name: 'Tour' });
  await expect.element(tour).toHaveTextContent('Click the leader');
  await button('ABD').click();
  await expect.element(tour).toHaveTextContent('Click any member');
  expect(tour.element().textContent).not.toMatch(/leader/i);
});

test.each([1280, 390])('a long key leaves room for its value at %i px', async (width) => {
  const key = 'users/1234567890/settings/colour';
  const cluster = withReport(clusterOf(3), 0, {}, { copy: { key, value: 'hello' } });
  await resize(width, 800);
  await show({ live: { ...cluster.live, entries: [written(8, 3, key, 'hello')] } });
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill(key);
  await button('Put').click();
  await expect.element(calls()).toHaveTextContent('ok');
  const parts = [
    ...all('[data-name="A"] .value, .box.write bdi, .note'),
    ...calls().element().querySelectorAll('.call'),
  ];
  expect(parts).toHaveLength(4);
  for (const part of parts) {
    expect(part.textContent).toMatch(/colour ?= ?"?hello/);
    if (!part.matches('.note')) expect(part.scrollWidth).toBeLessThanOrEqual(part.clientWidth);
  }
});

test('the note about commit offers fits on a phone, and is not shown for ABD', async () => {
  await resize(390, 800);
  await show(withReport(withLog(clusterOf(4), 3, { commitIndex: 8 }), 3, { at: 0 }));
  expect(textsOf('.remark')).toEqual(['Not in the paper: D commits first, on a commit offer.']);
  expect(all('.remark')[0]?.offsetHeight).toBe(all('.footnotes')[0]?.offsetHeight);
  await button('ABD').click();
  await expect.poll(() => textsOf('.remark')).toEqual([]);
});

test('the stage drops closed learners, but keeps closed voters and crashed learners', async () => {
  const shown = (): string[] => textsOf('.say, .face, .note');
  const ofThree = shown();
  const closed = withStates(clusterOf(7, 3), { D: 'gone', E: 'gone', F: 'gone', G: 'asleep' });
  await show(closed);
  expect(shown()).toEqual(ofThree);
  await show(withStates(closed, { C: 'gone', E: 'stopped' }));
  expect(textsOf('.card .badge')).toEqual(['A', 'B', 'C', 'E']);
  expect(textsOf('.say strong')).toEqual(['E has crashed. C is offline. A is the leader.']);
});

test('the signaling URL and the loss counters appear only under Inspect', async () => {
  const diagnostics = page.getByText(/ws:\/\/localhost|Nothing rejected or lost/);
  expect(diagnostics.elements()).toEqual([]);
  await goTo('promises');
  await expect.poll(() => diagnostics.elements()).toHaveLength(2);
});
