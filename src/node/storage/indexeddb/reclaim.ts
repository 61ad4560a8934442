import { deleteDB, openDB } from 'idb';
import type { NodeDatabase } from './member-database.ts';

/** The number of reads used to trigger a compaction. LevelDB compacts a file after at most 128 reads have missed it. */
const READS = 500;
/** How long to wait for the browser's background compaction. */
const PAUSE_MS = 400;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, PAUSE_MS));

/**
 * Makes Chromium free the space of deleted log entries. Chromium keeps small records in LevelDB, where deleted records
 * count towards the quota until the next compaction. Normally writes trigger a compaction, but a full disk accepts
 * none. This function forces one: deleting a scratch database flushes the tombstones to a file, and reading nonexistent
 * keys makes LevelDB compact that file. In other browsers, it only adds a delay.
 */
export async function reclaimSpace(db: NodeDatabase, lastIndex: number): Promise<void> {
  const scratch = `tabraft-scratch/${db.name}`;
  (await openDB(scratch)).close();
  await deleteDB(scratch);
  await pause();
  const { store, done } = db.transaction('log');
  const absent = Array.from({ length: READS }, (_, at) => Math.floor((at * lastIndex) / READS) + 0.5);
  await Promise.all([...absent.map((key) => store.get(key)), done]);
  await pause();
}
