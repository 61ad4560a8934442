import { expect, test } from 'vitest';
import { CopyRenewal } from '../../../../src/rooms/library/recovery/copy-renewal.ts';
import { RELOAD } from '../../../../src/tab/supervisor/stop-advice.ts';
import { fakeTab } from './support.ts';

function renewing() {
  const tab = fakeTab();
  const renewal = new CopyRenewal(tab.deps.tab);
  return {
    ...tab,
    update: () => tab.clock.finish(renewal.update(tab.handle)),
    renew: () => tab.clock.finish(renewal.renew(tab.handle)),
  };
}

test('an outdated replica is replaced once, under a new member id', async () => {
  const { run, steps, data, update, renew } = renewing();
  run.isOutdated = true;
  await update();
  expect(steps).toEqual(['adopt copy', 'run fresh']);
  expect(await renew()).toBe(true);
  expect(data.calls.historyChanges).toBe(6);
});

test.each([true, false])('a replacement resets the watches only after a fork (%s)', async (isForked) => {
  const { lineage, data, renew } = renewing();
  if (isForked) lineage.reportFork('copied-browser');
  await renew();
  expect(data.forgetRevisions).toHaveBeenCalledTimes(Number(isForked));
});

test('a tab switches once to a newer replica of its browser, and keeps its former one', async () => {
  const { run, steps, data, update } = renewing();
  await update();
  run.setStatus({ newerSibling: 'newer' });
  await update();
  await update();
  expect(steps).toEqual(['end own', 'run newer']);
  expect(run.replica.onReplaced).toHaveBeenCalledWith('newer');
  expect(data.calls.historyChanges).toBe(6);
});

test('a tab does not switch replicas during another change', async () => {
  const { run, steps, supervisor, update } = renewing();
  run.setStatus({ newerSibling: 'newer' });
  supervisor.isChanging = true;
  await update();
  expect(steps).toEqual([]);
});

test('a stopped run adopts no copy', async () => {
  const { run, steps, renew } = renewing();
  run.isRunning = false;
  expect(await renew()).toBe(false);
  expect(steps).toEqual([]);
});

test.each([true, false])(
  'without a copy, the member restarts, and reports a fork only if it lacks writes (%s)',
  async (lacksWrites) => {
    const { run, steps, supervisor, lineage, renew } = renewing();
    run.replica.fetchCopy.mockResolvedValue(null);
    run.setStatus({ copies: { lacksWrites } });
    expect(await renew()).toBe(false);
    expect(steps).toEqual(['restart']);
    expect(supervisor.restart).toHaveBeenCalledWith(false);
    expect(lineage.isForked).toBe(lacksWrites);
  },
);

test('a node that cannot store the copy stops, and may restart', async () => {
  const { run, renew } = renewing();
  run.replica.adoptCopy.mockRejectedValue(new Error('Disk full.'));
  expect(await renew()).toBe(false);
  expect(run.stop).toHaveBeenCalledWith({
    reason: expect.stringContaining('Disk full.') as string,
    canRestart: true,
    advice: RELOAD,
  });
});
