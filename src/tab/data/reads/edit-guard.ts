import type { Instruction } from '../../../core/kv/instruction.ts';
import { isSameJson } from '../../../core/kv/json-equality.ts';
import { changesKeys, OPS } from '../../../core/kv/ops.ts';
import { ClusterError } from '../../api/cluster-error.ts';
import { JSON_CODEC, type Codec } from '../../api/codec.ts';
import { encodeOutput, findLoss, type ParseLoss } from '../../api/parse-loss.ts';
import { prefixOf, readValue, type Schemas } from '../../api/schemas.ts';

/** A stored value and its numbers. A watch does not report the version. */
export interface StoredValue {
  readonly key: string;
  readonly value: string;
  readonly revision: number;
  readonly version?: number;
}

/** A stored value that the app has seen only in part, because its schema dropped or replaced something. */
export interface PartialRead {
  readonly key: string;
  readonly text: string;
  readonly loss: ParseLoss;
}

/** A stored value that its schema has changed for the app, if only by adding a default. */
interface ChangedRead {
  readonly stored: StoredValue;
  /** The encoded value that the app got, or null if it cannot be encoded. */
  readonly shown: string | null;
  readonly partial: PartialRead | null;
}

const REMEDIES: Readonly<Record<ParseLoss['kind'], (path: string) => string>> = {
  dropped: (path) =>
    `has a property that the schema does not return: ${path}. ` +
    'If a newer version of the app has added it, reload the app’s tabs. ' +
    'If the app no longer uses it, keep it in the schema as optional.',
  replaced: (path) =>
    `has a value that the schema replaces with another: ${path}. ` +
    'If a newer version of the app has stored it, reload the app’s tabs. ' +
    'If it is an old value, migrate it first: replace it with put, or let the schema accept it unchanged and convert it in an action.',
};

/** Refuses a read-modify-write that would erase what this page's schemas do not know (docs/decisions/actions.md). */
export class EditGuard<V> {
  /** The read behind the last refusal, for the status. It is cleared once this page can edit that key. */
  refused: PartialRead | null = null;
  /** The listeners are called after a change of `refused`. */
  readonly listeners = new Set<() => void>();
  /**
   * The keys whose newest value that the app has got differs from the stored one. A compare-and-swap may be based on it.
   *
   * Reading the key inside `transact` instead would delay the write, and break the order of calls.
   */
  readonly #newest = new Map<string, ChangedRead>();
  /** This page's writes in flight, while `#newest` has a key. */
  readonly #writing = new Set<readonly Instruction[]>();

  constructor(
    private readonly codec: Codec<V>,
    private readonly schemas: () => Schemas | undefined,
  ) {}

  /** Returns null if `output`, the value that the app gets for `text`, is complete. */
  partialRead(key: string, text: string, output: V): PartialRead | null {
    return this.#compare({ key, value: text, revision: 0 }, output)?.partial ?? null;
  }

  /** Call this before a callback's write to a key that it has read. `read` is the result of `partialRead`. */
  checkEdit(key: string, read: PartialRead | null): void {
    if (read === null && this.refused?.key !== key) return;
    this.#setRefused(read);
    if (read === null) return;
    const { kind, path } = read.loss;
    const message = `Nothing was written, because the key "${key}" ${REMEDIES[kind](path)}`;
    throw new ClusterError('outdated', 'failed', message);
  }

