import { expect, test } from 'vitest';
import { changeCopy, OTHER_SIDE_GONE } from '../../../../src/rooms/library/recovery/change-copy.ts';
import { fakeTab } from './support.ts';

test('a tab keeps its replica unless the caller agrees to drop writes', async () => {
  const { clock, deps, steps } = fakeTab();
  await expect(clock.finish(changeCopy(deps, false))).rejects.toMatchObject({ code: 'newer-copy' });
  expect(steps).toEqual([]);
});

test('a tab closes its stand-ins and abandons its replica before it fetches another', async () => {
  const { clock, deps, steps } = fakeTab();
  await clock.finish(changeCopy(deps, true));
  expect(steps).toEqual(['close stand-ins', 'abandon own', 'refresh own', 'renew']);
});

test('an outdated replica is replaced without the caller’s consent', async () => {
  const { clock, deps, run, steps } = fakeTab();
  run.isOutdated = true;
  await clock.finish(changeCopy(deps, false));
  expect(steps).toEqual(['renew']);
});

test.each([
  ['that the other side is gone', null],
  ['why the node stopped', 'Disk full.'],
])('a failed replacement reports %s', async (_, reason) => {
  const { clock, deps, run, renewal } = fakeTab();
  renewal.renew.mockResolvedValue(false);
  run.stoppedReason = reason;
  await expect(clock.finish(changeCopy(deps, true))).rejects.toThrow(reason ?? OTHER_SIDE_GONE);
});
