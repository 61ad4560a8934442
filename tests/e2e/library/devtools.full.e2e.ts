import type { Page } from '@playwright/test';
import axe from 'axe-core';
import type * as AddOn from '../../../src/rooms/library/actions/index.ts';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import type * as Library from '../../../src/rooms/library/index.ts';
import { gather, test, type Driven } from '../support/app-site.ts';
import { click, mount, plainPage } from '../support/devtools.ts';
import { expect } from '../support/fixtures.ts';

test('with 100,000 keys, the panel pages, searches, edits and resets without copying them to the page', async ({
  context,
  site,
}) => {
  test.setTimeout(300_000);
  const [{ page }] = await gather([await plainPage(context, site)]);
  await page.evaluate(async () => {
    const write = (first: number) => {
      const then = Array.from({ length: 125 }, (_, at) => ({
        put: `key/${first + at}`,
        value: `Customer ${first + at}`.padEnd(100, '.'),
      }));
      return appCluster.transact({ then }, { timeoutMs: 60_000 });
    };
    for (let first = 100_000; first < 200_000; first += 5000)
      await Promise.all(Array.from({ length: 40 }, (_, at) => write(first + 125 * at)));
  });
  const session = await context.newCDPSession(page);
  const heapBytes = async (): Promise<number> => {
    await session.send('HeapProfiler.collectGarbage');
    return (await session.send('Runtime.getHeapUsage')).usedSize;
  };
  const rows = page.getByRole('option');
  await mount(page);
  await expect(page.getByRole('button')).toBeVisible();
  const before = await heapBytes();
  await test.step('the panel opens', async () => {
    await click(page, /tabraft/);
    await expect(rows).toHaveCount(100);
  });
  // The values alone have 10 MB.
  expect((await heapBytes()) - before).toBeLessThan(4_000_000);
  await test.step('the panel shows the next page', async () => {
    await click(page, 'Next');
    await expect(rows.first()).toContainText('key/100099');
  });
  await test.step('a search finds the last key', async () => {
    await page.getByRole('searchbox').fill('customer 199999');
    await expect(rows).toHaveText([/key\/199999/]);
  });
  await rows.click();
  await page.getByRole('textbox', { name: 'Value' }).fill('Customer 199999 was served');
  await page.keyboard.press('Control+Enter');
  await expect(rows).toHaveText([/was served/]);
  await click(page, 'Reset', 'tab');
  await click(page, 'Reset room…');
  await test.step('the panel resets the room', async () => {
    await click(page, 'Delete everything');
    await expect(page.getByRole('status')).toHaveText('The room was reset.');
  });
  expect(await page.evaluate(() => appCluster.entries())).toEqual([]);
});

/** Checks the visible section in a wide, light window and in a narrow, dark one. */
async function expectUsable(page: Page, text: string): Promise<void> {
  const content = page.getByRole('tabpanel');
  await expect(content).toContainText(text);
  for (const [width, colorScheme] of [
    [390, 'dark'],
    [1280, 'light'],
  ] as const) {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia({ colorScheme });
    const { violations } = await page.evaluate<axe.AxeResults>('axe.run("tabraft-devtools")');
    expect.soft(violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))).toEqual([]);
    expect(await content.evaluate(({ scrollWidth }) => scrollWidth)).toBeLessThanOrEqual(width);
  }
}

test('for members and guests, each panel section shows its data, fits a phone and is accessible', async ({
  context,
  site,
}) => {
  const [{ page }] = await gather([await plainPage(context, site), await plainPage(context, site)]);
  const invitation = await page.evaluate(async (path) => {
    const { withActions } = (await import(path)) as typeof AddOn;
    const actions: AddOn.ActionMap<string> = {
      hold: (tx) => tx.schedule('expire/7', { action: 'take', args: [7], at: tx.now + 600_000 }),
      take: () => Promise.reject(new Error('The queue is closed.')),
    };
    globalThis.appActions = withActions(appCluster, { version: 3, actions });
    await appActions.run('hold');
    for (const [at, name] of ['Ada', 'Grace', 'Edsger'].entries())
      await appCluster.put(`ticket/${at + 1}`, JSON.stringify({ name, state: 'waiting' }));
    for (const mode of ['exclusive', 'shared'] as const)
      void appCluster.locks.request('printer', { mode }, () => new Promise(() => undefined));
    return appCluster.invite({ name: 'customers', read: ['ticket/'] });
  }, '/lib/actions.js');
  const guest = await plainPage(context, site);
  await guest.evaluate(
    async ({ path, link }) => {
      const { openGuest } = (await import(path)) as typeof GuestLibrary;
      globalThis.appGuest = await openGuest({ app: 'test', signaling: '/signaling', invitation: link });
    },
    { path: '/lib/guest.js', link: invitation },
  );
  await mount(page);
  await mount(guest, 'appGuest');
  for (const each of [page, guest]) {
    await each.evaluate(axe.source);
    await each.addStyleTag({
      content: 'html { font: italic 62.5% serif; color: red; color-scheme: light dark }',
    });
    await click(each, /tabraft/);
  }
  await expect(guest.getByRole('tab')).toHaveText(['Keys', 'Guest', 'Errors', 'Network']);
  await expect(guest.getByRole('listbox').getByRole('option')).toHaveText([/Ada/, /Grace/, /Edsger/]);
  await expectUsable(guest, 'Ada');
  await click(guest, /Ada/, 'option');
  await expect(guest.getByRole('textbox')).not.toBeEditable();
  await click(guest, 'Guest', 'tab');
  await expectUsable(guest, 'Within this browser');

  await page.evaluate(async () => {
    await Promise.allSettled([appActions.run('take'), appCluster.put('', '')]);
  });
  await click(page, /Grace/, 'option');
  await page.getByRole('textbox').fill('Served');
  await page.evaluate(() => appCluster.put('ticket/2', 'Cancelled'));
  await expectUsable(page, 'changed while you were editing');
  await click(page, 'Add key');
  await click(page, 'Discard');
  await page.getByRole('textbox', { name: 'Key' }).fill('added');
  await click(page, 'Save');
  await expect(page.getByRole('option')).toHaveCount(5);
  await click(page, 'Delete…');
  await click(page, 'Delete');
  await expect(page.getByRole('option')).toHaveCount(4);
  await page.getByRole('tab', { name: 'Keys' }).focus();
  for (const text of ['customers', 'Waiting', 'take(7)', 'The queue is closed.', 'offline', 'all devices']) {
    await page.keyboard.press('ArrowRight');
    await expectUsable(page, text);
  }
  await click(page, 'Reset room…');
  await expectUsable(page, 'cannot be undone');
  await click(page, 'Delete everything');
  await click(guest, 'Keys', 'tab');
  await expectUsable(guest, 'cannot read any keys');
  await expect(guest.getByRole('textbox')).toHaveCount(0);
});

