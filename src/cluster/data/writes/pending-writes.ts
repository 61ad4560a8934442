import type { KeyScope } from '../../../node/contract/key-scope.ts';
import { ScopeIndex } from '../../../node/contract/scope-index.ts';

/**
 * The text that a call makes of a key's text. Null: there is no such key. Undefined: it cannot be known. `isStored`: no earlier
 * call has predicted `text`.
 */
type TextAfter = (text: string | null, isStored: boolean) => string | null | undefined;

/** A call of `put`, `delete` or `update`, until it has ended. */
export interface PendingWrite {
  /** A prefix is always deleted. */
  readonly scope: KeyScope;
  readonly textAfter: TextAfter;
  /** It grows with each call, and with each commit that is sent. */
  readonly calledAs: number;
  /** Infinity: the call is an `update` that has no commit in flight, and so comes after all that have. */
  sentAs: number;
  /** The revision of its commit. Infinity: the call has no result yet. */
  revision: number;
}

/** Is told a scope whose prediction may have changed. */
type Listener = (scope: KeyScope) => void;

/** This tab's pending writes, for the views that predict them. */
export class PendingWrites {
  readonly #all = new Set<PendingWrite>();
  /** It is empty while no view predicts, so that other apps do not pay for it. */
  #index = new ScopeIndex<PendingWrite>();
  readonly #listeners = new ScopeIndex<Listener>();
  #lastNumber = 0;

  add(scope: KeyScope, textAfter: TextAfter, { isSent } = { isSent: true }): PendingWrite {
    const calledAs = this.#nextNumber();
    const write = { scope, textAfter, calledAs, sentAs: isSent ? calledAs : Infinity, revision: Infinity };
    this.#all.add(write);
    if (!this.#listeners.isEmpty) this.#index.add(scope, write);
    this.#onChange(write);
    return write;
  }

  /** An `update` has sent a commit, or has lost it to a conflict. */
  setSent(write: PendingWrite, isSent: boolean): void {
    write.sentAs = isSent ? this.#nextNumber() : Infinity;
    this.#onChange(write);
  }

  /** A view that has reached the revision shows the real write from now on. */
  onCommitted(write: PendingWrite, revision: number): void {
    write.revision = revision;
    this.#onChange(write);
  }

  delete(write: PendingWrite): void {
    this.#all.delete(write);
    if (!this.#listeners.isEmpty) this.#index.delete(write.scope, write);
    this.#onChange(write);
  }

  /** The listener is first told the writes that are pending now. Returns a function that removes it. */
  listen(scope: KeyScope, listener: Listener): () => void {
    if (this.#listeners.isEmpty) for (const write of this.#all) this.#index.add(write.scope, write);
    this.#listeners.add(scope, listener);
    for (const write of this.#index.overlapping(scope)) listener(write.scope);
    return () => {
      this.#listeners.delete(scope, listener);
      if (this.#listeners.isEmpty) this.#index = new ScopeIndex();
    };
  }

  /** The text that the pending writes make of a key, whose `stored` text is of `revision`. Undefined: they do not write it. */
  predict(key: string, stored: string | null, revision: number): string | null | undefined {
    let predicted: string | null | undefined;
    for (const write of [...this.#index.containing({ key })].sort(inCommitOrder)) {
      const before = predicted === undefined ? stored : predicted;
      const isAbsent = 'prefix' in write.scope && before === null;
      const after =
        write.revision <= revision || isAbsent ? undefined : write.textAfter(before, predicted === undefined);
      if (after !== undefined) predicted = after;
    }
    return predicted;
  }

  #nextNumber(): number {
    this.#lastNumber += 1;
    return this.#lastNumber;
  }

  #onChange({ scope }: PendingWrite): void {
    if (this.#listeners.isEmpty) return;
    for (const listener of this.#listeners.overlapping(scope)) listener(scope);
  }
}

function inCommitOrder(one: PendingWrite, other: PendingWrite): number {
  return one.sentAs === other.sentAs ? one.calledAs - other.calledAs : one.sentAs - other.sentAs;
}
