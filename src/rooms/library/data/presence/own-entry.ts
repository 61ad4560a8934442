import type { Instruction } from '../../../../core/kv/instruction.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { Change, Snapshot } from '../../../../tab/api/types.ts';
import { instructionsOfChange, PENDING_OWNER } from '../../../../tab/data/writes/instructions.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { EntryWriter } from './entry-writer.ts';

interface OwnEntryDeps<V> {
  readonly data: SharedData<V>;
  /** The key for this tab's current member. Null: the tab has no member now. */
  keyOf(): string | null;
  /** All stored entries of the presence. */
  stored(): Snapshot<V>;
  /** Called when nothing is left to write. */
  onIdle(): void;
}

/** A member's own presence entry, stored as an ephemeral key. */
export class OwnEntry<V> {
  /** The newest value, encoded. Null: the tab has no entry. */
  #text: string | null = null;
  /** The keys that this tab used under its previous member ids. The next write deletes them. */
  readonly #formerKeys = new Set<string>();
  readonly #writer: EntryWriter;

  constructor(
    public key: string,
    private readonly deps: OwnEntryDeps<V>,
  ) {
    this.#writer = new EntryWriter(deps.data.deps.platform.clock, {
      write: () => this.#write(),
      // Always retry. `set` has already validated the value, so any failure is transient.
      judgeFailure: (error) => ({
        isReported: error instanceof ClusterError && error.code === 'too-slow',
        isRepeated: true,
      }),
      isMissing: () => this.#isMissing,
      isStopped: () => deps.data.calls.stop !== null,
      onIdle: () => deps.onIdle(),
    });
  }

  get isSet(): boolean {
    return this.#text !== null;
  }

  get isWriting(): boolean {
    return this.#writer.isWriting;
  }

  /**
   * Sets the entry. Resolves once this value or a later one is stored, or the cluster has closed or stopped. Rejects
   * with `too-slow` if the connection is too slow, but keeps retrying the write in the background.
   */
  async set(value: V | null): Promise<void> {
    const { data } = this.deps;
    const { codec, config } = data.deps;
    const [write] = instructionsOfChange(this.#changeOf(value), codec, config.limits, data.schemas);
    this.#text = write.op === 'OWN' ? write.val : null;
    await this.#writer.write().finally(data.waits.begin('cluster'));
  }

  /** Writes the entry again if it is lost, or if the tab now runs a different member. */
  review(): void {
    const formerKey = this.key;
    this.key = this.deps.keyOf() ?? formerKey;
    if (this.key !== formerKey && (this.isSet || this.isWriting)) {
      this.#formerKeys.add(formerKey);
      this.#writer.markDirty();
    }
    this.#writer.resume();
  }

  async #write(): Promise<void> {
    const { data } = this.deps;
    const stale = [...this.#formerKeys];
    const writes = [...stale.map((key) => writeOfEntry(key, null)), writeOfEntry(this.key, this.#text)];
    await data.withOwnTimeout((timeout) => data.commit(writes, timeout));
    for (const key of stale) this.#formerKeys.delete(key);
  }

  get #isMissing(): boolean {
    const { loaded, entries } = this.deps.stored();
    return this.isSet && loaded && !entries.some(({ key }) => key === this.key);
  }

  #changeOf(value: V | null): Change<V> {
    return value === null ? { delete: this.key } : { put: this.key, value, ephemeral: true };
  }
}

/** Returns the instruction that stores a presence entry as an ephemeral key, or deletes it if `text` is null. */
export function writeOfEntry(key: string, text: string | null): Instruction {
  return text === null ? { op: 'SET', key, val: null } : { op: 'OWN', key, val: text, owner: PENDING_OWNER };
}
