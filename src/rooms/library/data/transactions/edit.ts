import type { Change } from '../../../../tab/api/types.ts';
import type { PartialRead, StoredValue } from '../../../../tab/data/reads/edit-guard.ts';
import type { ReadableData } from '../../../../tab/data/reads/readable-data.ts';
import { instructionsOfChange } from '../../../../tab/data/writes/instructions.ts';
import type { Write } from './write-overlay.ts';

/** The reads and writes of one callback, which must not change a key whose value it has seen only in part. */
export class Edit<V> {
  /** Has every key that the callback has read. The value is null if the read was complete. */
  readonly #reads = new Map<string, PartialRead | null>();

  constructor(
    private readonly data: ReadableData<V>,
    private readonly writes: Map<string, Write>,
  ) {}

  read(item: StoredValue): V {
    const { key } = item;
    const value = this.data.decode(key, item.value);
    const read = this.data.edits.noteRead(item, value);
    // A later read may return the callback's own write, which is always complete.
    this.#reads.set(key, this.#reads.get(key) ?? read);
    return value;
  }

  put(key: string, value: unknown, options?: { readonly ephemeral?: boolean }): void {
    this.#change(key, { put: key, value: value as V, ...options });
  }

  delete(key: string): void {
    this.#change(key, { delete: key });
  }

  /** Call this once the callback has returned, so that the order of its reads and writes does not matter. */
  finish(): void {
    for (const [key, read] of this.#reads) if (this.writes.has(key)) this.data.edits.checkEdit(key, read);
  }

  #change(key: string, change: Change<V>): void {
    const { codec, config } = this.data.deps;
    const [write] = instructionsOfChange(change, codec, config.limits, this.data.schemas);
    this.writes.set(key, write as Write);
  }
}
