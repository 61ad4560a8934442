import { noSpace } from './errors.ts';
import type { FreeSpace, WriteBatch } from './storage.ts';

/** How a store gets space on a full disk (docs/decisions/storage.md). */
export interface SpaceSources {
  readonly freeSpace: FreeSpace;
  /** Deletes the chunks of the unfinished snapshots that `isChosen` selects, and all unreferenced chunks. */
  readonly discard: (isChosen: (index: number) => boolean) => Promise<void> | void;
  /** Waits for the browser to free the space of deleted data. */
  readonly reclaim?: () => Promise<void>;
}

/** How many times a store calls `reclaim` and retries a write before it gives up. */
const RECLAIMS = 4;

/** Frees space in several ways, cheapest first, and calls `attempt` after each. Returns null if all attempts fail. */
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
 * Writes a batch. If the disk is full, it releases the reserve and retries, and then retries without the snapshot if
 * that is optional. When `tryToWrite` runs out of space, it must return false and leave the store unchanged.
 */
export async function writeWithSpace(
  batch: WriteBatch,
  space: SpaceSources,
  tryToWrite: (batch: WriteBatch) => boolean | Promise<boolean>,
): Promise<void> {
  if (await tryToWrite(batch)) return;
  const staged = batch.snapshot?.data === null ? batch.snapshot.metadata.index : null;
  // Never omit a staged snapshot. Its chunks are already on disk, so that would save no space.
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
 * Stages a chunk of the snapshot at `index`. `tryToStage` returns null if the disk is full. In that case, the
 * snapshot's earlier chunks are deleted and the result is null. If `isNeeded` is true, this first frees space and
 * retries, and throws instead of returning null.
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
