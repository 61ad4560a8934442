import { ClusterError } from '../../api/cluster-error.ts';
import type { Change, Snapshot } from '../../api/types.ts';
import { instructionsOf } from '../writes/instructions.ts';
import type { SharedData } from '../writes/shared-data.ts';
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

/** A member's own entry of a presence. It is an ephemeral key. */
export class OwnEntry<V> {
  #value: V | null = null;
  /** The keys of this tab's earlier members, which the next write deletes. */
  readonly #formerKeys = new Set<string>();
  readonly #writer: EntryWriter;

  constructor(
    public key: string,
    private readonly deps: OwnEntryDeps<V>,
  ) {
    this.#writer = new EntryWriter(deps.data.deps.platform.clock, {
      write: () => this.#write(),
      // `set` has checked the value, so the cause is transient.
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
    return this.#value !== null;
  }

  get isWriting(): boolean {
    return this.#writer.isWriting;
  }

  /**
   * Resolves once this value or a later one is stored, or once the cluster has closed or stopped. Rejects if the link is too slow.
   * The value is then stored once the link allows it.
   */
  async set(value: V | null): Promise<void> {
    const { data } = this.deps;
    const { codec, config, schemas } = data.deps;
    const [change] = instructionsOf({ then: [this.#changeOf(value)] }, codec, config.limits, schemas);
    // This is a copy, which the caller cannot change. A value that the view would leave out throws here.
    this.#value = change?.op === 'OWN' ? data.decode(this.key, change.val) : null;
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
    const changes = [...stale.map((key) => ({ delete: key })), this.#changeOf(this.#value)];
    await data.withOwnTimeout((timeoutMs) => data.transact({ then: changes }, { timeoutMs }));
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
