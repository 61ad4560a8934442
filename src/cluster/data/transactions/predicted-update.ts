import { instructionsOfChange } from '../writes/instructions.ts';
import type { PendingWrite } from '../writes/pending-writes.ts';
import type { SharedData } from '../writes/shared-data.ts';
import type { Write } from './layer.ts';

/** What a change has made of a key's text. Null: there is no such key. Undefined: it cannot be known. */
interface Step {
  readonly before: string | null;
  readonly after: string | null | undefined;
}

/** A pending `update`. Its function runs for a prediction only while a view predicts the key. */
export class PredictedUpdate<V> {
  readonly pending: PendingWrite;
  /** Null: no commit is in flight. */
  #commit: Step | null = null;
  /** The last prediction. It stays while the key does, even if the function draws random numbers. */
  #last: Step | null = null;

  constructor(
    private readonly data: SharedData<V>,
    readonly key: string,
    private readonly change: (value: V | undefined) => unknown,
  ) {
    this.pending = data.pendingWrites.add({ key }, (...given) => this.#predict(...given), { isSent: false });
  }

  onCommit(commit: Step): void {
    this.#commit = commit;
    this.data.pendingWrites.setSent(this.pending, true);
  }

  onConflict(): void {
    this.#commit = null;
    this.#last = null;
    this.data.pendingWrites.setSent(this.pending, false);
  }

  #predict(before: string | null, isStored: boolean): Step['after'] {
    const commit = this.#commit;
    if (before === commit?.before) this.#last = commit;
    // The stored text may include the commit before the call has its result. The change must not count twice.
    else if (commit !== null && isStored) this.#last ??= commit;
    else if (before !== this.#last?.before) this.#last = { before, after: this.#run(before) };
    return this.#last.after;
  }

  #run(before: string | null): Step['after'] {
    const { data, key } = this;
    const { codec, config, schemas } = data.deps;
    try {
      const value = this.change(before === null ? undefined : data.decode(key, before));
      if (value === null) return null;
      if (!(value instanceof Promise)) {
        const [write] = instructionsOfChange({ put: key, value: value as V }, codec, config.limits, schemas);
        return (write as Write).val;
      }
      value.catch(() => undefined);
    } catch {
      // If the real run fails too, the call reports that.
    }
    return undefined;
  }
}
