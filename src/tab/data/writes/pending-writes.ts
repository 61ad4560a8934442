import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { ScopeIndex } from '../../../node/contract/scope-index.ts';

/** A key's predicted encoded value: null if the key will not exist, and undefined if there is no prediction. */
export type PredictedText = string | null | undefined;

/**
 * Computes a key's encoded value after a call. `stored` is the view's committed value, unless an earlier pending write
 * hides it.
 */
type TextAfter = (text: string | null, stored: PredictedText) => PredictedText;

/** A call of `put`, `delete` or `update`, until it has ended. */
export interface PendingWrite {
  /** The keys that the call writes. Only a deletion can have a prefix scope. */
  readonly scope: KeyScope;
  readonly textAfter: TextAfter;
  /** Its position among this tab's writes and actions. */
  readonly order: number;
  /** The revision of its commit. Infinity: the call has no result yet. */
  revision: number;
  /** A later write of this tab was committed first, so the commit of this `update` will conflict. */
  isOvertaken: boolean;
}

/** The predicted write of an action. It already includes the writes that were called before that action. */
export interface ActionWrite {
  readonly order: number;
  readonly val: string | null;
}

/** Receives a scope whose prediction may have changed. `isNew` is true during the app's call of the write. */
type Listener = (scope: KeyScope, change: { readonly order: number; readonly isNew: boolean }) => void;

/** This tab's pending writes, for the views that predict them. */
export class PendingWrites {
  readonly #all = new Set<PendingWrite>();
  /** The index stays empty while no view uses predictions, so that apps without them do not pay for it. */
  #index = new ScopeIndex<PendingWrite>();
  readonly #listeners = new ScopeIndex<Listener>();
  #lastOrder = 0;

  nextOrder(): number {
    this.#lastOrder += 1;
    return this.#lastOrder;
  }

  create(scope: KeyScope, textAfter: TextAfter): PendingWrite {
    return { scope, textAfter, order: this.nextOrder(), revision: Infinity, isOvertaken: false };
  }

  add(write: PendingWrite): void {
    this.#all.add(write);
    if (!this.#listeners.isEmpty) this.#index.add(write.scope, write);
    this.touch(write, true);
  }

  /** Tells the views that the write's prediction may have changed. */
  touch({ scope, order }: PendingWrite, isNew = false): void {
    if (this.#listeners.isEmpty) return;
    for (const listener of this.#listeners.overlapping(scope)) listener(scope, { order, isNew });
  }

  /** Records the commit of writes that share one scope. Views stop predicting them once they reach `revision`. */
  onCommitted(writes: readonly PendingWrite[], revision: number): void {
    for (const write of writes) write.revision = revision;
    const [first] = writes;
    if (first === undefined || this.#listeners.isEmpty) return;
    for (const other of this.#index.overlapping(first.scope))
      if (other.order < first.order && other.revision > revision) other.isOvertaken = true;
    this.touch(first);
  }

  delete(write: PendingWrite): void {
    this.#all.delete(write);
    if (!this.#listeners.isEmpty) this.#index.delete(write.scope, write);
    this.touch(write);
  }

  /** Adds a listener, and immediately calls it for the writes already pending. Returns a function that removes it. */
  listen(scope: KeyScope, listener: Listener): () => void {
    if (this.#listeners.isEmpty) for (const write of this.#all) this.#index.add(write.scope, write);
    this.#listeners.add(scope, listener);
    for (const { scope: written, order } of this.#index.overlapping(scope))
      listener(written, { order, isNew: false });
    return () => {
      this.#listeners.delete(scope, listener);
      if (this.#listeners.isEmpty) this.#index = new ScopeIndex();
    };
  }

  /** The keys of the pending writes that overlap the scope. `keysUnder` lists those of a deleted prefix. */
  keysIn(scope: KeyScope, keysUnder: (deleted: KeyScope) => string[]): string[] {
    const written = [...this.#index.overlapping(scope)].map((write) => write.scope);
    return [...new Set(written.flatMap((each) => ('key' in each ? each.key : keysUnder(each))))];
  }

  /**
   * Applies the pending writes, in call order, to a key's `stored` text at `revision`. `action` is the last pending
   * action that writes the key. Writes whose order is above `upTo` are skipped.
   */
  predict(
    key: string,
    stored: string | null,
    revision: number,
    action?: ActionWrite,
    upTo = Infinity,
  ): PredictedText {
    const writes = [...this.#index.containing({ key })]
      .filter(
        (write) => write.revision > revision && write.order > (action?.order ?? 0) && write.order <= upTo,
      )
      .sort((one, other) => one.order - other.order);
    let predicted = action?.val;
    let isStoredHidden = false;
    for (const write of writes) {
      const before = predicted === undefined ? stored : predicted;
      if ('prefix' in write.scope && before === null) continue;
      const after = write.textAfter(before, isStoredHidden ? undefined : stored);
      if (after === undefined) continue;
      predicted = after;
      isStoredHidden = true;
    }
    return predicted;
  }
}
