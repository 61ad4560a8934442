import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import './all-views.ts';
import { ActionEvent } from '../../src/lab/common/action.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/common/look/theme.css';
import { FakeController, readyView } from './fake-controller.ts';
import { untilPainted } from './painting.ts';
import { expectInSight, expectReachable } from './reachable.ts';

const button = (name: string) => page.getByRole('button', { name, exact: true });

afterEach(() => {
  document.querySelector('tabraft-app')?.remove();
  sessionStorage.clear();
});

async function open(here: string, controller = new FakeController(readyView())): Promise<LabApp> {
  const app = Object.assign(new LabApp(), { here, controller });
  document.body.append(app);
  await untilPainted();
  return app;
}

/** The element with the focus, behind all shadow roots. */
function focused(root: DocumentOrShadowRoot = document): Element | null {
  const inner = root.activeElement?.shadowRoot ?? null;
  return (inner && focused(inner)) ?? root.activeElement;
}

test.each(['start', 'lessons', 'data', 'faults', 'join'])(
  'the skip link is the first Tab stop, and leads to the first control of the %s view',
  async (here) => {
    await page.viewport(1280, 800);
    const app = await open(here);
    // Tab goes on from the element that had the focus last.
    document.body.tabIndex = -1;
    document.body.focus();
    await userEvent.tab();
    expect(focused()?.textContent).toBe('Skip to content');
    expectInSight(button('Skip to content').element());
    await userEvent.keyboard('{Enter}');
    await expect.poll(() => app.shadowRoot?.activeElement?.id).toBe(here);
    expect(focused()?.id).not.toBe(here);
    await userEvent.tab({ shift: true });
    expect(app.shadowRoot?.activeElement?.id).not.toBe(here);
  },
);

test.each(['Present', 'Start over'])('the focus returns to the menu button after %s', async (item) => {
  await page.viewport(1280, 800);
  await open('start');
  for (const name of ['Menu', item]) {
    button(name).element().focus();
    await userEvent.keyboard('{Enter}');
  }
  await expect.element(page.getByRole('dialog').or(page.getByRole('alertdialog'))).toBeVisible();
  await userEvent.keyboard('{Escape}');
  await expect.poll(() => focused()?.ariaLabel).toBe('Menu');
});

test('the skip link focuses the view itself if the view has no controls', async () => {
  const app = await open('curves');
  app.shadowRoot?.querySelector<HTMLElement>('.skip')?.focus();
  await userEvent.keyboard('{Enter}');
  await expect.poll(() => focused()?.id).toBe('curves');
});

test.each([
  [390, 844],
  [1280, 800],
])('a report and a banner cover no control in a window of %i by %i', async (width, height) => {
  await page.viewport(width, height);
  const signaling = { state: 'refused', url: 'ws://localhost/', detail: null } as const;
  const controller = new FakeController({ ...readyView(), signaling });
  controller.nextError = new Error('It failed.');
  await open('faults', controller);
  await page.getByText('Links and message counts').click();
  await button('A to B: open').click();
  await expect.element(page.getByText('It failed.')).toBeVisible();
  scrollTo(0, 0);
  for (const name of ['Dismiss', 'Use']) expectInSight(button(name).element());
  expectReachable();
});

test('an export ends at the present, although the visible range extends beyond it', async () => {
  const controller = new FakeController(readyView());
  await open('timeline', controller);
  await page.getByText('Export', { exact: true }).click();
  await button('Export visible range').click();
  const span = controller.calls.find(({ name }) => name === 'trace.export')?.args[2] as { to: number };
  expect(span.to).toBeLessThanOrEqual(Date.now());
});

test('the news that a trace was saved disappears by itself', async () => {
  await open('timeline');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  await page.getByText('Export', { exact: true }).click();
  await button('Export visible range').click();
  await expect.element(page.getByText('Trace saved.')).toBeVisible();
  vi.advanceTimersByTime(8000);
  await expect.element(page.getByText('Trace saved.')).not.toBeInTheDocument();
});

test.each(['in place', 'by a reload'])(
  'requests and errors stay behind when the cluster changes %s',
  async (how) => {
    const controller = new FakeController(readyView());
    const app = await open('start', controller);
    await button('Put').click();
    const request = page.getByTitle(/^raft put/);
    await expect.element(request).toBeVisible();
    controller.nextError = new Error('It failed.');
    app.dispatchEvent(new ActionEvent({ kind: 'isolate', name: 'B' }));
    await expect.element(page.getByText('It failed.')).toBeVisible();
    const reload = async (): Promise<void> => {
      dispatchEvent(new Event('pagehide'));
      document.querySelector('tabraft-app')?.remove();
      await open('start', controller);
    };
    if (how === 'by a reload') {
      await reload();
      await expect.element(request).toBeVisible();
      dispatchEvent(new Event('pagehide'));
      document.querySelector('tabraft-app')?.remove();
    }
    controller.changeStatus({ clusterId: 'another' });
    if (how === 'by a reload') await reload();
    await expect.element(button('Put')).toBeVisible();
    await expect.element(request).not.toBeInTheDocument();
    await expect.element(page.getByText('It failed.')).not.toBeInTheDocument();
  },
);
