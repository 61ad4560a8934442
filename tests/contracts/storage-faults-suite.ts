import fc from 'fast-check';
import { expect, it } from 'vitest';
import { StorageError, type Storage } from '../../src/node/storage/storage.ts';
import {
  batchFor,
  changes,
  contentAfter,
  contentOf,
  EMPTY,
  type Change,
  type WholeBatch,
} from './storage-model.ts';

/** An empty disk. It calls `step` before each change, and `step` throws to make that change fail. */
export type FaultyDisk = (step: () => void) => {
  /** Opens the store as a node does after a crash. */
  open(): Promise<Storage>;
  /** Opens the durable data without disturbing the open store. */
  inspect(): Promise<Storage>;
};

/** `steps`: how many steps in a row fail. */
const FAULTS = [
  { name: 'is full once', error: 'QuotaExceededError', steps: 1 },
  { name: 'is still full at the retry', error: 'QuotaExceededError', steps: 2 },
  { name: 'breaks', error: 'UnknownError', steps: Infinity },
] as const;
type Fault = (typeof FAULTS)[number];

/** An acknowledged batch is durable, and a failed batch is stored whole or not at all. */
export function storageFaults(name: string, disk: FaultyDisk, numRuns: number): void {
  it.each(FAULTS)(
    `${name} matches the reference model if the disk $name, at any step of any batch`,
    async (fault) => {
      let injected = 0;
      await fc.assert(
        fc.asyncProperty(fc.array(changes, { minLength: 3, maxLength: 5 }), async (sequence) => {
          for (let step = 0; await play(disk, sequence, fault, step); step += 1) injected += 1;
        }),
        { seed: 1, numRuns, plugins: [fc.unbiased()], endOnFailure: true },
      );
      expect(injected).toBeGreaterThan(5 * numRuns);
    },
  );
}

/** Returns false if the sequence has ended before the failing step. */
async function play(
  create: FaultyDisk,
  sequence: readonly Change[],
  fault: Fault,
  failingStep: number,
): Promise<boolean> {
  let steps = 0;
  let isArmed = false;
  const disk = create(() => {
    if (!isArmed) return;
    steps += 1;
    if (steps > failingStep && steps <= failingStep + fault.steps)
      throw new DOMException('injected', fault.error);
  });
  let storage = await disk.open();
  await storage.load();
  let stored = EMPTY;
  for (const [at, change] of sequence.entries()) {
    const batch = batchFor(change, stored);
    const wasStruck = steps > failingStep;
    isArmed = !wasStruck;
    const error = await write(storage, batch, change.isStaged).then(
      () => null,
      (thrown: unknown) => thrown,
    );
    isArmed = false;
    const isStruck = !wasStruck && steps > failingStep;
    const where = `batch ${at}, failure at step ${failingStep}`;
    const before = stored;
    stored = contentAfter(before, batch);
    if (!isStruck) expect(error, where).toBeNull();
    if (!isStruck && at < sequence.length - 1) continue;

    const possible = [stored];
    // On a full disk, a store may keep its log in place of an optional snapshot.
    if (isStruck && fault.steps === 2 && batch.isSnapshotOptional === true)
      possible.push(contentAfter(before, { ...batch, snapshot: null }));
    if (error === null) {
      const copy = await disk.inspect();
      stored = await contentOf(copy);
      await copy.close();
    } else {
      expect(error, where).toBeInstanceOf(StorageError);
      await expect(storage.load(), where).rejects.toBe(error);
      await storage.close();
      storage = await disk.open();
      stored = await contentOf(storage);
      possible.push(before);
    }
    expect(possible, where).toContainEqual(stored);
  }
  await storage.close();
  return steps > failingStep;
}

async function write(storage: Storage, batch: WholeBatch, isStaged: boolean): Promise<void> {
  if (batch.snapshot === null || !isStaged || batch.replacesHistory === true) return storage.write(batch);
  const { metadata, data } = batch.snapshot;
  const half = data.length >> 1;
  await storage.staging?.stage(metadata.index, 0, data.slice(0, half), true);
  await storage.staging?.stage(metadata.index, half, data.slice(half), true);
  return storage.write({ ...batch, snapshot: { metadata, data: null } });
}
