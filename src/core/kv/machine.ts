import { DecodeError, decodeText, encoded, encodeText, type Reader, type Writer } from '../common/bytes.ts';
import { unreachable } from '../common/assert.ts';
import { COORDINATION_VERSION, judgeUndecodable, SHORT_REPLY_VERSION } from '../common/cluster-version.ts';
import { evaluate, type EntryContext, type OwnerChange } from './draft.ts';
import { isChange } from './ops.ts';
import { History, type StoredChange } from './history.ts';
import {
  decodeForMachine,
  decodeSingleSet,
  decodeTransaction,
  encodeCondition,
  type Instruction,
  type MachineInstruction,
} from './instruction.ts';
import { ItemTable, type TableView } from './item-table.ts';
import { entryBytes, type Item } from './item.ts';
import { LockTable } from './locks.ts';
import { OwnerIndex } from './owner-index.ts';
import { ArrivingItems, followedBy, itemChunks } from './chunks.ts';
import type { KeyRange } from './range.ts';
import { ACTIONS_VERSION_KEY, isHidden, isUserData } from './reserved.ts';
import { APPLIED_RESULT, decodeResult, encodeResult, shortened, type MachineResult } from './transaction.ts';

/** The sessions that own a key after and before a change. 0 means that the key is not ephemeral, or is absent. */
export interface ChangeOwners {
  readonly value: number;
  readonly previous: number;
}

/** Receives every change, in log order. A listener must not modify the machine. */
export interface KeyValueListener {
  /** While this is true, `onSet` is not called, which avoids decoding the values. */
  readonly isIdle?: boolean;
  /** Called when a key changes. `value` is null if the key was deleted, and `previous` is null if it was created. */
  onSet(key: string, value: string | null, previous: string | null, owners: ChangeOwners): void;
  /** Called after a snapshot has replaced the whole state. `before` is the revision of the replaced state. */
  onRestored(before: number): void;
}

/** A snapshot that is read in chunks. Both methods throw `DecodeError`. */
export interface ArrivingState {
  /** Reads the available input, and leaves an incomplete record unread. */
  read(reader: Reader): void;
  /** Reads the end of the snapshot, and replaces the current state. */
  finish(reader: Reader): void;
}

/**
 * The replicated map from keys to values, with locks. Deterministic: its state depends only on the commands applied so
 * far.
 */
export class KeyValueMachine {
  #items = new ItemTable();
  readonly locks = new LockTable();
  readonly #history: History;
  #owned = new OwnerIndex();
  /** The index of the last entry that was applied. */
  #revision = 0;
  #hasRevisions = false;
  /**
   * The encoded condition on the actions' version that is now true, or null if it must be encoded again. Most writes of
   * an app with actions start with it, and comparing bytes is much faster than decoding it and looking up its key.
   */
  #trueFence: Uint8Array | null = null;
  /**
   * The revision of the last change to user data, ignoring ephemeral keys. Snapshots do not store it, so after a
   * restore it is estimated from the history. The estimate may be too high, because the history does not show whether a
   * deleted key was ephemeral.
   */
  lastWrite = 0;
  /** Counts key changes and lock instructions, but not lease renewals. Snapshots do not store this counter. */
  changeCount = 0;
  listener: KeyValueListener | null = null;
  /** Called when the requests `ids` are made, granted or released. If `name` is null, any lock may have changed. */
  onLock: (name: string | null, ids: readonly number[]) => void = () => undefined;

  /** `historyChanges` is how many recent changes to keep for watches. It must be the same on all nodes of a cluster. */
  constructor(historyChanges?: number) {
    this.#history = new History(historyChanges);
  }

