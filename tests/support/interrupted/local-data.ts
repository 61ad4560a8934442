import type { Cluster } from '../../../src/rooms/library/index.ts';
import type { SimTabs } from '../sim-tabs.ts';

const LOCAL = { consistency: 'local', timeoutMs: 1000 } as const;

/** The keys that a local read returns, or null if it throws. */
export function readKeys(room: Cluster): Promise<string[] | null> {
  return room.entries({}, LOCAL).then(
    (entries) => entries.map(({ key }) => key),
    () => null,
  );
}

/** The keys in a local export, or null if it throws. */
async function exportKeys(tabs: SimTabs, room: Cluster): Promise<string[] | null> {
  const backup = await room.export(LOCAL).catch(() => null);
  return backup && keysIn(tabs, backup);
}

export async function rollbackKeys(tabs: SimTabs, room: Cluster): Promise<string[]> {
  const keys: string[] = [];
  for (const { backup } of await room.rollbacks()) keys.push(...(await keysIn(tabs, backup)));
  return keys;
}

async function keysIn({ time }: SimTabs, backup: Blob): Promise<string[]> {
  const lines = (await time.holdFor(backup.text())).trim().split('\n');
  return lines.flatMap((line) => (JSON.parse(line) as { key?: string }).key ?? []);
}

/** A local read or export must throw, or return all of `keys` that recovery has not moved to a rollback. */
export async function expectAllOrError(tabs: SimTabs, room: Cluster, keys: readonly string[]): Promise<void> {
  const [read, exported] = await Promise.all([readKeys(room), exportKeys(tabs, room)]);
  const saved = await rollbackKeys(tabs, room);
  for (const [call, found] of Object.entries({ read, export: exported })) {
    const missing = keys.filter((key) => found !== null && !found.includes(key) && !saved.includes(key));
    if (missing.length > 0)
      throw new Error(`A local ${call} succeeds without data that the browser had: ${missing.join(', ')}`);
  }
}
