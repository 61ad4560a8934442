import type { BrowserContext, Locator, Page } from '@playwright/test';
import { untilLoaded } from '../../../src/cli/drive/browser.ts';
import { agreedLeader, expect, Tab, test } from '../support/fixtures.ts';
import { kept } from '../support/offline.ts';

declare global {
  interface Window {
    seenOfWrite: string[];
  }
}

const WINDOW = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 844 };
const MAX_TAB_STOPS = 40;

test.use({ serviceWorkers: 'allow', viewport: WINDOW });

type Press = (control: Locator) => Promise<void>;

const byMouse: Press = (control) => control.click();

/** Reaches the control with the Tab key alone. */
const byKeyboard: Press = async (control) => {
  await expect(control).toBeVisible();
  const { keyboard } = control.page();
  const hasFocus = (): Promise<boolean> => control.evaluate((element) => element.matches(':focus'));
  for (let stops = 0; stops < MAX_TAB_STOPS && !(await hasFocus()); stops += 1) await keyboard.press('Tab');
  await expect(control).toBeFocused();
  await keyboard.press('Enter');
};

const button = (page: Page, name: string | RegExp): Locator =>
  page.getByRole('button', { name, exact: true });

async function expectDone({ page }: Tab, count: number): Promise<void> {
  await expect(page.locator('tabraft-tour').getByText(`${count} of 5 done`)).toBeVisible();
}

async function openByEmptyPlace(context: BrowserContext, from: Tab, press: Press): Promise<Tab> {
  await from.show();
  const opened = context.waitForEvent('page');
  await press(from.page.locator('tabraft-stage').getByRole('button', { name: 'Open a tab' }).first());
  const tab = new Tab(await opened);
  await tab.show();
  await untilLoaded(tab.page);
  await tab.ready();
  return tab;
}

async function boxOf(
  locator: Locator,
): Promise<{ left: number; top: number; right: number; bottom: number }> {
  const boxes = await locator.evaluateAll((all) =>
    all.map((element) => element.getBoundingClientRect().toJSON() as DOMRect),
  );
  return {
    left: Math.min(...boxes.map(({ left }) => left)),
    top: Math.min(...boxes.map(({ top }) => top)),
    right: Math.max(...boxes.map(({ right }) => right)),
    bottom: Math.max(...boxes.map(({ bottom }) => bottom)),
  };
}

async function expectFirstScreen(page: Page): Promise<void> {
  await expect(page.locator('.say')).toHaveText('A is the leader. All three replicas agree.');
  const cards = await boxOf(page.locator('.card'));
  const share = ((cards.right - cards.left) * (cards.bottom - cards.top)) / (WINDOW.width * WINDOW.height);
  const controls = await page
    .locator(':is(button, a[href], input, select, textarea, summary):visible')
    .count();
  test
    .info()
    .annotations.push({ type: 'first screen', description: `${share} of the window, ${controls} controls` });
  expect(share).toBeGreaterThanOrEqual(0.25);
  expect(controls).toBeLessThanOrEqual(27);
  await expect(page.locator('.table')).not.toContainText(/session|members|epoch|no-op|version/);

  await page.setViewportSize(PHONE);
  for (const part of [
    page.locator('.say'),
    ...(await page.locator('.card').all()),
    page.locator('tabraft-stage .logs'),
    button(page, 'Put'),
  ])
    await expect(part).toBeInViewport({ ratio: 1 });
  await page.setViewportSize(WINDOW);
}

/** The test has left the stage to the user's write. */
async function expectOwnWrite(page: Page): Promise<void> {
  await expect(page.locator('[data-row="A"] .box')).toHaveText(['setup', 'x=hello', 'test entries']);
  await expect(page.locator('.card .value')).toHaveText(Array<string>(3).fill('x = hello'));
}

/** Records each new thing that the stage shows of a write, in order. */
async function watchWrite(page: Page): Promise<void> {
  await page.locator('tabraft-stage').evaluate(({ shadowRoot: root }) => {
    const looks = {
      travels: '.token.write',
      pending: '[data-row="A"] .box.write:not(.committed)',
      committed: '[data-row="A"] .box.write.committed',
      answered: '.calls .good',
    };
    window.seenOfWrite = [];
    const look = (): void => {
      for (const [name, selector] of Object.entries(looks))
        if (root?.querySelector(selector) && !window.seenOfWrite.includes(name))
          window.seenOfWrite.push(name);
    };
    if (root !== null)
      new MutationObserver(look).observe(root, { subtree: true, childList: true, attributes: true });
  });
}

for (const [how, press] of [
  ['mouse', byMouse],
  ['keyboard', byKeyboard],
] as const)
  test(`three tabs take the tour by ${how}, and reload without the server`, async ({ context, server }) => {
    const a = await Tab.open(context, server.url);
    await a.ready();
    await expectDone(a, 0);
    await kept(a);
    const b = await openByEmptyPlace(context, a, press);
    const c = await openByEmptyPlace(context, b, press);
    const tabs = [a, b, c];
    await b.show();
    await expectDone(b, 1);
    await expectFirstScreen(b.page);

    await b.page.emulateMedia({ reducedMotion: 'no-preference' });
    await watchWrite(b.page);
    await press(button(b.page, 'Put'));
    await expect
      .poll(() => b.page.evaluate(() => window.seenOfWrite))
      .toEqual(['travels', 'pending', 'committed', 'answered']);
    await expect(b.page.locator('.card .value')).toHaveText(Array<string>(3).fill('x = hello'));

    await c.show();
    await expectDone(c, 2);
    const leader = button(c.page, /^A: Leader/);
    await press(leader);
    const card = await boxOf(leader);
    const crash = await boxOf(button(c.page, 'Crash'));
    const distance = Math.hypot(
      Math.max(0, crash.left - card.right, card.left - crash.right),
      Math.max(0, crash.top - card.bottom, card.top - crash.bottom),
    );
    expect(distance).toBeLessThanOrEqual(120);
    await press(button(c.page, 'Crash'));
    await expect(c.page.locator('.say')).toHaveText(
      /A has crashed\. [BC] is the leader\.\s+Two of three can still write\./,
    );
    await expectDone(c, 3);
    await press(button(c.page, 'Restart A'));
    await agreedLeader(tabs);

    await server.stop();
    await Promise.all([c.page.waitForEvent('load'), press(button(c.page, 'Reload this tab'))]);
    await untilLoaded(c.page);
    await c.ready();
    await expectDone(c, 4);
    for (const tab of [a, b]) {
      await tab.show();
      await tab.reload();
      await tab.ready();
      await expectDone(tab, 4);
      await expect(tab.page.locator('.card .value')).toHaveText(Array<string>(3).fill('x = hello'));
    }
    await agreedLeader(tabs);
    await expect(button(b.page, 'Signaling server offline')).toBeVisible();
    await expect(b.page.locator('tabraft-banner-list')).toBeHidden();

    await press(button(b.page, 'Run the test'));
    const verdict = b.page.getByRole('status', { name: 'Verdict' });
    await expect(verdict).toContainText('Consistent.', { timeout: 120_000 });
    await expectOwnWrite(b.page);
    await b.reload();
    await expectDone(b, 5);
    await expectOwnWrite(b.page);
    await expect(verdict).toContainText('Consistent.');
  });
