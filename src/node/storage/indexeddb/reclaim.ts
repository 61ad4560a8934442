import { deleteDB, openDB } from 'idb';
import type { NodeDatabase } from './member-database.ts';

/** The number of reads used to trigger a compaction. LevelDB compacts a file after at most 128 reads have missed it. */
const READS = 500;
/** How long to wait for the browser's background compaction. */
const PAUSE_MS = 400;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, PAUSE_MS));

/**
 * Reclaims the space of deleted log entries. Chromium keeps small records in LevelDB, where deleted ones count towards
 * the quota until a compaction. Only further writes would cause one, and a full disk accepts none. So this causes it in
 * two steps: deleting a database moves the tombstones into a file, and reading absent keys makes LevelDB compact that
 * file. In other browsers, this only adds a delay.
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
