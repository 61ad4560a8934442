import { afterEach, beforeEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import '../../src/lab/shell/app.ts';
import type { LabApp } from '../../src/lab/shell/app.ts';
import { GoToEvent } from '../../src/lab/common/go-to.ts';
import '../ui/all-views.ts';
import { FakeController, readyView } from '../ui/fake-controller.ts';

let app: LabApp;

function open(controller = new FakeController(readyView())): void {
  app = document.createElement('tabraft-app');
  app.controller = controller;
  document.body.append(app);
}

/** Shows another place beside the picture. */
async function goTo(place: string): Promise<void> {
  await app.updateComplete;
  app.shadowRoot?.querySelector('tabraft-header')?.dispatchEvent(new GoToEvent(place));
  await app.updateComplete;
}

/** What the page notices of a reload: it is hidden, and loaded again with the same session storage. */
function reload(): void {
  dispatchEvent(new PageTransitionEvent('pagehide'));
  app.remove();
  open();
}

beforeEach(async () => {
  open();
  await goTo('data');
});

afterEach(() => {
  app.remove();
  sessionStorage.clear();
});

const field = (name: string) => page.getByLabelText(name, { exact: true });
/** Finds only what is shown. The hidden first screen has fields of the same names. */
const textbox = (name: string) => page.getByRole('textbox', { name, exact: true });
const button = (name: string) => page.getByRole('button', { name, exact: true });

test('a reloaded tab restores the text and selections in its forms', async () => {
  await textbox('Key').fill('seat');
  await textbox('Value').fill('Ada');
  await page.getByText('Compare-and-swap, ephemeral keys').click();
  await page.getByRole('checkbox', { name: 'Expect absent' }).click();
  await page.getByText('Transaction', { exact: true }).first().click();
  await button('Add row').click();
  await field('Row 3 key').fill('third');
  await button('ABD').click();
  await goTo('tests');
  await page.getByText('Seed and duration').click();
  await field('Seed').fill('12');
  reload();
  await page.getByText('Seed and duration').click();
  await expect.element(field('Seed')).toBeVisible();
  await goTo('data');
  await expect.element(textbox('Key')).toHaveValue('seat');
  await expect.element(textbox('Value')).toHaveValue('Ada');
  await page.getByText('Compare-and-swap, ephemeral keys').click();
  await expect.element(page.getByRole('checkbox', { name: 'Expect absent' })).toBeChecked();
  await expect.element(button('ABD')).toHaveAttribute('aria-pressed', 'true');
  await expect.element(field('Row 3 key')).toHaveValue('third');
  await expect.element(field('Seed')).toHaveValue('12');
});

test('a reloaded tab says that the outcome of an operation in flight is unknown', async () => {
  const controller = new FakeController(readyView());
  controller.api.raft.put = () => new Promise(() => undefined);
  app.remove();
  open(controller);
  await goTo('data');
  await textbox('Key').fill('seat');
  await button('Put').click();
  reload();
  await expect
    .element(page.getByRole('region', { name: 'Recent operations' }))
    .toHaveTextContent(/put seat = "".*unknown.*reloaded before the response arrived/);
});

test('a tab starts with empty forms if its saved form data is corrupt', async () => {
  await textbox('Key').fill('seat');
  reload();
  await expect.element(textbox('Key')).toHaveValue('seat');
  dispatchEvent(new PageTransitionEvent('pagehide'));
  app.remove();
  sessionStorage.setItem('tabraft.typed.key-value', 'not JSON');
  open();
  await expect.element(textbox('Key')).toHaveValue('');
});