  /** Like `partialRead`, for a value that the app gets together with its revision. */
  noteRead(stored: StoredValue, output: V): PartialRead | null {
    const { key, revision } = stored;
    const read = this.#compare(stored, output);
    // Predictions and uncommitted writes have revision 0.
    if (revision >= (this.#newest.get(key)?.stored.revision ?? 1)) {
      if (read === null) this.#newest.delete(key);
      else this.#newest.set(key, read);
    }
    return read?.partial ?? null;
  }

  /** Notes a key's current state, which the library has read for itself. `stored` is undefined if the key is missing. */
  noteCurrent(key: string, stored: StoredValue | undefined): void {
    // Keep the read that the app has got, because a default may be different each time.
    if (stored === undefined || stored.revision > (this.#newest.get(key)?.stored.revision ?? 0)) {
      this.#newest.delete(key);
      const read = stored === undefined ? null : this.#parse(stored);
      if (read !== null) this.#newest.set(key, read);
    }
    if (this.refused?.key === key) this.#setRefused(this.#newest.get(key)?.partial ?? null);
  }

  /** Call this before a write is queued, and call the result once it has settled. */
  beginWrite(instructions: readonly Instruction[]): (() => void) | null {
    return this.#newest.size === 0 ? null : this.#track(instructions);
  }

  #track(instructions: readonly Instruction[]): () => void {
    this.#writing.add(instructions);
    return () => void this.#writing.delete(instructions);
  }

  /** Call this once this page's write has been applied at `revision`. What it has written reads back unchanged. */
  noteWritten(instructions: readonly Instruction[], revision: number): void {
    if (this.#newest.size === 0) return;
    for (const { key } of changesOf(instructions))
      if ((this.#newest.get(key)?.stored.revision ?? 0) < revision) this.#newest.delete(key);
  }

  /**
   * Prepares a `transact` call. Throws if it changes a partly seen key on the condition that it is still as the app has
   * read it. A condition on the value that the app has read is replaced by one on the stored text behind it,
   * unless the app has seen only a part of that, or an earlier call is about to change it.
   */
  prepareSwap(instructions: readonly Instruction[]): readonly Instruction[] {
    if (this.#newest.size === 0) return instructions;
    return instructions.map((condition) => {
      const { key } = condition;
      const read = this.#newest.get(key);
      if (read === undefined || !expects(condition, read)) return condition;
      if (changesKey(instructions, key)) this.checkEdit(key, read.partial);
      if (read.partial !== null || !('val' in condition)) return condition;
      const isOvertaken = [...this.#writing].some((earlier) => changesKey(earlier, key));
      return isOvertaken ? condition : { ...condition, val: read.stored.value };
    });
  }

  /** Call this after a move to another history, whose revisions may be lower. */
  forgetRevisions(): void {
    this.#newest.clear();
  }

  /** Call this after the schemas have been replaced. */
  review(): void {
    for (const [key, { stored }] of this.#newest) {
      const read = this.#parse(stored);
      if (read === null) this.#newest.delete(key);
      else this.#newest.set(key, read);
    }
    if (this.refused === null) return;
    const { key, text } = this.refused;
    this.#setRefused(this.#parse({ key, value: text, revision: 0 })?.partial ?? null);
  }

  #parse(stored: StoredValue): ChangedRead | null {
    try {
      return this.#compare(stored, readValue(stored.key, stored.value, this.codec, this.schemas()));
    } catch {
      // The schema rejects the value, which reads report as `undecodable`.
      return null;
    }
  }

  /** Returns null if `output` is the stored value. */
  #compare(stored: StoredValue, output: V): ChangedRead | null {
    const { codec } = this;
    const { key, value: text } = stored;
    if (prefixOf(this.schemas(), key) === undefined) return null;
    const shown = encodeOutput(output, codec);
    if (shown === text) return null;
    const loss = findLoss(text, output, codec, shown);
    if (loss !== null) return { stored, shown, partial: { key, text, loss } };
    if (shown === null) return null;
    // A condition needs no help with the order of JSON properties, and cannot work if each encoding is different.
    const isNeeded = codec === JSON_CODEC ? !isSameJson(text, shown) : encodeOutput(output, codec) === shown;
    return isNeeded ? { stored, shown, partial: null } : null;
  }

  #setRefused(read: PartialRead | null): void {
    this.refused = read;
    for (const listener of this.listeners) listener();
  }
}

/** Returns the changes that a transaction makes if its conditions hold. */
function changesOf(instructions: readonly Instruction[]): Instruction[] {
  const elseAt = instructions.findIndex(({ op }) => op === 'ELSE');
  return instructions.slice(0, elseAt === -1 ? undefined : elseAt).filter(changesKeys);
}

function changesKey(instructions: readonly Instruction[], key: string): boolean {
  return changesOf(instructions).some((change) =>
    OPS[change.op].target === 'prefix' ? key.startsWith(change.key) : key === change.key,
  );
}

function expects(condition: Instruction, { stored, shown }: ChangedRead): boolean {
  if (condition.op === 'ASSERT_REVISION') return condition.revision === stored.revision;
  if (condition.op === 'ASSERT_JSON') return shown !== null && isSameJson(condition.val, shown);
  if (condition.op === 'ASSERT') return shown !== null && condition.val === shown;
  if (condition.op !== 'ASSERT_VERSION') return false;
  return stored.version === undefined ? condition.version > 0 : condition.version === stored.version;
}