  /** Applies an encoded transaction and returns its encoded result. */
  apply(command: Uint8Array, at: EntryContext): Uint8Array {
    let decoded: ReturnType<typeof decodeSingleSet> | MachineInstruction[];
    const key = ACTIONS_VERSION_KEY;
    const holds = (this.#trueFence ??= encodeCondition({ op: 'ASSERT', key, val: this.get(key) }));
    try {
      decoded = decodeSingleSet(command, holds) ?? decodeForMachine(command, at.clusterVersion, holds);
    } catch (error) {
      return encodeResult({ applied: false, malformed: judgeUndecodable(error, at.clusterVersion) });
    }
    if (!Array.isArray(decoded)) {
      this.#revision = at.revision;
      this.#set(decoded.key, decoded.value, 0);
      return encodeResult(APPLIED_RESULT);
    }
    const result = this.transact(decoded, at);
    return encodeResult(at.clusterVersion >= SHORT_REPLY_VERSION ? shortened(result) : result);
  }

  shorten(result: Uint8Array): Uint8Array {
    return encodeResult(shortened(decodeResult(result)));
  }

  /**
   * Applies all instructions or none. A condition sees the effect of earlier changes in the same transaction. No string
   * contains a lone surrogate, because instructions are decoded from UTF-8.
   */
  transact(instructions: readonly MachineInstruction[], at: EntryContext): MachineResult {
    this.#revision = at.revision;
    const { draft, refused } = evaluate(instructions, { items: this.#items, locks: this.locks }, at);
    for (const [key, { value, owner }] of draft.writes)
      this.#set(key, typeof value === 'string' ? encodeText(value) : value, owner);
    for (const change of draft.ownerChanges) this.#changeOwner(change);
    return refused ?? APPLIED_RESULT;
  }

  /** The size of all keys, values and locks. It excludes the change history, which a snapshot may also contain. */
  get bytes(): number {
    return this.#items.bytes + this.locks.bytes;
  }

  /**
   * Returns an upper bound on how much the encoded transaction would increase `bytes` if it were applied now, without
   * checking its conditions. The result is negative if the transaction frees space.
   */
  growthBy(command: Uint8Array): number {
    let instructions: Instruction[];
    try {
      instructions = decodeTransaction(command);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return 0;
    }
    const at = instructions.findIndex(({ op }) => op === 'ELSE');
    if (at === -1) return this.#growthBy(instructions);
    return Math.max(this.#growthBy(instructions.slice(0, at)), this.#growthBy(instructions.slice(at + 1)));
  }

  #growthBy(instructions: readonly Instruction[]): number {
    const changes = new Map<string, string | null>();
    let growth = 0;
    for (const instruction of instructions) {
      if (!isChange(instruction)) continue;
      const { key } = instruction;
      switch (instruction.op) {
        case 'SET':
        case 'OWN':
          changes.set(key, instruction.val);
          break;
        case 'DELETE_PREFIX':
          for (const found of this.#items.keysWith(key)) if (!isHidden(found, key)) changes.set(found, null);
          break;
        case 'LOCK':
          growth += entryBytes(key, '');
          break;
        case 'UNLOCK':
        case 'DISOWN':
          break;
        default:
          unreachable(instruction);
      }
    }
    for (const [key, value] of changes)
      growth += (value === null ? 0 : entryBytes(key, value)) - this.#items.bytesOf(key);
    return growth;
  }

  /** Advances an initial state to `revision`. A watch from any earlier revision then starts with the full state. */
  skipTo(revision: number): void {
    this.#revision = revision;
    this.#history.startAt(revision);
  }

  /** Deletes the ephemeral keys and releases the locks of sessions that have ended. */
  end(sessions: readonly number[], revision: number): void {
    this.#revision = revision;
    this.#release(sessions);
  }

  /** The sessions that own a key, or hold or await a lock. A session with both keys and locks is yielded twice. */
  *owners(): IterableIterator<number> {
    yield* this.#owned.owners();
    yield* this.locks.owners.owners();
  }

  isOwner(session: number): boolean {
    return this.#owned.has(session) || this.locks.owners.has(session);
  }

  /**
   * Upgrades the state to a higher cluster version. Revisions restart on reaching `COORDINATION_VERSION`, because in
   * earlier versions nodes could disagree about a key's revision.
   */
  upgrade(from: number, to: number, revision: number): void {
    if (from >= COORDINATION_VERSION || to < COORDINATION_VERSION) return;
    this.#revision = revision;
    this.#hasRevisions = true;
    this.#history.startAt(revision);
    if (this.#items.size > 0) this.lastWrite = revision;
    this.#items.startRevisionsAt(revision);
  }

  /** True if the cluster version supports revisions, so that all nodes agree on them. */
  get hasRevisions(): boolean {
    return this.#hasRevisions;
  }

  /** The index of the last entry that has changed this state. */
  get revision(): number {
    return this.#revision;
  }

  get(key: string): string | null {
    return this.#items.get(key)?.value ?? null;
  }

  item(key: string): Item | null {
    return this.#items.get(key) ?? null;
  }

  /** How many keys there are. */
  get size(): number {
    return this.#items.size;
  }

  /** Returns a point-in-time view of all keys. Later changes to the machine do not affect it. */
  view(): TableView {
    return this.#items.view();
  }

  entries(): IterableIterator<[string, string]> {
    return this.view().entries();
  }

  range(range: KeyRange): (readonly [string, Item])[] {
    return this.#items.range(range);
  }

  keysIn(folder: string): string[] {
    return this.#items.keysIn(folder);
  }

  /** Returns the changes from `revision` up to `last`, in log order, or null if some of them have been discarded. */
  changesFrom(revision: number, last?: number): readonly StoredChange[] | null {
    return this.#history.from(revision, last);
  }

  /**
   * Yields the contents of `head`, followed by a snapshot of the current state, in chunks of about `chunkBytes`. Chunks
   * are encoded on demand, but later changes to the machine do not affect them. The key order depends only on the
   * applied commands, so all nodes produce the same bytes.
   */
  capture(
    head: Writer,
    clusterVersion: number,
    chunkBytes: number,
  ): Generator<Uint8Array<ArrayBuffer>, void> {
    const hasRevisions = clusterVersion >= COORDINATION_VERSION;
    const rest = encoded((writer) => {
      if (!hasRevisions) return;
      writer.integer(this.#revision);
      this.#history.snapshot(writer);
      this.locks.snapshot(writer);
    });
    return followedBy(itemChunks(head, this.view(), hasRevisions, chunkBytes), rest);
  }

  /** Starts to load a snapshot. The current state remains in use until `finish` is called. */
  restoring(clusterVersion: number): ArrivingState {
    const hasRevisions = clusterVersion >= COORDINATION_VERSION;
    const arriving = new ArrivingItems(hasRevisions);
    return {
      read: (reader) => arriving.read(reader),
      finish: (reader) => {
        arriving.read(reader);
        if (!arriving.isComplete) throw new DecodeError('a snapshot lacks keys');
        this.#replace(arriving, hasRevisions, reader);
      },
    };
  }

  #replace({ items, owned }: ArrivingItems, hasRevisions: boolean, rest: Reader): void {
    const before = this.#revision;
    this.#hasRevisions = hasRevisions;
    this.#items = items;
    this.#trueFence = null;
    this.#owned = owned;
    if (hasRevisions) {
      this.#revision = rest.integer();
      this.lastWrite = this.#history.restore(rest, (key) => isUserData(key) && !items.getEncoded(key)?.owner);
      this.locks.restore(rest);
    } else {
      this.#revision = 0;
      this.#history.startAt(0);
    }
    this.listener?.onRestored(before);
    this.onLock(null, []);
  }

  /** Sets a key, or deletes it if `value` is null. The bytes are copied, so the command's buffer is not retained. */
  #set(key: string, value: Uint8Array | null, owner: number): void {
    const item = this.#items.getEncoded(key);
    const revision = this.#revision;
    if (item === undefined && value === null) return;
    if (key === ACTIONS_VERSION_KEY) this.#trueFence = null;
    this.changeCount += 1;
    this.#history.add(revision, key, value, item?.value ?? null);
    const isLasting = item?.owner === 0 || (value !== null && owner === 0);
    if (isLasting && isUserData(key)) this.lastWrite = revision;
    const listener = this.listener?.isIdle === true ? null : this.listener;
    const previous = listener !== null && item !== undefined ? decodeText(item.value) : null;
    if (item !== undefined && item.owner !== 0) this.#owned.remove(item.owner, key);
    if (owner !== 0) this.#owned.add(owner, key);
    if (value === null) {
      this.#items.delete(key);
    } else {
      const created = item?.created ?? revision;
      this.#items.set(key, { value, created, modified: revision, version: (item?.version ?? 0) + 1, owner });
    }
    listener?.onSet(key, value === null ? null : decodeText(value), previous, {
      value: owner,
      previous: item?.owner ?? 0,
    });
  }

  #changeOwner(change: OwnerChange): void {
    this.changeCount += 1;
    if (change.op === 'DISOWN') {
      this.#release([change.owner]);
      return;
    }
    const ids =
      change.op === 'LOCK'
        ? this.locks.request(change.key, change, this.#revision)
        : this.locks.release(change.key, change.id, this.#revision);
    this.onLock(change.key, ids);
  }

  #release(owners: readonly number[]): void {
    for (const key of this.#owned.namesOf(owners)) this.#set(key, null, 0);
    for (const [name, ids] of this.locks.releaseAllOf(owners, this.#revision)) this.onLock(name, ids);
  }
}
