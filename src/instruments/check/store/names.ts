import { isOfRegister, type HistoryOperation } from '../history/history.ts';
import { casParts } from '../history/models.ts';
import type { RequestedChange, StoreItem } from '../history/store-request.ts';
import { INITIAL_STATE, UNSEEN, Values } from '../search/values.ts';

/** A key's value, and its number among that key's values (`Values`). */
export interface NumberedValue {
  readonly value: string;
  readonly state: number;
}

/**
 * The values and revisions of one key that appear in responses or conditions, and whether any condition tests its
 * version. The model treats all other values and revisions as equal, because no operation can tell them apart.
 */
interface Named {
  /** The values that operations read or expect. */
  readonly values: Set<string>;
  hasAppends: boolean;
  /**
   * Maps each observed revision of the key to the value read at that revision, or to null if only a condition mentions
   * it.
   */
  readonly revisions: Map<number, string | null>;
  hasVersions: boolean;
}

/** Records which keys, values and revisions a history observes, so that the search can ignore all others. */
export class StoreNames {
  readonly #named = new Map<string, Named>();
  readonly #values = new Map<string, Values>();
  readonly #prefixes = new Set<string>();
  /** The revisions that successful writes returned. */
  readonly #known = new Set<number>();
  /** The placeholder for unobserved values. It differs from every value that an operation reads or expects. */
  readonly #other: string;

  /** `keepsAll` preserves every value, for states that are displayed to the user. */
  constructor(
    operations: readonly HistoryOperation[],
    private readonly keepsAll = false,
  ) {
    for (const operation of operations) this.#add(operation);
    for (const [key, { values, hasAppends }] of this.#named)
      this.#values.set(key, new Values(values, hasAppends));
    const all = new Set([...this.#named.values()].flatMap(({ values }) => [...values]));
    let other = 'something else';
    while (all.has(other)) other += '!';
    this.#other = other;
  }

  /** Whether any operation can observe the key. If not, the model does not store it. */
  isRead(key: string): boolean {
    return (
      this.keepsAll || this.#named.has(key) || [...this.#prefixes].some((prefix) => key.startsWith(prefix))
    );
  }

  /** Returns `value` if any operation can observe it, and otherwise the placeholder shared by all unobserved values. */
  valueOf(key: string, value: string): NumberedValue {
    const state = this.#values.get(key)?.stateOf(value) ?? UNSEEN;
    return { value: this.keepsAll || state !== UNSEEN ? value : this.#other, state };
  }

  /** Like `valueOf`, for the result of an append. `before` is undefined if the key is missing. */
  appended(key: string, before: NumberedValue | undefined, suffix: string): NumberedValue {
    const state = this.#values.get(key)?.append(before?.state ?? INITIAL_STATE, suffix) ?? UNSEEN;
    if (this.keepsAll) return { value: (before?.value ?? '') + suffix, state };
    return { value: state === UNSEEN ? this.#other : (this.#values.get(key)?.textOf(state) ?? ''), state };
  }

  hasRevision(key: string, revision: number): boolean {
    return this.#named.get(key)?.revisions.has(revision) === true;
  }

  hasVersions(key: string): boolean {
    return this.#named.get(key)?.hasVersions === true;
  }

  /**
   * Returns the revisions to try for a write whose revision is unknown. Null stands for any revision that the history
   * does not mention. If the revision is known, the result is just `[null]`.
   */
  guessesFor(operation: HistoryOperation): readonly (number | null)[] {
    if (operation.outcome === 'ok' && operation.revision !== null) return [null];
    const guesses = new Set<number>();
    for (const { key, value } of writtenBy(operation))
      for (const [revision, seen] of this.#named.get(key)?.revisions ?? [])
        if (revision > 0 && !this.#known.has(revision) && (seen === null || value === null || seen === value))
          guesses.add(revision);
    return [null, ...guesses];
  }

  #add(operation: HistoryOperation): void {
    const { f, key, input, output, outcome, revision, applied } = operation;
    switch (f) {
      case 'get':
        if (output !== null) this.#of(key).values.add(output);
        else this.#of(key);
        return;
      case 'cas': {
        const [expected] = casParts(operation);
        if (expected !== null) this.#of(key).values.add(expected);
        else this.#of(key);
        return;
      }
      case 'put':
        // A deletion is a change only if the key exists, so the model must store the key.
        if (input === null) this.#of(key);
        return;
      case 'append':
        this.#of(key).hasAppends = true;
        return;
      case 'entries':
        this.#prefixes.add(key);
        for (const item of output ?? []) this.#addItem(item);
        return;
      case 'transact': {
        for (const condition of input.if) {
          if ('lock' in condition) continue;
          const named = this.#of(condition.key);
          if ('value' in condition && condition.value !== null) named.values.add(condition.value);
          if ('revision' in condition && !named.revisions.has(condition.revision))
            named.revisions.set(condition.revision, null);
          if ('version' in condition) named.hasVersions = true;
        }
        for (const change of [...input.then, ...input.else]) if ('delete' in change) this.#of(change.delete);
        // Reserve the revision only if the transaction puts a key. Otherwise it may have changed nothing, and returned
        // another write's revision.
        const isChange = (applied ? input.then : input.else).some((change) => 'put' in change);
        if (outcome === 'ok' && revision !== null && isChange) this.#known.add(revision);
        return;
      }
      default:
    }
  }

  #addItem({ key, value, revision }: StoreItem): void {
    const named = this.#of(key);
    named.values.add(value);
    if (revision !== undefined) named.revisions.set(revision, value);
  }

  #of(key: string): Named {
    let named = this.#named.get(key);
    if (named === undefined) {
      named = { values: new Set(), hasAppends: false, revisions: new Map(), hasVersions: false };
      this.#named.set(key, named);
    }
    return named;
  }
}

/** The keys and values that the operation may write. The value is null for an append, whose result varies. */
function writtenBy(
  operation: HistoryOperation,
): readonly { readonly key: string; readonly value: string | null }[] {
  if (isOfRegister(operation)) {
    const { f, key } = operation;
    if (f === 'append') return [{ key, value: null }];
    const [, value] = f === 'get' ? [null, null] : casParts(operation);
    return value === null ? [] : [{ key, value }];
  }
  if (operation.f !== 'transact') return [];
  const { then, else: otherwise } = operation.input;
  const written = (change: RequestedChange): { key: string; value: string }[] =>
    'put' in change ? [{ key: change.put, value: change.value }] : [];
  return [...then, ...otherwise].flatMap(written);
}
