import type { Page } from '@playwright/test';
import { LESSONS } from '../../../src/lab/lessons/catalog.ts';
import { agreedLeader, expect, goTo, openCluster, openTabs, test, type Tab } from '../support/fixtures.ts';
import { answers, goOn, lesson, next, sentence } from '../support/lesson-reader.ts';
import { shareCluster } from '../support/shared-cluster.ts';

interface Reader {
  readonly page: Page;
  readonly tabs: readonly Tab[];
  /** Where the lesson is read. */
  readonly own: string;
  readonly leader: string;
}

/** Begins the lesson in the tab of the leader or of a follower. */
async function begin(tabs: readonly Tab[], title: string, where: 'leader' | 'follower'): Promise<Reader> {
  const leading = await agreedLeader(tabs);
  const tab = where === 'leader' ? leading : tabs.find((other) => other !== leading);
  if (tab === undefined) throw new Error('three tabs');
  const [own = '', leader = ''] = [(await tab.status()).name, (await leading.status()).name].map(String);
  const { page } = tab;
  await tab.show();
  await goTo(page, 'Learn');
  // Shown where somebody has read another lesson.
  const allLessons = lesson(page).getByRole('button', { name: 'All lessons' });
  if (await allLessons.isVisible()) await allLessons.click();
  // "Again" where somebody has seen it to its end.
  await page.getByRole('button', { name: new RegExp(`^(?:Begin|Repeat): ${title}$`) }).click();
  return { page, tabs, own, leader };
}

/** Reads on until the reader has to act or to wait, and returns all that was said. */
async function readOn(page: Page): Promise<string> {
  await expect(sentence(page)).not.toBeEmpty();
  const said = [await sentence(page).innerText()];
  while (await next(page).isVisible()) {
    await next(page).press('Enter');
    await expect(sentence(page)).not.toHaveText(said.at(-1) ?? '');
    said.push(await sentence(page).innerText());
  }
  return said.join(' ');
}

/** Reads up to the button, which gets the focus by itself, presses it by keyboard, and returns what was then seen. */
async function press(page: Page, name: string): Promise<string> {
  await readOn(page);
  const button = lesson(page).getByRole('button', { name, exact: true });
  await expect(button).toBeFocused();
  const before = await sentence(page).innerText();
  await page.keyboard.press('Enter');
  await expect(sentence(page)).not.toHaveText(before);
  return readOn(page);
}

/** Gives a wrong answer, and waits until the page says so. */
async function answerWrongly(page: Page, name: string): Promise<void> {
  await readOn(page);
  await answers(page).getByRole('button', { name, exact: true }).click();
  const wrong = lesson(page)
    .locator('.wrong')
    .filter({ hasText: `${name}: Not quite.` });
  await expect(wrong).toBeVisible();
}

/** Gives the right answer, and returns what was seen. */
async function answer(page: Page, name: string): Promise<string> {
  await readOn(page);
  await answers(page).getByRole('button', { name, exact: true }).click();
  await expect(sentence(page)).toContainText('Correct.');
  return readOn(page);
}

/** It was seen to its end, its rules are gone, and whoever it stopped is back. */
async function expectHealed(
  { page, tabs }: Reader,
  end = /Done\s+Lesson complete\. All faults are healed\./,
): Promise<void> {
  const over = sentence(page).filter({ hasText: 'healed.' });
  await expect(next(page).or(over)).toBeVisible();
  await readOn(page);
  await expect(sentence(page)).toHaveText(end);
  const first = await Promise.all(tabs.map((tab) => tab.page.evaluate(() => window.tabraft.faults.list())));
  expect(first).toEqual([[], [], []]);
  for (const tab of tabs) await tab.ready();
  await agreedLeader(tabs);
  const { states } = await page.evaluate(() => window.tabraft.raft.states());
  expect(Object.keys(states)).toEqual([]);
  await expect(page.locator('tabraft-stage').getByRole('group', { name: 'Client' })).not.toContainText('†');
}

