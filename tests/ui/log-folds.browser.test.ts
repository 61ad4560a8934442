import { expect, onTestFinished, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import '../../src/lab/inspect/logs/logs.ts';
import '../../src/lab/common/look/theme.css';
import { liveNode, readyView } from './fake-controller.ts';

const cell = (name: string) => page.getByRole('gridcell', { name });

test('consecutive internal entries collapse into one cell, which can be focused and expanded by keyboard', async () => {
  await page.viewport(390, 900);
  const node = liveNode('A');
  const log = {
    ...node.detail.log,
    first: 1,
    last: 31,
    appliedIndex: 31,
    durableIndex: 31,
    terms: [[1, 1]] as const,
  };
  const entries = Array.from({ length: 29 }, (_, at) => ({
    index: at + 2,
    term: 1,
    kind: 'epoch',
    data: null,
  }));
  const view = readyView();
  const logs = document.createElement('tabraft-logs');
  logs.view = {
    ...view,
    live: { ...view.live, nodes: [{ ...node, detail: { ...node.detail, log } }], entries },
  };
  document.body.append(logs);
  onTestFinished(() => logs.remove());

  await expect.element(page.getByText('No recent report from B and C.')).toBeVisible();
  await expect.element(cell('B, entry 31, unknown')).toBeInTheDocument();
  await cell('A, entry 31,').click();
  expect(page.getByText('epoch').elements()).toEqual([]);
  await userEvent.keyboard('{ArrowLeft}');
  await expect.poll(() => cell('A, internal entries 2 to 30').element().matches(':focus')).toBe(true);
  await userEvent.keyboard('{Enter}{ArrowRight}');
  const third = cell('A, entry 3, term 1, applied, shown as 1 epoch');
  await expect.poll(() => third.element().matches(':focus')).toBe(true);
  await expect.element(third).toBeInViewport();
  await page.getByRole('checkbox', { name: 'All entries and indexes' }).click();
  await expect.element(cell('A, internal entries 2 to 30')).toBeInViewport();
});
