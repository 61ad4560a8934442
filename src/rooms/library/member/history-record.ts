import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { HistoryRecord } from '../common/history-record.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { extended, SeenHistories } from '../common/seen-histories.ts';

type Platform = Pick<RoomPlatform, 'clock' | 'browserStorage' | 'records'>;

export function historyRecordOf(platform: Platform, app: string, clusterId: string): HistoryRecord {
  return new HistoryRecord(platform.clock, (batch) =>
    platform.records.update('histories', clusterId, (stored) => ({
      app,
      seen: batch.reduce(extended, stored?.seen ?? []),
    })),
  );
}

/** Adds what `localStorage` has lost to the app's `SeenHistories`. Unreadable records do not keep a room from opening. */
export async function restoreHistories(platform: Platform, app: string | null): Promise<void> {
  for (const record of await platform.records.readAll('histories').catch(() => [])) {
    if (record.app !== app) continue;
    const histories = new SeenHistories(platform.browserStorage, STORAGE_KEYS.seenHistories.key(app));
    for (const history of record.seen) histories.add(history);
  }
}
