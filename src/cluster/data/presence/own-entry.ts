import { sleep } from '../../../base/clock.ts';
import { ClusterError } from '../../api/cluster-error.ts';
import type { Change, Snapshot } from '../../api/types.ts';
import { instructionsOf } from '../writes/instructions.ts';
import type { SharedData } from '../writes/shared-data.ts';

const RETRY_MS = 1000;

interface OwnEntryDeps<V> {
  readonly data: SharedData<V>;
  /** The key for this tab's current member. Null: the tab has no member now. */
  keyOf(): string | null;
  /** All stored entries of the presence. */
  stored(): Snapshot<V>;
  /** Called when nothing is left to write. */
  onIdle(): void;
}

/** Keeps this tab's entry of a presence stored. One write is in flight at a time, and it has the newest value. */
export class OwnEntry<V> {
  #value: V | null = null;
  /** The keys of this tab's earlier members, which the next write deletes. */
  readonly #formerKeys = new Set<string>();
  /** The calls of `set` that wait, oldest first. */
  readonly #waiting: { resolve(): void; reject(error: ClusterError): void }[] = [];
  #isDirty = false;
  #isWriting = false;

  constructor(
    public key: string,
    private readonly deps: OwnEntryDeps<V>,
  ) {}

  get isSet(): boolean {
    return this.#value !== null;
  }

  get isWriting(): boolean {
    return this.#isWriting;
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
    this.#isDirty = true;
    await new Promise<void>((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      void this.#write();
    }).finally(data.waits.begin('cluster'));
  }

  /** Writes the entry again if it is lost, or if the tab now runs a different member. */
  review(): void {
    const key = this.deps.keyOf() ?? this.key;
    if (key !== this.key && (this.isSet || this.#isWriting)) {
      this.#formerKeys.add(this.key);
      this.#isDirty = true;
    }
    this.key = key;
    if (this.#isWriting) return;
    this.#isDirty ||= this.#isMissing;
    if (this.#isDirty) void this.#write();
  }

  async #write(): Promise<void> {
    if (this.#isWriting) return;
    const { data } = this.deps;
    this.#isWriting = true;
    while (this.#isDirty && data.calls.stop === null) {
      this.#isDirty = false;
      const served = this.#waiting.length;
      const stale = [...this.#formerKeys];
      try {
        const changes = [...stale.map((key) => ({ delete: key })), this.#changeOf(this.#value)];
        await data.withOwnTimeout((timeoutMs) => data.transact({ then: changes }, { timeoutMs }));
        for (const key of stale) this.#formerKeys.delete(key);
        for (const call of this.#waiting.splice(0, served)) call.resolve();
        this.#isDirty ||= this.#isMissing;
      } catch (error) {
        if (error instanceof ClusterError && error.code === 'too-slow')
          for (const call of this.#waiting.splice(0, served)) call.reject(error);
        // `set` has checked the value, so the cause is transient.
        this.#isDirty = true;
        await sleep(data.deps.platform.clock, RETRY_MS);
      }
    }
    this.#isWriting = false;
    for (const call of this.#waiting.splice(0)) call.resolve();
    this.deps.onIdle();
  }

  get #isMissing(): boolean {
    const { loaded, entries } = this.deps.stored();
    return this.isSet && loaded && !entries.some(({ key }) => key === this.key);
  }

  #changeOf(value: V | null): Change<V> {
    return value === null ? { delete: this.key } : { put: this.key, value, ephemeral: true };
  }
}
