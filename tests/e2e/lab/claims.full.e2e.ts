import type { BrowserContext, Locator } from '@playwright/test';
import { createRandom, nextInteger } from '../../../src/core/common/random.ts';
import { agreedLeader, expect, goTo, openCluster, Tab, test } from '../support/fixtures.ts';
import { kept } from '../support/offline.ts';

test.use({ serviceWorkers: 'allow' });

/** page-claims.full.test.ts checks many seeds in simulated tabs. */
const SEED = 1;
const STEPS = 6;

const stage = ({ page }: Tab): Locator => page.locator('tabraft-cluster tabraft-stage');
const card = (tab: Tab, name: string): Locator => stage(tab).locator(`.card[data-name="${name}"]`);
const button = ({ page }: Tab, name: string): Locator =>
  page.getByRole('button', { name, exact: true }).first();

async function actOn(tab: Tab, name: string, action: string): Promise<void> {
  await card(tab, name).click();
  await tab.page
    .getByRole('group', { name: `Actions for ${name}` })
    .getByRole('button', { name: action, exact: true })
    .click();
}

async function put(tab: Tab, value: string): Promise<void> {
  await goTo(tab.page, 'Use');
  await tab.page.getByRole('textbox', { name: 'Key', exact: true }).fill('x');
  await tab.page.getByRole('textbox', { name: 'Value', exact: true }).fill(value);
  await button(tab, 'Put').click();
  await expect(stage(tab).locator('.calls li').first()).toHaveText(new RegExp(`x=${value} at [A-E]\\s+→ ok`));
}

/** Opens three tabs, and writes in the leading one, which comes first. */
async function openAndPut(context: BrowserContext, url: string): Promise<[Tab, ...Tab[]]> {
  const tabs = await openCluster(context, url, 3);
  const leader = await agreedLeader(tabs);
  await leader.page.emulateMedia({ reducedMotion: 'reduce' });
  await leader.show();
  await put(leader, 'saved');
  await expect(stage(leader)).toContainText('x=saved is on 3 of 3 disks and committed');
  return [leader, ...tabs.filter((tab) => tab !== leader)];
}

/** Compares the stage's words with the nodes and their logs. `holders` collects the members whose logs have had the value. */
async function expectTruth(
  shown: Tab,
  tabs: readonly Tab[],
  value: string,
  holders: Set<string>,
): Promise<void> {
  const running = new Map<string, string>();
  const crashed = new Set<string | null>();
  for (const tab of tabs) {
    const { name, role, stoppedReason } = await tab.status();
    if (stoppedReason?.includes('another tab') === false) crashed.add(name);
    expect(role).not.toBe('joining');
    if (name === null || role === 'stopped') continue;
    running.set(name, role);
    if (JSON.stringify(await tab.log()).includes(`"val":"${value}"`)) holders.add(name);
  }
  const cards = await stage(shown).locator('.card > .hidden-text').allTextContents();
  expect(cards.map((said) => said.charAt(0))).toEqual(expect.arrayContaining([...running.keys()]));
  for (const said of cards) {
    const name = said.charAt(0);
    expect(/^.: (Stopped|Offline|Asleep)/.test(said), said).toBe(!running.has(name));
    expect(/^.: Stopped/.test(said), said).toBe(crashed.has(name));
    expect(/^.: Leader/.test(said), said).toBe(running.get(name) === 'leader');
    if (running.has(name)) expect(said.includes(`Its value of x is ${value}.`), said).toBe(holders.has(name));
    else expect(said).toMatch(/Last known state|State unknown/);
  }
  const note = await stage(shown).locator('.note').first().innerText();
  expect(note).toMatch(new RegExp(`x=${value} is (.* and )?committed`));
  const [, atLeast, disks] = /on (at least )?(\d) of/.exec(note) ?? ['', 'at least', '0'];
  expect(Number(disks), note).toBe(atLeast ? Math.min(Number(disks), holders.size) : holders.size);
}

