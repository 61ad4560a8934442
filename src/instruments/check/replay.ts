import { show } from './describe.ts';
import { isOfRegister, type HistoryOperation } from './history/history.ts';
import type { KeyResult } from './linearizability.ts';
import { INITIAL, transition } from './history/models.ts';
import { namesIn } from './history/parts.ts';
import { StoreNames } from './store/names.ts';
import { EMPTY, step, type ModelState } from './store/state.ts';

/** Describes the state before and after one operation of an order. */
export interface Replayed {
  /** The operation's place in the order, from 0. */
  readonly position: number;
  readonly found: string;
  readonly left: string;
}

/** A value of more than twice this length is shown by its start and its end. */
const END_LENGTH = 40;
/** The maximum number of keys, and of holders of a lock, in one description. */
const MAX_LISTED = 10;

/**
 * Applies the operations of an order one by one, as the checker did, and describes those for which `isWanted` is true,
 * by id. Descriptions have a bounded length, because the state can grow with every operation.
 */
export function replay(
  { operations }: KeyResult,
  order: readonly HistoryOperation[],
  isWanted: (operation: HistoryOperation) => boolean,
): Map<number, Replayed> {
  const replayed = new Map<number, Replayed>();
  if (operations.every(isOfRegister)) {
    let value = INITIAL;
    for (const [position, operation] of order.filter(isOfRegister).entries()) {
      const found = value;
      value = transition(found, operation).next;
      if (isWanted(operation))
        replayed.set(operation.id, { position, found: showEnds(found), left: showEnds(value) });
    }
    return replayed;
  }
  // Drop each state after use. Showing an appended value makes a flat copy of it, which the state would keep.
  const states = statesAlong(order).reverse();
  for (const [position, operation] of order.entries()) {
    const before = states.pop() ?? EMPTY;
    if (!isWanted(operation)) continue;
    const found = describeState(before, operation);
    replayed.set(operation.id, { position, found, left: describeState(states.at(-1) ?? EMPTY, operation) });
  }
  return replayed;
}

function showEnds(value: string | null): string {
  if (value === null || value.length <= 2 * END_LENGTH) return show(value);
  // Do not show half of a surrogate pair.
  const start = value.slice(0, END_LENGTH).replace(/\p{Surrogate}$/u, '');
  const end = value.slice(-END_LENGTH).replace(/^\p{Surrogate}/u, '');
  return `${show(start)}…${show(end)} (length ${value.length})`;
}

function listed<T>(items: readonly T[], describe: (item: T) => string): string[] {
  const shown = items.slice(0, MAX_LISTED).map((item) => describe(item));
  return items.length > MAX_LISTED ? [...shown, `and ${items.length - MAX_LISTED} more`] : shown;
}

/**
 * The model's state before, between and after the operations. If a write's revision is unknown, this backtracks over
 * the candidates until the whole order is valid.
 */
function statesAlong(order: readonly HistoryOperation[]): ModelState[] {
  const names = new StoreNames(order, true);
  const states = [EMPTY];
  /** For each state, the successor states that have not been tried yet. */
  const untried: ModelState[][] = [];
  while (states.length <= order.length) {
    const state = states.at(-1);
    const operation = order[states.length - 1];
    if (state === undefined || operation === undefined) return [];
    untried[states.length - 1] ??= names
      .guessesFor(operation)
      .flatMap((guess) => step(state, operation, names, guess) ?? []);
    const next = untried[states.length - 1]?.pop();
    if (next === undefined) untried.length = states.length - 1;
    if (next === undefined) states.pop();
    else states.push(next);
  }
  return states;
}

/** Describes only the keys and locks that the operation uses. */
function describeState({ items, locks }: ModelState, operation: HistoryOperation): string {
  const { keys, locks: named } = namesIn(operation);
  const read =
    operation.f === 'entries' ? [...items.keys()].filter((key) => key.startsWith(operation.key)) : [];
  const parts = listed(
    [...new Set([...keys, ...read])],
    (key) => `${showEnds(key)}: ${showEnds(items.get(key)?.value ?? null)}`,
  );
  for (const name of new Set(named)) {
    const holders = locks.get(name)?.holders ?? [];
    const tokens = listed(holders, ({ token }) => String(token ?? 'unknown')).join(', ');
    parts.push(`${showEnds(name)} ${holders.length === 0 ? 'free' : `held with token ${tokens}`}`);
  }
  return parts.length === 0 ? 'nothing' : parts.join(', ');
}
