import type { Instruction } from '../../../core/kv/instruction.ts';
import { changesKeys, OPS } from '../../../core/kv/ops.ts';
import { ClusterError } from '../../api/cluster-error.ts';
import type { Codec } from '../../api/codec.ts';
import { prefixOf, readValue, type Schemas } from '../../api/schemas.ts';
import { findUnknownProperty, type UnknownProperty } from '../../api/unknown-properties.ts';

/** A stored value and its numbers. A watch does not report the version. */
export interface StoredValue {
  readonly key: string;
  readonly value: string;
  readonly revision: number;
  readonly version?: number;
}

/** A stored value that the app has seen only in part, because its schema stripped a property. */
export interface PartialRead {
  readonly key: string;
  readonly text: string;
  readonly property: UnknownProperty;
}

/** Refuses a read-modify-write that would erase a property unknown to this page's schemas (docs/decisions/actions.md). */
export class EditGuard<V> {
  /** The read behind the last refusal, for the status. It is cleared once this page can edit that key. */
  refused: PartialRead | null = null;
  /** Called after a change of `refused`. */
  onChange: () => void = () => undefined;
  /**
   * The keys whose newest value that the app has got is partial. A compare-and-swap may be based on it.
   *
   * Reading the key inside `transact` instead would delay the write, and break the order of calls.
   */
  readonly #newest = new Map<string, PartialRead & Omit<StoredValue, 'value'>>();

  constructor(
    private readonly codec: Codec<V>,
    private readonly schemas: () => Schemas | undefined,
  ) {}

  /** Returns null if `output`, the value that the app gets for `text`, is complete. */
  partialRead(key: string, text: string, output: V): PartialRead | null {
    if (prefixOf(this.schemas(), key) === undefined) return null;
    const property = findUnknownProperty(text, output, this.codec);
    return property && { key, text, property };
  }

  /** Call this before a callback's write to a key that it has read. `read` is the result of `partialRead`. */
  checkEdit(key: string, read: PartialRead | null): void {
    if (read === null && this.refused?.key !== key) return;
    this.#setRefused(read);
    if (read === null) return;
    const message =
      `Nothing was written, because the key "${key}" has a property that the schema does not return: ${read.property.path}. ` +
      'If a newer version of the app has added it, reload the app’s tabs. ' +
      'If the app no longer uses it, keep it in the schema as optional.';
    throw new ClusterError('outdated', 'failed', message);
  }

  /** Like `partialRead`, for a value that the app gets together with its revision. */
  noteRead({ key, value, revision, version }: StoredValue, output: V): PartialRead | null {
    const read = this.partialRead(key, value, output);
    // Predictions and uncommitted writes have revision 0.
    if (revision < (this.#newest.get(key)?.revision ?? 1)) return read;
    if (read === null) this.#newest.delete(key);
    else this.#newest.set(key, { ...read, revision, ...(version !== undefined && { version }) });
    return read;
  }

  /** Checks a `transact` call that changes a key on the condition that it is still as the app has read it. */
  checkSwap(instructions: readonly Instruction[]): void {
    if (this.#newest.size === 0) return;
    const elseAt = instructions.findIndex(({ op }) => op === 'ELSE');
    const changes = instructions.slice(0, elseAt === -1 ? undefined : elseAt).filter(changesKeys);
    for (const condition of instructions) {
      const { key } = condition;
      const read = this.#newest.get(key);
      if (read === undefined || !expects(condition, read)) continue;
      const isChanged = changes.some((change) =>
        OPS[change.op].target === 'prefix' ? key.startsWith(change.key) : key === change.key,
      );
      if (isChanged) this.checkEdit(key, read);
    }
  }

  /** Call this after a move to another history, whose revisions may be lower. */
  forgetRevisions(): void {
    this.#newest.clear();
  }

  /** Call this after the schemas have been replaced. */
  review(): void {
    if (this.refused === null) return;
    const { key, text } = this.refused;
    try {
      this.#setRefused(this.partialRead(key, text, readValue(key, text, this.codec, this.schemas())));
    } catch {
      // The new schema rejects the value, which reads report as `undecodable`.
      this.#setRefused(null);
    }
  }

  #setRefused(read: PartialRead | null): void {
    this.refused = read;
    this.onChange();
  }
}

function expects(condition: Instruction, read: Pick<StoredValue, 'revision' | 'version'>): boolean {
  if (condition.op === 'ASSERT_REVISION') return condition.revision === read.revision;
  if (condition.op !== 'ASSERT_VERSION') return false;
  return read.version === undefined ? condition.version > 0 : condition.version === read.version;
}
