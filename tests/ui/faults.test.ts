import { afterEach, beforeEach, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import './all-views.ts';
import { ActionEvent } from '../../src/lab/common/action.ts';
import { commandFor } from '../../src/lab/inspect/faults/faults.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/common/look/theme.css';
import { FakeController, readyView } from './fake-controller.ts';
import { untilPainted } from './painting.ts';
import { expectReachable } from './reachable.ts';

const button = (name: string) => page.getByRole('button', { name, exact: true });
const heading = (name: string) => page.getByRole('heading', { name });
let controller: FakeController;

beforeEach(async () => {
  await page.viewport(390, 844);
  controller = new FakeController(readyView());
  document.body.append(Object.assign(new LabApp(), { here: 'faults', controller }));
  await untilPainted();
});

afterEach(() => {
  document.querySelector('tabraft-app')?.remove();
  sessionStorage.clear();
});

test('a preset button injects its fault, and Heal clears it and keeps the focus in the panel', async () => {
  await button('Isolate no way in or out').click();
  await expect.element(heading('One active fault')).toBeVisible();
  await expect.element(button('Isolate no way in or out')).toHaveAttribute('aria-pressed', 'true');
  expectReachable();
  await button('Heal: C is cut off').click();
  await expect.element(heading('No active faults')).toBeVisible();
  expect(heading('No active faults').element().matches(':focus')).toBe(true);
  expect(controller.view.rules).toEqual([]);
});

test.each([
  ['Delay', { id: 'all-links:delay', kind: 'delay', delayMs: [20, 20] }],
  ['Drop', { id: 'all-links:drop', kind: 'drop', probability: 0.02 }],
])('the keyboard sets %s, and Heal all returns it to zero', async (name, rule) => {
  const slider = page.getByRole('slider', { name });
  slider.element().focus();
  await userEvent.keyboard('{ArrowRight}{ArrowRight}');
  await expect.poll(() => controller.view.rules).toEqual([rule]);
  await button('Heal all faults').click();
  await expect.element(slider).toHaveValue('0');
});

test('commands run in order while the page is still loading the code that performs them', async () => {
  const own = new FakeController(readyView());
  const app = Object.assign(new LabApp(), { controller: own });
  const slideTo = (amount: number) => app.dispatchEvent(new ActionEvent(commandFor('delay', amount)));
  const unsubscribe = own.subscribe(() => {
    unsubscribe();
    slideTo(30);
  });
  slideTo(10);
  slideTo(20);
  await expect
    .poll(() => own.calls.map(({ args }) => args))
    .toMatchObject([10, 20, 30].map((ms) => [{ delayMs: [ms, ms] }]));
});
