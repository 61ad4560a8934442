import { isOfRegister, type HistoryOperation, type RegisterCall, type StoreOperation } from './history.ts';
import { keyOf } from './store-request.ts';

/** A partition of the history that operations in other partitions cannot affect. */
export type Part =
  | { readonly kind: 'register'; readonly key: string; readonly operations: readonly RegisterCall[] }
  /** Locks, and keys that are read or changed together. */
  | {
      readonly kind: 'store';
      readonly keys: readonly string[];
      readonly locks: readonly string[];
      readonly operations: readonly HistoryOperation[];
    };

/**
 * Divides a history into parts. Each key and each lock is a separate part, unless an operation joins it with others. A
 * transaction joins all keys and locks that it uses, and `entries` joins all keys with its prefix.
 */
export function partsOf(operations: readonly HistoryOperation[]): Part[] {
  const others = operations.filter((operation) => !isOfRegister(operation));
  const names = others.length === 0 ? null : joinNames(operations, others);
  const registers = new Map<string, RegisterCall[]>();
  const stores = new Map<string, HistoryOperation[]>();
  for (const operation of operations) {
    const joined = names?.groupOf(firstName(operation)) ?? null;
    if (joined !== null) addTo(stores, joined, operation);
    else if (isOfRegister(operation)) addTo(registers, operation.key, operation);
  }
  return [
    ...[...registers].map(([key, list]): Part => ({ kind: 'register', key, operations: list })),
    ...[...stores.values()].map((list): Part => {
      const named = list.map(namesIn);
      const keys = [...new Set(named.flatMap((one) => one.keys))].sort();
      const locks = [...new Set(named.flatMap((one) => one.locks))].sort();
      return { kind: 'store', keys, locks, operations: list };
    }),
  ];
}

/** The maximum number of keys, and of locks, that a title lists by name. */
const MAX_NAMED = 3;

/** A human-readable title that lists the part's keys and locks. */
export function titleOf(part: Part): string {
  if (part.kind === 'register') return titleOfNames('key', [part.key]);
  const named = [titleOfNames('lock', part.locks), titleOfNames('key', part.keys)].filter(
    (title) => title !== '',
  );
  return named.length === 0 ? 'no key' : named.join(' with ');
}

function titleOfNames(what: string, names: readonly string[]): string {
  if (names.length === 0) return '';
  const shown = names.slice(0, MAX_NAMED).map((name) => JSON.stringify(name));
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return `${what}${names.length === 1 ? '' : 's'} ${shown.join(', ')}${more}`;
}

function addTo<T>(lists: Map<string, T[]>, name: string, item: T): void {
  const list = lists.get(name);
  if (list === undefined) lists.set(name, [item]);
  else list.push(item);
}

function joinNames(operations: readonly HistoryOperation[], others: readonly StoreOperation[]): JoinedNames {
  const names = new JoinedNames();
  for (const operation of others) {
    const { keys, locks } = namesIn(operation);
    names.join([firstName(operation), ...keys.map(nameOfKey), ...locks.map(nameOfLock)]);
  }
  const prefixes = new Set(others.flatMap(({ f, key }) => (f === 'entries' ? [key] : [])));
  if (prefixes.size === 0) return names;
  const keys = new Set(operations.flatMap((operation) => namesIn(operation).keys));
  for (const prefix of prefixes)
    names.join([nameOfPrefix(prefix), ...[...keys].filter((key) => key.startsWith(prefix)).map(nameOfKey)]);
  return names;
}

export const nameOfKey = (key: string): string => `key ${key}`;
export const nameOfLock = (lock: string): string => `lock ${lock}`;
const nameOfPrefix = (prefix: string): string => `prefix ${prefix}`;

/** Returns one key, lock or prefix that the operation uses, by which its group can be looked up. */
function firstName(operation: HistoryOperation): string {
  if (isOfRegister(operation)) return nameOfKey(operation.key);
  if (operation.f === 'entries') return nameOfPrefix(operation.key);
  const { keys, locks } = namesIn(operation);
  const key = keys[0];
  const lock = locks[0];
  return key === undefined ? nameOfLock(lock ?? '') : nameOfKey(key);
}

/** The keys and locks that the operation reads or changes. */
export function namesIn(operation: HistoryOperation): {
  readonly keys: readonly string[];
  readonly locks: readonly string[];
} {
  if (isOfRegister(operation)) return { keys: [operation.key], locks: [] };
  const { f, key, input, output } = operation;
  if (f === 'entries') return { keys: (output ?? []).map((item) => item.key), locks: [] };
  if (f !== 'transact') return { keys: [], locks: [key] };
  const compared = input.if.flatMap((condition) => ('key' in condition ? [condition.key] : []));
  return {
    keys: [...compared, ...[...input.then, ...input.else].map(keyOf)],
    locks: input.if.flatMap((condition) => ('lock' in condition ? [condition.lock] : [])),
  };
}

/**
 * Disjoint sets of names (union-find). Each name points to the representative of its set, perhaps through other names.
 */
class JoinedNames {
  readonly #parents = new Map<string, string>();

  join(names: readonly string[]): void {
    const [first = ''] = names;
    for (const name of names) this.#parents.set(this.#top(name), this.#top(first));
  }

  /** The representative of the name's set, or null if the name was never passed to `join`. */
  groupOf(name: string): string | null {
    return this.#parents.has(name) ? this.#top(name) : null;
  }

  #top(name: string): string {
    let top = name;
    for (
      let parent = this.#parents.get(top);
      parent !== undefined && parent !== top;
      parent = this.#parents.get(top)
    )
      top = parent;
    if (top !== name) this.#parents.set(name, top);
    return top;
  }
}
