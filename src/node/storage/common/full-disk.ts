import { noSpace } from './errors.ts';
import type { FreeSpace, WriteBatch } from './storage.ts';

/** How a store gets space on a full disk (docs/decisions/storage.md). */
export interface SpaceSources {
  readonly freeSpace: FreeSpace;
  /** Deletes the chunks of the chosen unfinished snapshots, and all chunks that belong to no snapshot. */
  readonly discard: (isChosen: (index: number) => boolean) => Promise<void> | void;
  /** Waits for the browser to free the space of deleted data. */
  readonly reclaim?: () => Promise<void>;
}

/** How often a store waits for the space of deleted data before it gives up. */
const RECLAIMS = 4;

/** Frees space in several ways, the cheapest first, and retries after each. Returns the first result, or null. */
async function withMoreSpace<T>(
  { freeSpace, discard, reclaim }: SpaceSources,
  keptSnapshot: number | null,
  attempt: (isLastResort: boolean) => Promise<T | null> | T | null,
): Promise<T | null> {
  await freeSpace();
  let result = await attempt(false);
  if (result !== null) return result;
  await discard((index) => index !== keptSnapshot);
  result = await attempt(true);
  for (let round = 0; result === null && reclaim !== undefined && round < RECLAIMS; round += 1) {
    await reclaim();
    result = await attempt(true);
  }
  return result;
}

/**
 * Writes a batch on a disk that may be full. It retries with the reserve's space, and then without an optional
 * snapshot. `tryToWrite` returns whether there was space. If not, it must have changed nothing.
 */
export async function writeWithSpace(
  batch: WriteBatch,
  space: SpaceSources,
  tryToWrite: (batch: WriteBatch) => boolean | Promise<boolean>,
): Promise<void> {
  if (await tryToWrite(batch)) return;
  const staged = batch.snapshot?.data === null ? batch.snapshot.metadata.index : null;
  // A staged snapshot already has its space, so omitting it would save nothing.
  const omitsSnapshot = batch.isSnapshotOptional === true && staged === null;
  const smallest = omitsSnapshot ? { ...batch, snapshot: null, compactTo: null } : batch;
  const written = await withMoreSpace(space, staged, async (isLastResort) =>
    (await tryToWrite(isLastResort ? smallest : batch)) ? true : null,
  );
  if (written !== null) return;
  // Discard any chunks of a large snapshot that the last attempt left behind.
  await space.discard((index) => index !== staged);
  throw noSpace();
}

/**
 * Stages a chunk of the snapshot at `index` on a disk that may be full. `tryToStage` returns null if there was no
 * space. A snapshot that does not fit frees the space of its chunks. If it `isNeeded`, this throws.
 */
export async function stageWithSpace<T>(
  index: number,
  isNeeded: boolean,
  space: SpaceSources,
  tryToStage: () => Promise<T | null> | T | null,
): Promise<T | null> {
  const staged = (await tryToStage()) ?? (isNeeded ? await withMoreSpace(space, index, tryToStage) : null);
  if (staged !== null) return staged;
  await space.discard((other) => other === index);
  if (isNeeded) throw noSpace();
  return null;
}
