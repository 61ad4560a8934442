import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { CodeProblem, Entered, ShownCode } from '../../src/lab/model/pairing.ts';
import '../../src/lab/shell/app.ts';
import type { LabApp } from '../../src/lab/shell/app.ts';
import './all-views.ts';
import '../../src/lab/common/look/theme.css';
import { FakeController, readyView } from './fake-controller.ts';

let app: LabApp;
let controller: FakeController;

beforeEach(() => {
  sessionStorage.setItem('tabraft.typed.place', JSON.stringify({ here: 'join' }));
  controller = new FakeController(readyView());
  app = document.createElement('tabraft-app');
  app.controller = controller;
});

afterEach(() => {
  app.remove();
  sessionStorage.clear();
  vi.restoreAllMocks();
});

const button = (name: string) => page.getByRole('button', { name, exact: true });
const shownText = () => page.getByLabelText('Code as text');
const entry = () => page.getByLabelText('Code from the other device');

/** A code whose end the test decides. */
function createCode(text: string): { code: ShownCode; end: (isConnected: boolean) => void } {
  let end: (isConnected: boolean) => void = () => undefined;
  const connected = new Promise<boolean>((resolve) => (end = resolve));
  return { code: { text, endsAtMs: Date.now() + 600_000, connected }, end };
}

async function open(): Promise<void> {
  document.body.append(app);
  await button('Without a server').click();
}

async function enter(text: string, entered: Entered): Promise<void> {
  controller.entered = entered;
  await entry().fill(text);
  await button('Connect').click();
}

describe('the dialog for pairing without a server', () => {
  test('shows a link with the pairing code, and accepts the answer code', async () => {
    const { code } = createCode('OFFER');
    controller.shownCode = code;
    await open();
    await expect.element(shownText()).toHaveValue(`${controller.view.joinLink}&pair=OFFER`);
    await expect.element(page.getByRole('img', { name: 'QR code for the other device' })).toBeVisible();
    await enter('answer', { kind: 'connected' });
    await expect.element(page.getByText(/^\s*Connected\./)).toBeVisible();
    expect(controller.calls.at(-1)).toEqual({ name: 'pairing.enter', args: ['answer'] });
  });

  test('shows an answer code for an entered code, until the first device connects', async () => {
    const { code, end } = createCode('0123456789');
    await open();
    await enter('offer', { kind: 'answer', code });
    await expect.element(shownText()).toHaveValue('01234 56789');
    end(true);
    await expect.element(page.getByText(/^\s*Connected\./)).toBeVisible();
  });

  test('answers at once if the page was opened with a code', async () => {
    const { code } = createCode('ANSWER');
    controller.carriedLink = '#c=Zk3hQ0m9bVt2xYwS1aRpLg&pair=OFFER';
    controller.entered = { kind: 'answer', code };
    document.body.append(app);
    await expect.element(page.getByText('Show this to the first device')).toBeVisible();
    expect(controller.calls.at(-1)).toEqual({ name: 'pairing.enter', args: [controller.carriedLink] });
  });

  test.each<[CodeProblem, RegExp]>([
    ['damaged', /incomplete or contains a typo/],
    ['foreign', /belongs to another cluster/],
    ['own', /this device’s own code/],
    ['ended', /has expired/],
    ['stale', /reply to an earlier code/],
    ['offline', /has no network/],
    ['unreachable', /cannot reach each other/],
  ])('says what is wrong with a code: %s', async (problem, text) => {
    await open();
    await enter('a code', { kind: 'refused', problem });
    await expect.element(page.getByRole('alert').getByText(text)).toBeVisible();
    await expect.element(shownText()).toBeVisible();
  });

  test('offers to join the cluster that a code leads to', async () => {
    await open();
    await enter('a link', { kind: 'elsewhere', fragment: location.hash });
    await expect.element(page.getByText(/is for another cluster/)).toBeVisible();
    await expect.element(button('Join that cluster')).toBeVisible();
  });

  test('offers a new code once the first one has expired', async () => {
    const { code, end } = createCode('FIRST');
    controller.shownCode = code;
    await open();
    await expect.element(shownText()).toHaveValue(`${controller.view.joinLink}&pair=FIRST`);
    end(false);
    await expect.element(page.getByText('The code has expired.')).toBeVisible();
    controller.shownCode = createCode('SECOND').code;
    await button('Show a new code').click();
    await expect.element(shownText()).toHaveValue(`${controller.view.joinLink}&pair=SECOND`);
  });

  test('says why there is no code', async () => {
    controller.shownCode = null;
    await open();
    await expect.element(page.getByRole('alert').getByText(/has no network/)).toBeVisible();
    controller.nextError = new Error('This tab runs no node.');
    await button('Show a new code').click();
    await expect.element(page.getByText('Could not generate a code: This tab runs no node.')).toBeVisible();
  });

  test('works with the keyboard alone', async () => {
    document.body.append(app);
    await expect.element(button('Without a server')).toBeVisible();
    (button('Without a server').element() as HTMLElement).focus();
    await userEvent.keyboard('{Enter}');
    await expect.element(shownText()).toBeVisible();
    const focused = () =>
      page.getByRole('dialog').element().querySelector(':focus') ?? document.activeElement;
    const reach = async (element: () => Element): Promise<void> => {
      for (let steps = 0; steps < 12 && !element().matches(':focus'); steps += 1)
        await userEvent.keyboard('{Tab}');
      expect(element().matches(':focus'), `reached ${focused()?.tagName}`).toBe(true);
    };
    await reach(() => entry().element());
    await userEvent.keyboard('answer');
    await reach(() => button('Connect').element());
    await userEvent.keyboard('{Enter}');
    await expect.element(page.getByText(/^\s*Connected\./)).toBeVisible();
    await userEvent.keyboard('{Escape}');
    await expect.element(page.getByRole('dialog')).not.toBeInTheDocument();
  });

  test.each([
    ['NotAllowedError', /Camera access is blocked/],
    ['NotFoundError', /No camera is available/],
    ['NotReadableError', /Another program is using the camera/],
  ])('says why the camera does not work: %s', async (name, text) => {
    vi.spyOn(navigator.mediaDevices, 'getUserMedia').mockRejectedValue(new DOMException('', name));
    await open();
    await button('Scan with the camera').click();
    await expect.element(page.getByRole('alert').getByText(text)).toBeVisible();
    await expect.element(entry()).toBeVisible();
  });
});
