import { deleteDB, openDB, type DBSchema } from 'idb';
import type { MemberId } from '../../../core/common/ids.ts';

/**
 * Counts the runs of a node whose trace is in memory, so that a run after a reload reuses no event numbers. Each node
 * has its own database for the count.
 */
interface CounterSchema extends DBSchema {
  runs: { key: 'runs'; value: number };
}

const databaseName = (clusterId: string, memberId: MemberId): string =>
  `tabraft-trace/${clusterId}/${memberId}`;

/** Increments the node's run counter, and resolves with the new value once it is stored. */
export async function countRun(clusterId: string, memberId: MemberId): Promise<number> {
  const db = await openDB<CounterSchema>(databaseName(clusterId, memberId), 1, {
    upgrade: (created) => void created.createObjectStore('runs'),
  });
  try {
    const transaction = db.transaction('runs', 'readwrite');
    const run = ((await transaction.store.get('runs')) ?? 0) + 1;
    await Promise.all([transaction.store.put(run, 'runs'), transaction.done]);
    return run;
  } finally {
    db.close();
  }
}

export async function deleteRunCount(clusterId: string, memberId: MemberId): Promise<void> {
  await deleteDB(databaseName(clusterId, memberId));
}
