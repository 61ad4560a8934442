import * as v from 'valibot';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';

const KEY = STORAGE_KEYS.labRunningTest.key();

const RunSchema = v.object({
  name: v.string(),
  algorithm: v.picklist(['raft', 'abd']),
  seed: v.number(),
  durationMs: v.number(),
  faults: v.pipe(v.array(v.string()), v.readonly()),
});
const StoredSchema = v.pipe(v.string(), v.parseJson(), RunSchema);

type Run = v.InferOutput<typeof RunSchema>;

/** Saves the running test when the page unloads, so that it can be reported as inconclusive after the reload. */
export class InterruptedTest {
  constructor(private readonly storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>) {}

  save({ name, algorithm, seed, durationMs, faults }: Run): void {
    this.storage.setItem(KEY, JSON.stringify({ name, algorithm, seed, durationMs, faults }));
  }

  /** Returns the saved test and deletes it from storage. Returns null if it is missing or invalid. */
  take(): Run | null {
    const parsed = v.safeParse(StoredSchema, this.storage.getItem(KEY));
    this.forget();
    return parsed.success ? parsed.output : null;
  }

  forget(): void {
    this.storage.removeItem(KEY);
  }
}
