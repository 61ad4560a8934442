import type { MaybePromise } from '../../../../tab/api/types.ts';
import type { PendingWrite, PredictedText } from '../../../../tab/data/writes/pending-writes.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { Edit } from './edit.ts';
import type { Write } from './write-overlay.ts';
import type { RetryLimit } from './retry-limit.ts';

/** One run of an update's function. `before` and `after` are encoded values, or null if the key does not exist. */
export type UpdateRun<V> =
  | { readonly before: string | null; readonly after: string | null; readonly value: V | null }
  | { readonly before: string | null; readonly after?: undefined; readonly error: unknown };

interface Prediction {
  readonly before: string | null;
  readonly after?: PredictedText;
}

/**
 * A pending `update` call. If a view with `predict` covers the key, the `change` function also runs to compute the
 * optimistic value.
 */
export class UpdateCall<V> {
  readonly pending: PendingWrite;
  /** The old and new values of the commit in flight, or null if none is in flight. */
  #sent: Prediction | null = null;
  /** The last prediction. It is reused until the key's value changes, even if the function is nondeterministic. */
  #last: Prediction | null = null;

  constructor(
    private readonly data: SharedData<V>,
    private readonly key: string,
    private readonly change: (value: V | undefined) => unknown,
    readonly limit: RetryLimit,
  ) {
    this.pending = data.pendingWrites.create({ key }, (...given) => this.#predict(...given));
  }

  get isSent(): boolean {
    return this.#sent !== null;
  }

  /**
   * Runs `change` on the encoded value `before`. Returns a promise only if `change` does. Errors are returned in the
   * result instead of thrown.
   */
  run(before: string | null): MaybePromise<UpdateRun<V>> {
    const { data, key, change } = this;
    const writes = new Map<string, Write>();
    const edit = new Edit(data, writes);
    const onError = (error: unknown): UpdateRun<V> => ({ before, error });
    const onValue = (value: V | null): UpdateRun<V> => {
      if (value === null) edit.delete(key);
      else edit.put(key, value);
      edit.finish();
      const [write] = [...writes.values()] as [Write];
      return { before, after: write.val, value };
    };
    try {
      // The function gets no revision, on which the app could base a compare-and-swap.
      const old = before === null ? undefined : edit.read({ key, value: before, revision: 0 });
      const result = change(old) as V | null;
      const isThenable = typeof (result as Partial<PromiseLike<V>> | null)?.then === 'function';
      return isThenable ? Promise.resolve(result).then(onValue).catch(onError) : onValue(result);
    } catch (error) {
      return onError(error);
    }
  }

  onSent(run: UpdateRun<V>): void {
    this.#sent = run;
    this.pending.isOvertaken = false;
    this.data.pendingWrites.touch(this.pending);
  }

  onConflict(): void {
    this.#sent = null;
    this.#last = null;
    this.data.pendingWrites.touch(this.pending);
    this.limit.onConflict();
  }

  #predict(before: string | null, stored: PredictedText): PredictedText {
    const sent = this.pending.isOvertaken ? null : this.#sent;
    if (before === sent?.before) this.#last = sent;
    // Keep the last prediction. The stored value may already include this call's commit, so running the function on it
    // could apply the change twice.
    else if (sent !== null && stored !== undefined && stored !== sent.before) this.#last ??= sent;
    else if (before !== this.#last?.before) {
      const run = this.run(before);
      this.#last = run instanceof Promise ? { before } : run;
    }
    return this.#last.after;
  }
}
