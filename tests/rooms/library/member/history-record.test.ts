import { expect, test, vi } from 'vitest';
import { historyRecordOf, restoreHistories } from '../../../../src/rooms/library/member/history-record.ts';
import { fakeBrowser } from '../successors/support.ts';
import { fakeRecords } from './fake-records.ts';

const upTo = (last: number) => ({ path: ['a', 'b'], last });

function open() {
  const browser = fakeBrowser();
  const platform = { ...browser.platform, records: fakeRecords() };
  const { clock } = browser;
  return {
    ...browser,
    platform,
    record: historyRecordOf(platform, 'app', 'room'),
    update: vi.spyOn(platform.records, 'update'),
    wait: (ms: number) => clock.finish(clock.delay(ms, null)),
  };
}

test('a busy room stores its history once a second, and an idle one stops', async () => {
  const { record, update, wait } = open();
  for (const last of [1, 2, 3]) record.add(upTo(last));
  expect(update).toHaveBeenCalledOnce();
  await wait(5000);
  expect(update).toHaveBeenCalledTimes(2);
  record.add(upTo(4));
  expect(update).toHaveBeenCalledTimes(3);
});

test('a closed run stores nothing more', async () => {
  const { record, update, wait } = open();
  await record.close();
  record.add(upTo(1));
  await wait(5000);
  expect(update).not.toHaveBeenCalled();
});

test('a full disk does not keep a run from closing', async () => {
  const { record, update } = open();
  update.mockRejectedValue(new Error('The disk is full.'));
  for (const last of [1, 2]) record.add(upTo(last));
  await expect(record.close()).resolves.toBeUndefined();
});

test('an app restores only its own histories, and opens if they are unreadable', async () => {
  const { platform, hints } = open();
  await restoreHistories(platform, 'app');
  vi.spyOn(platform.records, 'readAll').mockResolvedValue([
    { app: 'app', seen: [upTo(1)] },
    { app: 'other', seen: [upTo(2)] },
  ]);
  await restoreHistories(platform, 'app');
  expect([...hints.values()]).toEqual(['1,a,b']);
});
