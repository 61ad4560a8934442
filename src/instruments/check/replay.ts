import { show } from './describe.ts';
import { isOfRegister, type HistoryOperation, type RegisterCall } from './history/history.ts';
import type { KeyResult } from './linearizability.ts';
import { INITIAL, transition } from './history/models.ts';
import { namesIn } from './history/parts.ts';
import { StoreNames } from './store/names.ts';
import { EMPTY, step, type ModelState } from './store/state.ts';

/** Describes the state before and after one operation of an order. */
export interface Replayed {
  readonly found: string;
  readonly left: string;
}

/** Applies the operations of an order one by one, as the checker did. */
export function replay({ operations }: KeyResult, order: readonly HistoryOperation[]): Replayed[] {
  return operations.every(isOfRegister) ? replayRegister(order.filter(isOfRegister)) : replayStore(order);
}

function replayRegister(order: readonly RegisterCall[]): Replayed[] {
  let value = INITIAL;
  return order.map((operation) => {
    const found = value;
    value = transition(found, operation).next;
    return { found: show(found), left: show(value) };
  });
}

function replayStore(order: readonly HistoryOperation[]): Replayed[] {
  const states = statesAlong(order);
  return order.map((operation, position) => ({
    found: describeState(states[position] ?? EMPTY, operation),
    left: describeState(states[position + 1] ?? EMPTY, operation),
  }));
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
  const parts = [...new Set([...keys, ...read])].map(
    (key) => `${show(key)}: ${show(items.get(key)?.value ?? null)}`,
  );
  for (const name of new Set(named)) {
    const holders = locks.get(name)?.holders ?? [];
    const tokens = holders.map(({ token }) => token ?? 'unknown').join(', ');
    parts.push(`${show(name)} ${holders.length === 0 ? 'free' : `held with token ${tokens}`}`);
  }
  return parts.length === 0 ? 'nothing' : parts.join(', ');
}
