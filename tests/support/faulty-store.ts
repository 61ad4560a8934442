import { createRandom, nextFraction, nextInteger, type Random } from '../../src/core/common/random.ts';
import type { HistoryOperation } from '../../src/instruments/check/history/history.ts';
import type { RequestedChange, StoreCondition } from '../../src/instruments/check/history/store-request.ts';
import {
  acquire,
  append,
  atRevision,
  cas,
  entries,
  failed,
  get,
  put,
  rejected,
  release,
  transact,
  unknown,
  type Call,
  type TimedCall,
} from './history-calls.ts';
import { after, EMPTY, isStoreLinearizableByBruteForce, type Store } from './store-brute-force.ts';

/** Like `after`, but for every operation: it expresses the writes of a register as transactions. */
function storesAfter(store: Store, operation: HistoryOperation, revision: number, isGuess = false): Store[] {
  const { f, key, input } = operation;
  if (f !== 'put' && f !== 'cas' && f !== 'append') return after(store, operation, revision, isGuess);
  const [expected, written = null] = typeof input === 'string' || input === null ? [undefined, input] : input;
  const value = f === 'append' ? `${store.items[key]?.value ?? ''}${written}` : written;
  const request = {
    if: expected === undefined ? [] : [{ key, value: expected }],
    then: [value === null ? { delete: key } : { put: key, value }],
    else: [],
  };
  return after(store, { ...operation, f: 'transact', input: request, output: null }, revision, isGuess);
}

/** The reference checker. It tries every order, every outcome that is unknown, and every revision that is unknown. */
export function hasValidOrder(operations: readonly HistoryOperation[]): boolean {
  return isStoreLinearizableByBruteForce(operations, storesAfter);
}

/** Whether `order` is itself a valid order of all successful operations. */
export function isValidOrder(
  order: readonly HistoryOperation[],
  operations: readonly HistoryOperation[],
): boolean {
  return (
    new Set(order).size === order.length &&
    operations.every((operation) => operation.outcome !== 'ok' || order.includes(operation)) &&
    order.every(({ call }, at) => order.slice(at).every((later) => later.return > call)) &&
    hasValidOrder(order.map((operation, at) => ({ ...operation, call: 2 * at, return: 2 * at + 1 })))
  );
}

const REGISTER = ['get', 'put', 'cas', 'append'] as const;
const KEYS = ['entries', 'entries', 'transact', 'transact'] as const;
const LOCKS = ['acquire', 'acquire', 'release', 'transact'] as const;
const WORKLOADS = [
  [...REGISTER, ...KEYS],
  ['get', 'put', 'entries', 'entries'],
  KEYS,
  LOCKS,
  [...REGISTER, ...KEYS, ...LOCKS],
] as const;
const FAULTS = ['stale state', 'lost write', 'dirty write', 'wrong revision', 'wrong time'] as const;

/**
 * Draws the calls of a store's clients. A faulty store mishandles about two of them, which may or may not be
 * detectable. Some histories have all revisions, some have none, and some have a part of them.
 */
export function drawStoreCalls(seed: number, length: number, isFaulty: boolean): TimedCall[] {
  return new FaultyStore(createRandom(seed)).run(length, isFaulty ? 2 / length : 0);
}

class FaultyStore {
  readonly #workload: readonly Call['f'][];
  readonly #revisionRate: number;
  readonly #keys: readonly string[];
  readonly #past: Store[] = [EMPTY];
  /** The tokens that clients have learned. */
  readonly #grants: { name: string; token: number }[] = [];

