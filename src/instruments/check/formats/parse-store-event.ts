import { EventError } from '../history/event-error.ts';
import type { HistoryEvent, StoreRequest } from '../history/history.ts';
import type {
  RequestedChange,
  StoreCondition,
  StoreItem,
  StoreLockParameters,
  StoreTransaction,
} from '../history/store-request.ts';

const CONDITION = '{key, value}, {key, revision}, {key, version} or {lock, token}';
const CHANGE = '{put, value} or {delete}';
const ITEM = '{key, value} or {key, value, revision}';
const TOKEN = 'value: expected a token, which is a positive integer';

/**
 * Checks the value of an event that concerns a lock or several keys. `value` is null if the event has none. Throws an
 * `EventError`.
 */
export function requestOf(
  f: StoreRequest['f'],
  type: HistoryEvent['type'],
  value: unknown,
  applied: boolean,
): StoreRequest {
  const isCall = type === 'invoke';
  switch (f) {
    case 'transact':
      if (value === null && !isCall) return { f, value };
      return { f, value: transactionOf(value) };
    case 'entries':
      if (type === 'ok') return { f, value: itemsOf(value) };
      if (value !== null) throw new EventError('value: expected null');
      return { f, value };
    case 'acquire':
      if (type !== 'ok') return { f, value: value === null ? null : wishOf(value) };
      if (applied) return { f, value: tokenOf(value) };
      if (value !== null) throw new EventError('value: expected null, because the lock was not available');
      return { f, value };
    case 'release':
    case 'lose':
      return { f, value: value === null && !isCall ? null : tokenOf(value) };
  }
}

function transactionOf(value: unknown): StoreTransaction {
  if (!isRecord(value) || !hasOnly(value, ['if', 'then', 'else']))
    throw new EventError('value: expected {if, then, else}, each a list');
  return {
    if: listOf('value.if', value['if'] ?? [], CONDITION, conditionOf),
    then: listOf('value.then', value['then'] ?? [], CHANGE, changeOf),
    else: listOf('value.else', value['else'] ?? [], CHANGE, changeOf),
  };
}

/** Parses an array by calling `read` on each element. Throws an `EventError` if `read` returns null for any of them. */
function listOf<T>(
  name: string,
  value: unknown,
  expected: string,
  read: (part: Record<string, unknown>) => T | null,
): T[] {
  if (!Array.isArray(value)) throw new EventError(`${name}: expected a list of ${expected}`);
  return value.map((part: unknown, at) => {
    const found = isRecord(part) ? read(part) : null;
    if (found === null) throw new EventError(`${name}[${at}]: expected ${expected}`);
    return found;
  });
}

function conditionOf(part: Record<string, unknown>): StoreCondition | null {
  const { key, value, revision, version, lock, token } = part;
  if (typeof lock === 'string')
    return isCount(token) && hasOnly(part, ['lock', 'token']) ? { lock, token } : null;
  if (typeof key !== 'string' || Object.keys(part).length !== 2) return null;
  if (value === null || typeof value === 'string') return { key, value };
  if (isCount(revision)) return { key, revision };
  return isCount(version) ? { key, version } : null;
}

function changeOf(part: Record<string, unknown>): RequestedChange | null {
  const { put, value, delete: deleted } = part;
  if (typeof put === 'string' && typeof value === 'string' && hasOnly(part, ['put', 'value']))
    return { put, value };
  return typeof deleted === 'string' && hasOnly(part, ['delete']) ? { delete: deleted } : null;
}

function itemsOf(value: unknown): StoreItem[] {
  const items = listOf('value', value, ITEM, itemOf);
  const keys = new Set<string>();
  for (const { key } of items) {
    if (keys.has(key)) throw new EventError(`value: the key ${JSON.stringify(key)} appears twice`);
    keys.add(key);
  }
  return items;
}

/** Parses one entry of a range read. Extra fields are allowed, because the library's results include some. */
function itemOf({ key, value, revision }: Record<string, unknown>): StoreItem | null {
  if (typeof key !== 'string' || typeof value !== 'string') return null;
  if (revision === undefined) return { key, value };
  return isCount(revision) ? { key, value, revision } : null;
}

function wishOf(value: unknown): StoreLockParameters {
  const { mode = 'exclusive', ifAvailable = false, steal = false } = isRecord(value) ? value : {};
  if (
    !isRecord(value) ||
    !hasOnly(value, ['mode', 'ifAvailable', 'steal']) ||
    (mode !== 'exclusive' && mode !== 'shared') ||
    typeof ifAvailable !== 'boolean' ||
    typeof steal !== 'boolean'
  )
    throw new EventError(
      'value: expected null or {mode, ifAvailable, steal}, where mode is "exclusive" or "shared"',
    );
  return { mode, ifAvailable, steal };
}

function tokenOf(value: unknown): number {
  if (!isCount(value) || value === 0) throw new EventError(TOKEN);
  return value;
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function hasOnly(value: Record<string, unknown>, names: readonly string[]): boolean {
  return Object.keys(value).every((name) => names.includes(name));
}
