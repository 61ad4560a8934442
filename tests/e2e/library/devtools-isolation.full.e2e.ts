import type { JSHandle, Page } from '@playwright/test';
import { gather, test } from '../support/app-site.ts';
import { click, mount, plainPage } from '../support/devtools.ts';
import { expect } from '../support/fixtures.ts';

/** Opens a modal dialog that clips its content and closes on any click. It precedes older dialogs in the document. */
function showModal(page: Page, place: 'document' | 'shadow root'): Promise<JSHandle<HTMLDialogElement>> {
  return page.evaluateHandle((isInShadow) => {
    const owner = document.createElement('div');
    const dialog = document.createElement('dialog');
    document.body.prepend(owner);
    dialog.style.cssText = 'transform: translateY(-100px); overflow: hidden; width: 200px';
    dialog.innerHTML = '<slot></slot>';
    (isInShadow ? owner : dialog).innerHTML = '<button>Retry</button>';
    (isInShadow ? owner.attachShadow({ mode: 'open' }) : owner).append(dialog);
    dialog.onclick = () => dialog.close();
    dialog.showModal();
    return dialog;
  }, place === 'shadow root');
}

for (const place of ['document', 'shadow root'] as const) {
  test(`the panel stays usable above modal dialogs in a ${place}`, async ({ context, site }) => {
    const [{ page }] = await gather([await plainPage(context, site)]);
    const offline = page.getByRole('switch');
    const first = await showModal(page, place);
    const heightOfFirst = () => first.evaluate(({ offsetHeight }) => offsetHeight);
    const height = await heightOfFirst();
    await mount(page);
    await expect(page.getByRole('button', { name: 'tabraft' })).toBeVisible();
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    await click(page, 'Network', 'tab');
    await offline.check();
    expect(await heightOfFirst()).toBe(height);

    const second = await showModal(page, place);
    await offline.uncheck();
    await second.evaluate((dialog) => dialog.replaceChildren('Reconnecting…'));
    await offline.check();
    await second.evaluate((dialog) => dialog.remove());
    await offline.uncheck();
    await first.evaluate((dialog) => {
      dialog.close();
      dialog.showModal();
    });
    await offline.check();

    await click(page, 'Keys', 'tab');
    await page.getByRole('searchbox').fill('text');
    for (const key of ['Escape', 'Escape']) await page.keyboard.press(key);
    await expect(page.getByRole('button', { name: 'tabraft' })).toBeFocused();
    expect(await first.evaluate(({ open }) => open)).toBe(true);
    await first.evaluate((dialog) => dialog.close());
    await expect(page.locator('html > tabraft-devtools').getByRole('button')).toBeFocused();
    await page.evaluate(() => unmountDevtools());
    await expect(page.locator('html > :not(head, body)')).toHaveCount(0);
  });
}

test('the panel does not take the focus back after a click on the app’s background', async ({
  context,
  site,
}) => {
  const [{ page }] = await gather([await plainPage(context, site)]);
  await mount(page);
  await click(page, /tabraft/);
  await page.getByRole('searchbox').focus();
  await page.mouse.click(5, 5);
  await page.locator('tabraft-devtools').evaluate((host) => host.remove());
  await expect(page.getByRole('searchbox')).toBeVisible();
  await expect(page.getByRole('searchbox')).not.toBeFocused();
});

test('editing in the panel does not reach the app’s listeners', async ({ context, site }) => {
  const [{ page }] = await gather([await plainPage(context, site)]);
  const seen = await page.evaluateHandle(() => {
    const types: string[] = [];
    for (const type of [
      'copy',
      'cut',
      'paste',
      'beforeinput',
      'input',
      'keydown',
      'mousedown',
      'mouseup',
      'click',
    ])
      document.addEventListener(type, () => types.push(type));
    return types;
  });
  await mount(page);
  await click(page, /tabraft/);
  await click(page, /before/, 'option');
  const value = page.getByRole('textbox');
  for (const key of 'acxvv') await value.press(`ControlOrMeta+${key}`);
  await expect(value).toHaveValue('yesyes');
  expect(await seen.jsonValue()).toEqual([]);
});

test('a Trusted Types allowlist does not stop the app, and the logged advice shows the panel', async ({
  context,
  site,
}) => {
  const errors: string[] = [];
  context.on('weberror', (error) => errors.push(error.error().message));
  const openUnder = async (allowed: string): Promise<Page> => {
    const [{ page }] = await gather([await plainPage(context, site)]);
    await page.evaluate((content) => {
      document.head.append(
        Object.assign(document.createElement('meta'), { httpEquiv: 'Content-Security-Policy', content }),
      );
    }, `require-trusted-types-for 'script'; trusted-types ${allowed}`);
    return page;
  };
  const strict = await openUnder('default');
  const logged = strict.waitForEvent('console', (message) =>
    message.text().includes('devtools could not load'),
  );
  await mount(strict);
  await mount(strict);
  const [, advised = ''] = /add (.+) to it/.exec((await logged).text()) ?? [];
  await strict.evaluate(() => appCluster.put('after', 'yes'));

  const relaxed = await openUnder(`default ${advised}`);
  // An app that uses Lit has a policy of the same name.
  await relaxed.evaluate('void trustedTypes.createPolicy("lit-html", {})');
  await mount(relaxed);
  await click(relaxed, /tabraft/);
  await expect(relaxed.getByRole('option', { name: 'before' })).toBeVisible();
  expect(errors).toEqual([]);
});