  constructor(private readonly random: Random) {
    this.#workload = this.#pick(WORKLOADS);
    this.#revisionRate = this.#pick([0, 0.6, 0.6, 1]);
    this.#keys = this.#pick([
      ['a', 'a1'],
      ['a', 'a1', 'b'],
    ]);
  }

  run(length: number, faultRate: number): TimedCall[] {
    const unknownRate = this.#pick([0, 0.25, 0.5]);
    const overlap = this.#pick([0.5, 1.5, 3]);
    const calls: TimedCall[] = [];
    let store = EMPTY;
    for (let turn = 0; turn < length; turn += 1) {
      const fault = this.#chance(faultRate) ? this.#pick(FAULTS) : null;
      const seen = fault === 'stale state' ? this.#pick(this.#past) : store;
      const served = this.#serve(this.#request(seen), seen);
      let { call } = served;
      const { revision } = call.response;
      if (fault === 'wrong revision' && revision !== undefined)
        call = atRevision(Math.max(0, revision + this.#pick([-1, 1])), call);
      const isUnknown = call.f !== 'get' && call.f !== 'entries' && this.#chance(unknownRate);
      if (isUnknown) call = unknown(call);
      if (fault === 'dirty write') call = failed(call);
      const { value: token } = call.response;
      if (typeof token === 'number') this.#grants.push({ name: call.key, token });
      if (fault !== 'lost write' && !(isUnknown && this.#chance(0.3))) store = served.store;
      this.#past.push(store);
      const time = fault === 'wrong time' ? turn + this.#pick([-2.5, 2.5]) : turn;
      const from = time - nextFraction(this.random) * (isUnknown ? length : overlap);
      calls.push({ ...call, from, to: time + nextFraction(this.random) * overlap });
    }
    return calls;
  }

  #request(store: Store): Call {
    const key = this.#pick(this.#keys);
    switch (this.#pick(this.#workload)) {
      case 'get':
        return get(key, store.items[key]?.value ?? null);
      case 'put':
        return put(key, this.#pick(['1', '2', null]));
      case 'cas':
        return cas(key, this.#pick(['1', null]), this.#pick(['1', '2', null]));
      case 'append':
        return append(key, this.#pick(['1', '2', '']));
      case 'entries': {
        const prefix = this.#pick(['', '', 'a', 'a1']);
        const items = Object.entries(store.items)
          .filter(([name]) => name.startsWith(prefix))
          .map(([name, { value, revision }]) => ({
            key: name,
            value,
            ...(this.#chance(this.#revisionRate) && { revision }),
          }));
        return entries(prefix, ...items);
      }
      case 'transact': {
        const conditions = [0.7, 0.3].filter((rate) => this.#chance(rate)).map(() => this.#condition(store));
        return transact(conditions, this.#changes(0.6), this.#changes(0.15));
      }
      case 'acquire': {
        const mode = this.#pick(['shared', 'exclusive'] as const);
        const options = { mode, ifAvailable: true, steal: this.#chance(0.15) };
        return acquire(this.#lock(), store.revision + 1, options);
      }
      default: {
        const { name, token } = this.#grant();
        return release(name, token, this.#pick(['release', 'lose'] as const));
      }
    }
  }

  #serve(request: Call, store: Store): { call: Call; store: Store } {
    const { f, key, value, response } = request;
    const operation = { f, key, input: value, output: response.value ?? null, outcome: 'ok' };
    const [applied] = storesAfter(
      store,
      { ...operation, applied: true } as HistoryOperation,
      store.revision + 1,
      true,
    );
    const [reached = store] =
      applied === undefined
        ? storesAfter(store, { ...operation, applied: false } as HistoryOperation, store.revision + 1, true)
        : [applied];
    const next =
      f === 'acquire' && applied !== undefined ? { ...reached, revision: store.revision + 1 } : reached;
    const call = applied === undefined ? rejected({ ...request, response: {} }) : request;
    const hasRevision = (f === 'transact' || f === 'entries') && this.#chance(this.#revisionRate);
    return { call: hasRevision ? atRevision(next.revision, call) : call, store: next };
  }

  #condition(store: Store): StoreCondition {
    const key = this.#pick(this.#keys);
    const item = (this.#chance(0.7) ? store : this.#pick(this.#past)).items[key];
    if (this.#workload.includes('acquire') && this.#chance(0.6)) {
      const { name, token } = this.#grant();
      return { lock: name, token };
    }
    return this.#pick([
      { key, value: item?.value ?? null },
      { key, revision: item?.revision ?? 0 },
      { key, version: item?.version ?? 0 },
    ]);
  }

  #changes(rate: number): RequestedChange[] {
    return this.#keys
      .filter(() => this.#chance(rate))
      .map((key) => (this.#chance(0.3) ? { delete: key } : { put: key, value: this.#pick(['1', '2']) }));
  }

  /** A recent grant of a lock, or an invented one. */
  #grant(): { name: string; token: number } {
    return this.#grants.length === 0 ? { name: this.#lock(), token: 99 } : this.#pick(this.#grants.slice(-2));
  }

  /** One lock has the name of a key, which must not confuse the checker. */
  #lock(): string {
    return this.#chance(0.8) ? 'a' : 'job';
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[nextInteger(this.random, 0, choices.length - 1)] as T;
  }

  #chance(rate: number): boolean {
    return nextFraction(this.random) < rate;
  }
}
