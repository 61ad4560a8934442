import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { ScopeIndex } from '../../../node/contract/scope-index.ts';

/** A key's predicted encoded value: null if the key will not exist, and undefined if there is no prediction. */
export type PredictedText = string | null | undefined;

/**
 * Predicts a key's encoded value after a write, given its value `text` before the write. `stored` is the view's
 * committed value, or undefined if an earlier pending write has already replaced it.
 */
type TextAfter = (text: string | null, stored: PredictedText) => PredictedText;

/** A `put`, `delete` or `update` call that has not settled yet. */
export interface PendingWrite {
  /** The keys that the call writes. Only a deletion can have a prefix scope. */
  readonly scope: KeyScope;
  readonly textAfter: TextAfter;
  /** The call's sequence number among this tab's writes and actions. */
  readonly order: number;
  /** The revision at which the write was committed, or Infinity until then. */
  revision: number;
  /** True if a later write from this tab to the same key committed first. An `update` in flight will then conflict. */
  isOvertaken: boolean;
}

/** A `put` or `delete`, whose result does not depend on the key's value. `text` is null for a deletion. */
export class PendingChange implements PendingWrite {
  revision = Infinity;
  isOvertaken = false;

  constructor(
    readonly scope: KeyScope,
    private readonly text: string | null,
    readonly order: number,
  ) {}

  textAfter(): PredictedText {
    return this.text;
  }
}

/** The value that a pending action is predicted to write. It already accounts for this tab's earlier pending writes. */
export interface ActionWrite {
  readonly order: number;
  readonly val: string | null;
}

/** Called with a scope whose prediction may have changed. `isNew` is true if the app is just starting the write. */
type Listener = (scope: KeyScope, change: { readonly order: number; readonly isNew: boolean }) => void;

/** This tab's pending writes, for the views that predict them. */
export class PendingWrites {
  readonly #all = new Set<PendingWrite>();
  /** The pending writes by scope. To avoid overhead, the index is filled only while a view uses predictions. */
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

  /** Lists the keys affected by pending writes that overlap `scope`. `keysUnder` expands a deleted prefix into keys. */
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