test('the stage of real tabs shows only true statements', async ({ context, server }) => {
  const random = createRandom(SEED);
  const [shown, ...others] = await openAndPut(context, server.url);
  const holders = new Set<string>();
  let value = 'saved';
  const settle = (): Promise<void> =>
    expect(() => expectTruth(shown, [shown, ...others], value, holders)).toPass({
      timeout: 30_000,
      intervals: [200],
    });
  const open = async (): Promise<void> => {
    others.push(await Tab.openBehind(context, server.url));
  };
  const disturb = async (action: string, remedy: string): Promise<void> => {
    const name = 'ABC'.charAt(nextInteger(random, 0, 2));
    const isBroken = /: (Stopped|Offline|Asleep)/.test(await card(shown, name).innerText());
    if (isBroken || (await button(shown, `Heal ${name}`).isVisible())) return;
    await actOn(shown, name, action);
    await expect(button(shown, `${remedy} ${name}`)).toBeVisible();
  };
  const steps = [
    () => disturb('Crash', 'Restart'),
    () => disturb('Crash', 'Restart'),
    () => disturb('Isolate', 'Heal'),
    () => shown.reload(),
    () => shown.reload(),
    () => (others.length > 0 ? others.shift()?.page.close() : open()),
    () => (others.length < 2 ? open() : others.pop()?.page.close()),
  ];
  await settle();
  for (let step = 0; step < STEPS; step += 1) {
    await steps[nextInteger(random, 0, steps.length - 1)]?.();
    await settle();
  }

  if (await button(shown, 'Heal all').isVisible()) await button(shown, 'Heal all').click();
  await expect(button(shown, 'Heal all')).toBeHidden();
  await settle();
  while ((await stage(shown).locator('.card.away').count()) > 1) {
    await open();
    await settle();
  }
  await expect(stage(shown).locator('.say')).toContainText(/replicas agree|can still write/);
  value = 'again';
  holders.clear();
  await put(shown, value);
  await settle();
});

test('one click reloads all tabs, and the last tab shows its data without the others and the server', async ({
  context,
  server,
}) => {
  const tabs = await openAndPut(context, server.url);
  const [shown, ...others] = tabs;
  await Promise.all([
    ...tabs.map(({ page }) => page.waitForEvent('load')),
    button(shown, 'Reload all tabs').click(),
  ]);
  await expect(stage(shown).locator('.say')).toContainText(
    /All members recovered their data\. [ABC] is the leader\./,
  );
  for (const name of 'ABC')
    await expect(card(shown, name).locator('.face')).toContainText(/x = saved\s+\d+ entries from disk/);

  await put(shown, 'last');
  await expect(stage(shown)).toContainText('x=last is on 3 of 3 disks and committed');
  await kept(shown);
  for (const { page } of others) await page.close();
  await server.stop();
  await shown.reload();
  await expect(stage(shown).locator('.say')).toContainText('A recovered its data.');
  await expect(card(shown, 'A').locator('.face')).toContainText(/x = last\s+\d+ entries from disk/);
  await expect(card(shown, 'B').locator('.face')).toContainText('Last known state');
  await expect(stage(shown)).toContainText('x=last is on 3 of 3 disks and committed');
});

test('the keyboard shortcuts of Present mode work in a tab whose node has crashed', async ({
  context,
  server,
}) => {
  const tabs = await openAndPut(context, server.url);
  const [{ page }] = tabs;
  await page.getByRole('button', { name: 'Menu' }).click();
  await page.getByRole('button', { name: 'Present' }).click();
  const presented = page.locator('tabraft-present');
  await expect(presented.getByRole('button', { name: /^A: Leader/ })).toBeVisible();
  await page.keyboard.press('k');
  await expect(presented.getByRole('button', { name: /^[BC]: Leader/ })).toBeVisible();
  await page.keyboard.press('c');
  await expect(presented.locator('.calls li').first()).toHaveText(/presented=1 at [BC]\s+→ ok/);
  await page.keyboard.press('k');
  await expect(presented.locator('.card.away')).toHaveCount(2);
  await page.keyboard.press('h');
  await agreedLeader(tabs);
});
