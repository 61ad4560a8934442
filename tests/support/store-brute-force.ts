import type { HistoryOperation } from '../../src/instruments/check/history/history.ts';
import type { RequestedChange, StoreCondition } from '../../src/instruments/check/history/store-request.ts';

/**
 * Keys and locks that do one operation at a time. Shares no code with src/instruments/check. `holders` without a token belong to
 * clients that do not know whether they have the lock.
 */
export interface Store {
  readonly revision: number;
  readonly items: Readonly<Record<string, { value: string; revision: number; version: number }>>;
  readonly holders: readonly { name: string; token: number | null; isShared: boolean }[];
  /** The tokens so far, by lock. */
  readonly tokens: readonly { name: string; token: number; isShared: boolean }[];
}

export const EMPTY: Store = { revision: 0, items: {}, holders: [], tokens: [] };

/** Tries every order that keeps real time, with every choice of what is unknown, and no configuration twice. */
export function isStoreLinearizableByBruteForce(
  operations: readonly HistoryOperation[],
  step = after,
): boolean {
  const numbers = new Set(
    Array.from(JSON.stringify(operations).matchAll(/"revision":(\d+)/g), ([, revision]) => Number(revision)),
  );
  const tried = new Set<string>();
  const search = (remaining: readonly HistoryOperation[], store: Store): boolean => {
    if (remaining.every(({ outcome }) => outcome === 'info')) return true;
    const configuration = JSON.stringify([remaining.map(({ id }) => id), store]);
    if (tried.has(configuration)) return false;
    tried.add(configuration);
    const isFound = remaining.some((next) => {
      if (remaining.some((other) => other.return < next.call)) return false;
      const rest = remaining.filter((other) => other !== next);
      return outcomesOf(store, next, numbers, step).some((reached) => search(rest, reached));
    });
    // A client that does not know of its lock may lose it at any moment.
    const unsure = store.holders.filter(({ token }) => token === null);
    return (
      isFound ||
      unsure.some((lost) =>
        search(remaining, { ...store, holders: store.holders.filter((other) => other !== lost) }),
      )
    );
  };
  return search(
    operations.filter(({ outcome }) => outcome !== 'fail'),
    EMPTY,
  );
}

/** The store after the operation, for each revision that its changes may get. Empty: it is not its turn. */
function outcomesOf(
  store: Store,
  operation: HistoryOperation,
  numbers: ReadonlySet<number>,
  step: typeof after,
): Store[] {
  const isKnown = operation.outcome === 'ok';
  if (isKnown && operation.revision !== null) return step(store, operation, operation.revision);
  // A revision that nobody names lies between two others.
  return [store.revision + 1e-6, ...numbers].flatMap((revision) =>
    revision > store.revision
      ? step(store, operation, revision, !isKnown || operation.revision === null)
      : [],
  );
}

export function after(store: Store, operation: HistoryOperation, revision: number, isGuess = false): Store[] {
  const { outcome, applied, key } = operation;
  const isKnown = outcome === 'ok';
  switch (operation.f) {
    case 'transact': {
      const holds = operation.input.if.every((condition) => isMet(store, condition));
      if (isKnown && holds !== applied) return [];
      return changed(store, holds ? operation.input.then : operation.input.else, revision, isGuess);
    }
    case 'entries': {
      if (!isKnown) return [store];
      const there = Object.entries(store.items).filter(([name]) => name.startsWith(key));
      const read = operation.output ?? [];
      const isSame = there.every(([name, item]) =>
        read.some(
          (one) =>
            one.key === name && one.value === item.value && (one.revision ?? item.revision) === item.revision,
        ),
      );
      if (!isSame || there.length !== read.length) return [];
      if (isGuess) return [store];
      return revision < store.revision ? [] : [{ ...store, revision }];
    }
    case 'acquire':
      return acquired(store, operation);
    case 'release':
    case 'lose': {
      const at = store.holders.findIndex(({ name, token }) => name === key && token === operation.input);
      return [{ ...store, holders: store.holders.filter((_, other) => other !== at) }];
    }
    case 'put':
      return changed(store, [{ put: key, value: String(operation.input) }], revision, isGuess);
    case 'get':
      return isKnown && (store.items[key]?.value ?? null) !== operation.output ? [] : [store];
    default:
      throw new Error(`${operation.f} is not drawn`);
  }
}

export function isMet({ items, holders }: Store, condition: StoreCondition): boolean {
  if ('lock' in condition)
    return holders.some(({ name, token }) => name === condition.lock && token === condition.token);
  const item = items[condition.key];
  if ('value' in condition) return (item?.value ?? null) === condition.value;
  if ('revision' in condition) return (item?.revision ?? 0) === condition.revision;
  return (item?.version ?? 0) === condition.version;
}

function changed(
  store: Store,
  changes: readonly RequestedChange[],
  revision: number,
  isGuess: boolean,
): Store[] {
  let items = { ...store.items };
  for (const change of changes) {
    if ('delete' in change)
      items = Object.fromEntries(Object.entries(items).filter(([key]) => key !== change.delete));
    else {
      const version = (store.items[change.put]?.version ?? 0) + 1;
      items[change.put] = { value: change.value, revision, version };
    }
  }
  if (JSON.stringify(items) === JSON.stringify(store.items)) {
    if (isGuess) return [store];
    return revision < store.revision ? [] : [{ ...store, revision }];
  }
  return revision <= store.revision ? [] : [{ ...store, items, revision }];
}

function acquired(store: Store, operation: Extract<HistoryOperation, { f: 'acquire' }>): Store[] {
  const { key: name, outcome, applied, output } = operation;
  const { mode = 'exclusive', steal = false } = operation.input ?? {};
  const isShared = mode === 'shared';
  const rivals = store.holders.filter((holder) => holder.name === name);
  if (outcome === 'ok' && !applied) return rivals.length > 0 ? [store] : [];
  if (!steal && !rivals.every((rival) => rival.isShared && isShared)) return [];
  const holders = steal ? store.holders.filter((holder) => holder.name !== name) : store.holders;
  if (outcome !== 'ok' || output === null)
    return [{ ...store, holders: [...holders, { name, token: null, isShared }] }];
  const isLate = store.tokens.some(
    (before) =>
      before.name === name &&
      (before.token > output || (before.token === output && !(before.isShared && isShared))),
  );
  if (isLate) return [];
  const granted = { name, token: output, isShared };
  return [{ ...store, holders: [...holders, granted], tokens: [...store.tokens, granted] }];
}