test.describe('in one shared cluster, since each lesson clears its faults:', () => {
  const cluster = shareCluster();
  let tabs: readonly Tab[];

  test.beforeEach(async () => {
    tabs = await cluster.tabs();
  });

  for (const where of ['leader', 'follower'] as const)
    test(`the Figure 8 lesson runs in the tab of a ${where}`, async () => {
      const reader = await begin(tabs, 'Figure 8', where);
      const { page, own } = reader;
      expect(await press(page, `Cut off ${own} and write`)).toContain('This is part (a) of the figure.');
      expect(await press(page, 'Run the election')).toMatch(/^[ABC] is the leader in term \d+\..*part \(b\)/);
      expect(await press(page, `Reconnect ${own}`)).toMatch(/^[ABC] is the leader in term \d+\..*part \(c\)/);
      const { role, commitIndex, lastIndex } = await page.evaluate(() => window.tabraft.status());
      expect(role).toBe('leader');
      expect(lastIndex).toBe(commitIndex + 2);
      await answerWrongly(page, 'Yes');
      expect(await answer(page, 'No')).toContain(`has committed nothing after entry ${commitIndex}.`);
      expect(await press(page, `Deliver entry ${commitIndex + 2}`)).toContain(
        `commits entry ${commitIndex + 2}`,
      );
      expect(await press(page, 'Heal')).toContain('has been replaced');
      await expectHealed(reader);
    });

  test('a lesson’s faults are cleared if the user exits it early or its tab closes', async () => {
    const reader = await begin(tabs, 'The network splits', 'follower');
    const { page, leader } = reader;
    await press(page, 'Split the network');
    // The others know of it, and keep out of the way.
    const other = tabs.find((tab) => tab.page !== page);
    if (other === undefined) throw new Error('three tabs');
    await expect
      .poll(() => other.page.evaluate(() => window.tabraft.tests.run('read-after-write').catch(String)))
      .toContain('is running a test or a lesson');
    // Nobody there is urged to heal what the lesson has broken.
    await other.show();
    await expect(other.page.getByRole('button', { name: /^(?:Heal|Resume|Restart)\b/ })).toHaveCount(0);
    await tabs.find((tab) => tab.page === page)?.show();
    await lesson(page).getByRole('button', { name: 'Leave' }).click();
    await expectHealed(reader, /You left the lesson\. All faults are healed\./);

    await lesson(page).getByRole('button', { name: 'Repeat lesson' }).click();
    await expect(sentence(page)).not.toContainText('You left the lesson');
    await press(page, 'Split the network');
    await page.close();
    const rest = tabs.filter((tab) => tab.page !== page);
    await expect
      .poll(() => Promise.all(rest.map((tab) => tab.page.evaluate(() => window.tabraft.faults.list()))))
      .toEqual([[], []]);
    expect(leader).toMatch(/^[ABC]$/);
    await agreedLeader(rest);
  });
});

test('all lessons run in sequence while the other tabs are hidden, as in normal use', async ({
  realBrowser,
  server,
}) => {
  // A minute at rest; seven lessons on a machine that does other things as well take their time.
  test.setTimeout(600_000);
  const tabs = await openTabs(realBrowser, server.url, 3);
  await agreedLeader(tabs);
  const page = tabs[2]?.page;
  if (page === undefined) throw new Error('three tabs');
  const hidden = tabs.map((tab) => tab.page.evaluate(() => document.visibilityState));
  expect(await Promise.all(hidden)).toEqual(['hidden', 'hidden', 'visible']);
  await goTo(page, 'Learn');
  await page.getByRole('button', { name: `Begin: ${LESSONS[0].title}` }).click();
  for (const [at, { title }] of LESSONS.entries()) {
    await expect(lesson(page).getByRole('heading', { name: title, exact: true })).toBeVisible();
    await goOn(page);
    await expect(sentence(page)).toContainText('Lesson complete. All faults are healed.');
    await expect(page.locator('tabraft-lessons')).toContainText(`${at + 1} of 7 completed`);
    const following = lesson(page).getByRole('button', { name: /^Next: / });
    if (at + 1 < LESSONS.length) await following.click();
    else await expect(following).toHaveCount(0);
  }
  await page.reload();
  await expect(page.locator('tabraft-lessons')).toContainText('7 of 7 completed');
});

test('a lesson keeps the user’s own fault rules, and explains what it needs before it can start', async ({
  context,
  server,
}) => {
  const [first, second] = await openCluster(context, server.url, 2);
  if (first === undefined || second === undefined) throw new Error('two tabs');
  const { page } = first;
  await first.show();
  const lessons = page.locator('tabraft-lessons');
  await goTo(page, 'Learn');
  await expect(page.getByRole('button', { name: 'Open a tab' })).toBeVisible();
  await expect(lessons.getByRole('button', { name: 'Simulate: Figure 8' })).toBeVisible();
  const [third] = await openCluster(context, server.url, 1);
  if (third === undefined) throw new Error('a third tab');
  await first.show();
  await agreedLeader([first, second, third]);
  await page.evaluate(() =>
    window.tabraft.faults.set({ id: 'mine', kind: 'delay', from: 'A', to: 'B', delayMs: [1, 2] }),
  );
  await expect(lessons).toContainText('The cluster has active faults. Press Heal');
  await page.getByRole('button', { name: 'Heal all' }).click();
  await lessons.getByRole('button', { name: 'Begin: A stale read' }).click();
  await press(page, 'Set it to blue');
  await expect(page.evaluate(() => window.tabraft.startAnew())).rejects.toThrow('A running test or lesson');
  await page.evaluate(() =>
    window.tabraft.faults.set({ id: 'mine', kind: 'delay', from: 'A', to: 'B', delayMs: [1, 2] }),
  );
  await press(page, 'Set it to green');
  await lesson(page).getByRole('button', { name: 'Leave' }).click();
  await expect(sentence(page)).toContainText('You left the lesson. All faults are healed.');
  const rules = await page.evaluate(() => window.tabraft.faults.list());
  expect(rules.map(({ id }) => id)).toEqual(['mine']);
});
