import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from '@playwright/test';
import sirv from 'sirv';
import { createSignalingServer } from '../../../signaling/index.ts';
import {
  agreedLeader,
  builtLab,
  expect,
  goTo,
  openCluster,
  ScriptedTab,
  Tab,
  test,
} from '../support/fixtures.ts';

const sentence = (page: Page) => page.getByRole('status', { name: 'Lesson' });

test('a phone follows the teacher’s lesson, answers its question, and can change nothing', async ({
  context,
  otherBrowser,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 3);
  const tab = await agreedLeader(tabs);
  const { page } = tab;
  await tab.show();
  await goTo(page, 'Invite');
  await page.getByRole('button', { name: 'Open a class' }).click();
  const link = await page.getByText('#class=').first().innerText();
  const phone = await (await otherBrowser()).newPage();
  await phone.setViewportSize({ width: 390, height: 844 });
  await phone.goto(link);
  await expect(phone.getByRole('button', { name: /^A: Leader/ })).toBeVisible();
  await expect(page.getByText('1 viewer', { exact: true })).toBeVisible();

  await goTo(page, 'Learn');
  await page.getByRole('button', { name: 'Begin: The network splits' }).click();
  await expect(sentence(page)).toContainText('is the leader.');
  await expect(sentence(phone)).toHaveText(await sentence(page).innerText());
  const next = page.locator('tabraft-lesson .foot wa-button.next');
  const responses = page.locator('tabraft-lesson').getByRole('group', { name: 'Answers' });
  while (!(await responses.isVisible())) {
    const before = await sentence(page).innerText();
    await next.click();
    await expect(sentence(page)).not.toHaveText(before);
  }
  await phone.getByRole('button', { name: 'Both' }).click();
  await expect(page.getByRole('status', { name: 'Class' })).toContainText('Both 1');
  // All that the phone can press are the answers.
  await expect(phone.getByRole('button', { disabled: false })).toHaveCount(
    await responses.locator('wa-button').count(),
  );

  for (const option of await responses.locator('wa-button').allInnerTexts()) {
    await responses.getByRole('button', { name: option, exact: true }).click();
    const wrong = page.locator('tabraft-lesson .wrong').filter({ hasText: `${option}: Not quite.` });
    const right = sentence(page).filter({ hasText: 'Correct.' });
    await expect(wrong.or(right)).toBeVisible();
    if (await right.isVisible()) break;
  }
  await expect(phone.getByRole('list', { name: 'Class answers' })).toContainText(
    'Both: 1 answer, including yours',
  );
  // It is no member, and its page has no script that could make it one.
  expect((await tab.status()).members).toHaveLength(3);
  expect(await phone.evaluate(() => 'tabraft' in window)).toBe(false);
});

test('groups of three get clusters of their own', async ({ context, otherBrowser, server }) => {
  const [tab] = await openCluster(context, server.url, 1);
  if (tab === undefined) throw new Error('one tab');
  const { page } = tab;
  await goTo(page, 'Invite');
  await page.getByRole('button', { name: 'Open a class' }).click();
  const link = await page.getByText('#class=').first().innerText();
  const phones: Page[] = [];
  for (let count = 0; count < 3; count += 1) {
    const phone = await (await otherBrowser()).newPage();
    await phone.goto(link);
    phones.push(phone);
  }
  await expect(page.getByText('3 viewers', { exact: true })).toBeVisible();
  await page.getByRole('button', { name: 'Groups of three' }).click();
  await expect(page.getByText('1 group formed.')).toBeVisible();
  const members = phones.map((phone) => new ScriptedTab(phone));
  for (const phone of phones) await phone.waitForFunction(() => 'tabraft' in window);
  const statuses = await Promise.all(members.map((member) => member.ready()));
  expect(new Set(statuses.map(({ clusterId }) => clusterId)).size).toBe(1);
  expect(statuses[0]?.clusterId).not.toBe((await tab.status()).clusterId);
  await expect
    .poll(async () => (await members[0]?.status())?.members.filter(({ kind }) => kind === 'voter').length)
    .toBe(3);
});

test('a page reports that the class is full, and joins once a place is free', async ({
  context,
  otherBrowser,
}) => {
  const files = sirv(builtLab());
  const host = createServer((request, response) => files(request, response));
  const signaling = createSignalingServer({ server: host, limits: { peersPerRoom: 2 } });
  await once(host.listen(0, 'localhost'), 'listening');
  try {
    const { page } = await Tab.open(context, `http://localhost:${(host.address() as AddressInfo).port}/`);
    await goTo(page, 'Invite');
    await page.getByRole('button', { name: 'Open a class' }).click();
    const link = await page.getByText('#class=').first().innerText();
    const first = await (await otherBrowser()).newPage();
    await first.goto(link);
    await expect(first.getByText('Watch the cluster until')).toBeVisible();
    const second = await (await otherBrowser()).newPage();
    await second.goto(link);
    await expect(second.getByText('The class is full.')).toBeVisible();
    await first.close();
    await expect(second.getByText('Watch the cluster until')).toBeVisible();
  } finally {
    await signaling.close();
    host.close();
    host.closeAllConnections();
  }
});

test('a corrupt class link shows an error, and opens no cluster', async ({ page, server }) => {
  await page.goto(`${server.url}#class=abc`);
  await expect(page.getByRole('alert', { name: 'The class link is invalid' })).toBeVisible();
  expect(await page.evaluate(() => 'tabraft' in window)).toBe(false);
});
