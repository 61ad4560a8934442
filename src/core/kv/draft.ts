import { decodeText } from '../common/bytes.ts';
import { RANGE_VERSION } from '../common/cluster-version.ts';
import type { Instruction, MachineInstruction, RangeInstruction } from './instruction.ts';
import type { ItemTable } from './item-table.ts';
import { isSameJson } from './json-equality.ts';
import type { LockTable } from './locks.ts';
import { isWithin } from './range.ts';
import { isHidden } from './reserved.ts';
import type { Rejection } from './transaction.ts';

/** What a state machine knows about the entry that it applies. */
export interface EntryContext {
  /** The cluster version in force at the entry. */
  readonly clusterVersion: number;
  /** The index of the entry. */
  readonly revision: number;
  hasSession(id: number): boolean;
}

export interface State {
  readonly items: Pick<ItemTable, 'get' | 'keysWith' | 'range'>;
  readonly locks: LockTable;
}

interface Write {
  /** The new value, as a string or as UTF-8 bytes. Null deletes the key. */
  readonly value: string | Uint8Array | null;
  /** The session that owns the key, or 0 if the key is not ephemeral. */
  readonly owner: number;
}

/** An instruction that requests or releases a lock, or that releases everything a session owns. */
export type OwnerChange = Extract<Instruction, { op: 'LOCK' | 'UNLOCK' | 'DISOWN' }>;

/** The changes that a transaction would make. A condition sees the effect of the instructions before it. */
export class Draft {
  readonly writes = new Map<string, Write>();
  readonly ownerChanges: OwnerChange[] = [];

  constructor(
    private readonly state: State,
    private readonly at: EntryContext,
  ) {}

  /** Checks a condition or records a change. Returns the rejection if the instruction fails, and null otherwise. */
  add(instruction: Exclude<MachineInstruction, { op: 'ELSE' }>): Rejection | null {
    const { key } = instruction;
    switch (instruction.op) {
      case 'ASSERT': {
        const actual = this.#valueOf(key);
        return actual === instruction.val ? null : { applied: false, key, expected: instruction.val, actual };
      }
      case 'ASSERT_JSON': {
        const actual = this.#valueOf(key);
        if (actual !== null && isSameJson(actual, instruction.val)) return null;
        return { applied: false, key, expected: instruction.val, actual };
      }
      case 'ASSERT_REVISION':
        return rejection(key, 'revision', instruction.revision, this.#revisionOf(key));
      case 'ASSERT_VERSION':
        return rejection(key, 'version', instruction.version, this.#versionOf(key));
      case 'ASSERT_LOCK':
        if (this.state.locks.isHeld(key, instruction.token)) return null;
        return { applied: false, key, measure: 'lock', actual: this.state.locks.queueOf(key)[0]?.token ?? 0 };
      case 'ASSERT_RANGE':
        return this.#isUnchanged(instruction) ? null : { applied: false, key, measure: 'range', actual: 0 };
      case 'SET':
        this.writes.set(key, { value: instruction.val, owner: 0 });
        return null;
      case 'DELETE_PREFIX':
        this.#deletePrefix(key);
        return null;
      case 'OWN':
        this.writes.set(key, { value: instruction.val, owner: instruction.owner });
        return this.#rejectOwner(key, instruction.owner);
      case 'LOCK':
        if (this.state.locks.isFull) return { applied: false, key, measure: 'room', actual: 0 };
        this.ownerChanges.push(instruction);
        return this.#rejectOwner(key, instruction.owner);
      case 'UNLOCK':
      case 'DISOWN':
        this.ownerChanges.push(instruction);
        return null;
    }
  }

  #deletePrefix(prefix: string): void {
    const sparesReserved = this.at.clusterVersion >= RANGE_VERSION;
    for (const key of [...this.writes.keys(), ...this.state.items.keysWith(prefix)])
      if (key.startsWith(prefix) && !(sparesReserved && isHidden(key, prefix)))
        this.writes.set(key, { value: null, owner: 0 });
  }

  #isUnchanged(range: RangeInstruction): boolean {
    const { count, revision } = range;
    for (const key of this.writes.keys()) if (isWithin(range, key)) return false;
    const found = this.state.items.range({ ...range, limit: count + 1, isReversed: false });
    return found.length === count && found.every(([, { modified }]) => modified <= revision);
  }

  #rejectOwner(key: string, owner: number): Rejection | null {
    return this.at.hasSession(owner) ? null : { applied: false, key, measure: 'session', actual: owner };
  }

  #valueOf(key: string): string | null {
    const write = this.writes.get(key);
    if (write === undefined) return this.state.items.get(key)?.value ?? null;
    const { value } = write;
    return value === null || typeof value === 'string' ? value : decodeText(value);
  }

  #revisionOf(key: string): number {
    const write = this.writes.get(key);
    if (write === undefined) return this.state.items.get(key)?.modified ?? 0;
    return write.value === null ? 0 : this.at.revision;
  }

  #versionOf(key: string): number {
    const write = this.writes.get(key);
    const item = this.state.items.get(key);
    if (write === undefined) return item?.version ?? 0;
    return write.value === null ? 0 : (item?.version ?? 0) + 1;
  }
}

function rejection(
  key: string,
  measure: 'revision' | 'version',
  expected: number,
  actual: number,
): Rejection | null {
  return actual === expected ? null : { applied: false, key, measure, actual };
}

/** Whether the rejection has a cause other than a failed condition, in which case the `ELSE` branch does not run. */
const isFinal = (rejection: Rejection): boolean =>
  'measure' in rejection && (rejection.measure === 'session' || rejection.measure === 'room');

/** Evaluates a transaction without modifying the state. Returns the changes to apply, and the rejection, if any. */
export function evaluate(
  instructions: readonly MachineInstruction[],
  state: State,
  at: EntryContext,
): { readonly draft: Draft; readonly refused: Rejection | null } {
  let draft = new Draft(state, at);
  let refused: Rejection | null = null;
  let isElse = false;
  for (const instruction of instructions) {
    if (instruction.op === 'ELSE') {
      if (refused === null || isElse) break;
      isElse = true;
    } else if (refused === null || isElse) {
      const rejection = draft.add(instruction);
      if (rejection === null) continue;
      draft = new Draft(state, at);
      if (isFinal(rejection)) return { draft, refused: rejection };
      // If the `ELSE` branch fails as well, nothing is changed.
      if (isElse) break;
      refused = rejection;
    }
  }
  return { draft, refused };
}
