import {
  isOfRegister,
  type HistoryOperation,
  type RegisterCall,
  type StoreOperation,
} from '../history/history.ts';
import { transition } from '../history/models.ts';
import { acquire, FREE, isHeld, release, type ModelLock } from './lock.ts';
import type { NumberedValue, StoreNames } from './names.ts';
import type { RequestedChange, StoreCondition } from '../history/store-request.ts';

interface StoredItem extends NumberedValue {
  /** The revision of the key's last change, or null if it is unknown or no operation observes it. */
  readonly revision: number | null;
  /** How often the key was set since its creation. Always 1 if no condition tests it. */
  readonly version: number;
}

/** The sequential model of keys and locks. */
export interface ModelState {
  readonly items: ReadonlyMap<string, StoredItem>;
  readonly locks: ReadonlyMap<string, ModelLock>;
  /**
   * The highest known revision so far, plus 0.5 if a change with an unknown revision followed it. The next known
   * revision must then be strictly higher.
   */
  readonly newest: number;
}

export const EMPTY: ModelState = { items: new Map(), locks: new Map(), newest: 0 };

type OperationOf<F> = Extract<StoreOperation, { readonly f: F }>;

/**
 * Returns the state after the operation, or null if the operation's response is impossible in `state`. An operation of
 * unknown outcome is applied without checking a response. `guess` is the revision to assume for its changes if the
 * response has none.
 */
export function step(
  state: ModelState,
  operation: HistoryOperation,
  names: StoreNames,
  guess: number | null,
): ModelState | null {
  if (isOfRegister(operation)) return stepOfRegister(state, operation, names, guess);
  const { f, key } = operation;
  switch (f) {
    case 'transact':
      return transact(state, operation, names, guess);
    case 'entries':
      return readEntries(state, operation);
    case 'acquire': {
      const lock = acquire(lockOf(state, key), operation);
      return lock === null ? null : withLock(state, key, lock);
    }
    case 'release':
    case 'lose':
      return withLock(state, key, release(lockOf(state, key), operation.input));
  }
}

function stepOfRegister(
  state: ModelState,
  operation: RegisterCall,
  names: StoreNames,
  guess: number | null,
): ModelState | null {
  const { key, f, input } = operation;
  if (f === 'append')
    return change(state, [{ put: key, suffix: typeof input === 'string' ? input : '' }], names, guess);
  const value = state.items.get(key)?.value ?? null;
  const { allowed, next } = transition(value, operation);
  if (!allowed) return null;
  const isRejected = f === 'cas' && Array.isArray(operation.input) && operation.input[0] !== value;
  if (f === 'get' || isRejected) return state;
  return change(state, [next === null ? { delete: key } : { put: key, value: next }], names, guess);
}

function transact(
  state: ModelState,
  { input, outcome, applied, revision }: OperationOf<'transact'>,
  names: StoreNames,
  guess: number | null,
): ModelState | null {
  const holds = input.if.every((condition) => isMet(state, condition));
  if (outcome === 'ok' && holds !== applied) return null;
  const changes = holds ? input.then : input.else;
  return change(state, changes, names, outcome === 'ok' && revision !== null ? revision : guess);
}

function isMet({ items, locks }: ModelState, condition: StoreCondition): boolean {
  if ('lock' in condition) return isHeld(locks.get(condition.lock) ?? FREE, condition.token);
  const item = items.get(condition.key);
  if ('value' in condition) return (item?.value ?? null) === condition.value;
  if ('revision' in condition) return (item === undefined ? 0 : item.revision) === condition.revision;
  return (item?.version ?? 0) === condition.version;
}

/** Applies the changes at `revision`. Returns null if that revision is too low to follow the earlier ones. */
function change(
  state: ModelState,
  changes: readonly (RequestedChange | { readonly put: string; readonly suffix: string })[],
  names: StoreNames,
  revision: number | null,
): ModelState | null {
  const items = new Map(state.items);
  let isChanged = false;
  for (const one of changes) {
    if ('delete' in one) {
      isChanged = items.delete(one.delete) || isChanged;
      continue;
    }
    const { put: key } = one;
    isChanged = true;
    if (!names.isRead(key)) continue;
    const version = names.hasVersions(key) ? (state.items.get(key)?.version ?? 0) + 1 : 1;
    const isNamed = revision !== null && names.hasRevision(key, revision);
    const { value, state: number } =
      'value' in one ? names.valueOf(key, one.value) : names.appended(key, items.get(key), one.suffix);
    items.set(key, { value, state: number, revision: isNamed ? revision : null, version });
  }
  if (revision === null)
    return isChanged ? { ...state, items, newest: Math.floor(state.newest) + 0.5 } : state;
  if (isChanged ? revision <= state.newest : revision < state.newest) return null;
  return { ...state, items, newest: revision };
}

/** Applies a range read. Returns null unless its result matches exactly the state's keys with that prefix. */
function readEntries(state: ModelState, operation: OperationOf<'entries'>): ModelState | null {
  const { outcome, revision } = operation;
  if (outcome !== 'ok') return state;
  if (differencesTo(state, operation).length > 0 || (revision ?? state.newest) < state.newest) return null;
  return revision === null ? state : { ...state, newest: revision };
}

/** The keys in which the operation's result differs from the state. */
export function differencesTo(
  { items }: ModelState,
  { key: prefix, output }: OperationOf<'entries'>,
): readonly string[] {
  const read = new Map((output ?? []).map((item) => [item.key, item]));
  const differences: string[] = [];
  for (const [key, item] of items) {
    if (!key.startsWith(prefix)) continue;
    const found = read.get(key);
    const isSame = found?.value === item.value && (found.revision ?? item.revision) === item.revision;
    if (!isSame) differences.push(key);
    read.delete(key);
  }
  return [...differences, ...read.keys()];
}

function lockOf({ locks }: ModelState, name: string): ModelLock {
  return locks.get(name) ?? FREE;
}

function withLock(state: ModelState, name: string, lock: ModelLock): ModelState {
  return lock === lockOf(state, name) ? state : { ...state, locks: new Map(state.locks).set(name, lock) };
}

/** Serializes a state without `newest`, so that states that differ only in their revision compare equal. */
export function contentOf({ items, locks }: ModelState): string {
  const sorted = <T>(map: ReadonlyMap<string, T>): [string, T][] =>
    [...map].sort(([one], [other]) => (one < other ? -1 : 1));
  const numbered = sorted(items).map(([key, { state, revision, version }]) => [
    key,
    state,
    revision,
    version,
  ]);
  return JSON.stringify([numbered, sorted(locks)]);
}