test('the panel marks invalid keys, opens deep values, and lists a guest’s failed action', async ({
  context,
  site,
}) => {
  const page = await plainPage(context, site);
  const guest = await page.evaluateHandle(async (lib) => {
    const { openCluster } = (await import(`${lib}index.js`)) as typeof Library;
    const { openGuest } = (await import(`${lib}guest.js`)) as typeof GuestLibrary;
    const { withActions } = (await import(`${lib}actions.js`)) as typeof AddOn;
    let isStrict = false;
    const validate = (value: unknown) =>
      isStrict && typeof value !== 'number' ? { issues: [{ message: 'expected a <number>' }] } : { value };
    const options = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
    const strip = (value: unknown) => ({ value: isStrict ? {} : value });
    const schemas = { 'seat/': { '~standard': { validate } }, task: { '~standard': { validate: strip } } };
    const room = await openCluster({ ...options, schemas });
    await room.put('task', { due: 5 });
    Object.assign(globalThis, { appCluster: room });
    await room.put('deep', JSON.parse(`${'{"a":'.repeat(4000)}1${'}'.repeat(4000)}`) as object);
    await room.put('seat/1', 1);
    await room.put('seat/2', 'two '.repeat(60));
    isStrict = true;
    const app = { version: 1, actions: { book: () => Promise.reject(new TypeError('seat is undefined')) } };
    withActions(room, app);
    const invitation = await room.invite({ actions: ['book'] });
    const actions = withActions(await openGuest({ ...options, invitation }), app);
    return { book: () => actions.run('book').catch(() => undefined) };
  }, '/lib/');
  await mount(page);
  await page.evaluate(axe.source);
  await click(page, /tabraft/);
  await expect(page.getByRole('option', { name: 'Invalid' })).toHaveText([/seat\/2/]);
  await expectUsable(page, 'Invalid');
  await click(page, /deep/, 'option');
  await expect(page.getByRole('textbox')).toHaveValue(/^(\{"a":){4000}1\}{4000}$/);
  await click(page, /Invalid/, 'option');
  await expectUsable(page, 'expected a <number>');
  await click(page, /task.*Unknown property/, 'option');
  await expectUsable(page, 'does not return value.due');
  await guest.evaluate(({ book }) => book());
  await click(page, /Errors/, 'tab');
  await expect(page.getByRole('row', { name: 'run("book")' })).toContainText('by guest');
  await expectUsable(page, 'seat is undefined');
});

test('a hidden page delivers delayed messages even if its own timers are throttled', async ({
  context,
  site,
}) => {
  const page: Page & Driven = await context.newPage();
  await page.addInitScript(() => {
    const start = setTimeout;
    const throttled = (callback: () => void, delayMs: number) =>
      start(callback, document.hidden ? 1e9 : delayMs);
    Object.assign(globalThis, { setTimeout: throttled });
  });
  await page.goto(site.url);
  const [, tab] = await gather([await plainPage(context, site), page]);
  await mount(page);
  await click(page, /tabraft/);
  await click(page, 'Network', 'tab');
  await page.getByLabel('Delay each way').selectOption('200 ms');
  await page.getByLabel('Delay each way').press('Escape');
  await expect(page.getByRole('button', { name: '+200 ms' })).toBeFocused();
  await page.evaluate(() => setHidden?.(true));
  expect(await page.evaluate(() => document.hidden)).toBe(true);
  await tab.expectToWrite();
});
