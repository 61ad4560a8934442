import { RESERVED, type Instruction, type ItemView, type Mirror } from '../../library/addon.ts';
import { checkWrite } from '../../../shared/base/text-checks.ts';
import type { MemberTarget, Target } from '../room/target.ts';
import { failureOf, type WriteFailure } from '../room/write-outcome.ts';
import { formatOf, type ValueFormat } from './value-format.ts';

export type EditResult = { readonly outcome: 'saved' | 'deleted' | 'conflict' } | WriteFailure;

/**
 * Shows and edits one key. It follows the stored value until the user types. Every write is a compare-and-swap against
 * the revision on which the user's text is based.
 */
export class KeyEditor {
  key: string;
  /** The stored item, or null if the key does not exist. */
  current: ItemView | null;
  format: ValueFormat;
  text: string;
  isWriting = false;
  /** The result of the last write, until the user types again. */
  result: EditResult | null = null;
  /** True once the key can no longer be read, for example after a guest's revocation. */
  hasEnded = false;
  #base: ItemView | null;
  #baseText: string;
  #mirror: Mirror | null = null;

  /** If `item` is null, the editor creates a key. */
  constructor(
    private readonly target: Target,
    item: ItemView | null,
    private readonly onChange: () => void,
  ) {
    this.key = item?.key ?? '';
    this.current = item;
    this.#base = item;
    this.format = formatOf(target.codec, item?.value ?? '');
    this.text = this.format.show(item?.value ?? '');
    this.#baseText = this.text;
    if (item !== null) this.#follow();
  }

  /** True while the key has not been created, and `key` may be changed. */
  get isNew(): boolean {
    return this.#mirror === null;
  }

  get isDirty(): boolean {
    return this.text !== this.#baseText;
  }

  /** True if the key has changed since the user started to type. */
  get hasConflict(): boolean {
    return !this.isWriting && this.current?.revision !== this.#base?.revision;
  }

  edit(text: string): void {
    this.text = text;
    this.result = null;
    this.onChange();
  }

  /** Replaces the user's text with the stored value. */
  revert(): void {
    this.#show(this.current);
    this.result = null;
    this.onChange();
  }

  /** `replaced` is the item that the user has agreed to replace. */
  save(replaced = this.#base): Promise<void> {
    return this.#write(replaced, () => {
      const stored = this.format.parse(this.text);
      // This throws if the app's codec or schema could not read the value.
      this.target.data.decode(this.key, stored);
      return stored;
    });
  }

  /** `deleted` is the item that the user has agreed to delete. */
  delete(deleted: ItemView): Promise<void> {
    return this.#write(deleted, () => null);
  }

  close(): void {
    this.hasEnded = true;
    void this.#mirror?.watch.return();
  }

  async #write(expected: ItemView | null, valueOf: () => string | null): Promise<void> {
    const { target, key } = this;
    if (target.kind === 'guest' || this.isWriting) return;
    this.isWriting = true;
    this.result = null;
    this.onChange();
    try {
      const value = valueOf();
      const { applied, revision } = await compareAndSwap(target, key, expected?.revision ?? 0, value);
      if (applied) this.#onWritten(value, revision);
      else this.result = { outcome: 'conflict' };
    } catch (error) {
      this.result = failureOf(error);
    }
    this.isWriting = false;
    if (!this.isDirty) this.#show(this.current);
    this.onChange();
  }

  #onWritten(value: string | null, revision: number): void {
    this.result = { outcome: value === null ? 'deleted' : 'saved' };
    // A commit waits for existing mirrors, so only a new key is not in `current` yet.
    if (this.isNew && value !== null && !this.hasEnded) {
      this.current = { key: this.key, value, revision, createdRevision: revision, version: 1 };
      this.#follow();
    }
    this.#show(this.current);
  }

  #show(item: ItemView | null): void {
    this.#base = item;
    this.format = formatOf(this.target.codec, item?.value ?? '');
    this.text = this.format.show(item?.value ?? '');
    this.#baseText = this.text;
  }

  #follow(): void {
    const { key } = this;
    const mirror = this.target.seam.mirror(
      { key, standing: 'early', takesState: true },
      {
        onMessage: (): undefined => {
          this.current = mirror.items.get(key) ?? null;
          if (!this.isDirty && this.hasConflict) this.revert();
          else this.onChange();
        },
        onEnd: () => {
          this.hasEnded = true;
          this.onChange();
        },
      },
    );
    this.#mirror = mirror;
  }
}

async function compareAndSwap(
  { data, seam }: MemberTarget,
  key: string,
  revision: number,
  val: string | null,
): ReturnType<MemberTarget['seam']['commit']> {
  const set: Instruction = { op: 'SET', key, val };
  const problem = key.startsWith(RESERVED)
    ? 'This key is reserved.'
    : checkWrite([set], data.deps.config.limits);
  if (problem !== null) throw new TypeError(problem);
  // An ephemeral key stays with its tab. Watches do not report owners.
  const [item] = await data.items([key], { withOwners: true });
  const owner = item?.owner;
  const write: Instruction = val === null || owner === undefined ? set : { op: 'OWN', key, val, owner };
  return seam.commit([{ op: 'ASSERT_REVISION', key, revision }, write], 'last');
}
