import { afterEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import '../../src/lab/common/look/theme.css';
import type { ExerciseView } from '../../src/lab/model/view.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import './all-views.ts';
import { clusterOf } from './cluster-of.ts';
import { FakeController, readyView, testReport, testView } from './fake-controller.ts';
import { button } from './stage-page.ts';

let app: LabApp;

/** Runs the tour's test, lets it pass, and returns the names of the tests that ran. */
async function passTest(exercise: ExerciseView): Promise<unknown[]> {
  const controller = new FakeController({ ...readyView(), ...clusterOf(3), exercise });
  app = new LabApp();
  app.controller = controller;
  document.body.append(app);
  await button('Run the test').click();
  const names = (): unknown[] =>
    controller.calls.filter(({ name }) => name === 'tests.run').map(({ args }) => args[0]);
  await expect.poll(names).toContain('nemesis');
  controller.change({ test: testView({ report: testReport() }) });
  return names();
}

afterEach(() => {
  app.remove();
  sessionStorage.clear();
  localStorage.clear();
});

test('tabs list their incorrect rules, test those first, and never report them as consistent', async () => {
  const names = await passTest({ written: 3, wrong: ['mayCommit', 'electorates'], scenarios: ['figure-8'] });
  expect(names).toEqual(['figure-8', 'nemesis']);
  await expect.element(page.getByText('mayCommit and electorates are wrong.')).toBeVisible();
  await expect
    .element(page.getByRole('status', { name: 'Verdict' }))
    .toHaveTextContent('Inconclusive. This run did not expose the mistake in mayCommit and electorates.');
});

test('tabs report that their rules are correct, and can pass their test', async () => {
  expect(await passTest({ written: 3, wrong: [], scenarios: [] })).toEqual(['nemesis']);
  await expect.element(page.getByText('All 3 of your rules pass their checks.')).toBeVisible();
  await expect.element(page.getByRole('status', { name: 'Verdict' })).toHaveTextContent('Consistent.');
});
