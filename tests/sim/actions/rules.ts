import type { ActionScope } from '../../../src/rooms/library/actions/index.ts';
import type { Entry } from '../../../src/rooms/library/index.ts';

/** The rules of the workload's app. Actions and transactions run them on the cluster, and the ledger on its model. */

export const RULED = 'rule/';
export const COUNTER = `${RULED}counter`;
export const SEATS = `${RULED}seat/`;
export const NOTES = `${RULED}notes/`;
const ACCOUNTS = `${RULED}account/`;
const CELLS = `${RULED}cell/`;
const RINGS = `${RULED}rings`;
/** The action of this timer throws. */
export const FAILING_TIMER = 'failing';
/** The code of the error with which a rule rejects a call. */
export const REJECTED = 'rejected';
const SEAT_COUNT = 2;
const OPENING_BALANCE = 3;

/** One call of a rule. */
export type RuleCall = { readonly id: string } & (
  | { readonly kind: 'count' | 'audit' | 'sit' }
  /** Increments the counter, and also reads its revisions and version. */
  | { readonly kind: 'save' }
  /** Reads `cells` keys in sequence, and writes them all. */
  | { readonly kind: 'fill'; readonly cells: number }
  | { readonly kind: 'transfer'; readonly from: number; readonly to: number; readonly amount: number }
  | { readonly kind: 'stand'; readonly reverse: boolean }
  | { readonly kind: 'note'; readonly list: string }
  /** Sets or replaces a timer, or cancels it if there is no delay. The timer calls `ring` with the id of this call. */
  | { readonly kind: 'arm'; readonly timer: string; readonly delayMs: number | null }
  | { readonly kind: 'ring'; readonly timer: string }
);

interface KeysRead {
  readonly prefix: string;
  readonly limit?: number;
  readonly reverse?: boolean;
}

type Found = readonly (readonly [key: string, value: string])[];

/** The outcome of a rule. In `writes`, null deletes a key. A rejection writes nothing. */
export interface RuleDecision {
  readonly result: string;
  readonly writes: Readonly<Record<string, string | null>>;
  readonly isRejected?: true;
}

/** The keys or the range that a rule reads. */
export function readsOf(deed: RuleCall): readonly string[] | KeysRead {
  switch (deed.kind) {
    case 'count':
    case 'save':
      return [COUNTER];
    case 'transfer':
      return [`${ACCOUNTS}${deed.from}`, `${ACCOUNTS}${deed.to}`];
    case 'fill':
      return cellsOf(deed);
    case 'audit':
      return { prefix: ACCOUNTS };
    case 'sit':
      return { prefix: SEATS };
    case 'stand':
      return { prefix: SEATS, limit: 1, reverse: deed.reverse };
    case 'note':
      return [deed.list];
    case 'arm':
      return [];
    case 'ring':
      return [RINGS];
  }
}

/** Applies a rule to the entries that it read. The result includes those entries, so any stale read changes it. */
export function decide(deed: RuleCall, found: Found): RuleDecision {
  const result = JSON.stringify(found);
  const values = new Map(found);
  const plus = (key: string, amount: number, absent = 0): Record<string, string> => ({
    [key]: String(Number(values.get(key) ?? absent) + amount),
  });
  const rejection = { result, writes: {}, isRejected: true } as const;
  switch (deed.kind) {
    case 'count':
    case 'save':
      return { result, writes: plus(COUNTER, 1) };
    case 'transfer': {
      const writes = {
        ...plus(`${ACCOUNTS}${deed.from}`, -deed.amount, OPENING_BALANCE),
        ...plus(`${ACCOUNTS}${deed.to}`, deed.amount, OPENING_BALANCE),
      };
      return Object.values(writes).some((balance) => Number(balance) < 0) ? rejection : { result, writes };
    }
    case 'sit':
      return found.length < SEAT_COUNT ? { result, writes: { [SEATS + deed.id]: 'taken' } } : rejection;
    case 'stand':
      return found[0] === undefined ? rejection : { result, writes: { [found[0][0]]: null } };
    case 'note':
      return { result, writes: { [deed.list]: `${values.get(deed.list) ?? ''}${deed.id} ` } };
    case 'fill':
      return { result, writes: Object.fromEntries(cellsOf(deed).map((key) => [key, deed.id])) };
    case 'ring':
      return deed.timer === FAILING_TIMER
        ? { ...rejection, result: deed.id }
        : { result, writes: plus(RINGS, 1) };
    case 'audit':
    case 'arm':
      return { result, writes: {} };
  }
}

function cellsOf({ cells }: { readonly cells: number }): string[] {
  return Array.from({ length: cells }, (_, at) => `${CELLS}${at}`);
}

export async function readIn(
  tx: Pick<ActionScope<string>, 'get' | 'entries'>,
  deed: RuleCall,
): Promise<Entry<string>[]> {
  const reads = readsOf(deed);
  if ('prefix' in reads) return tx.entries(reads);
  const entries: (Entry<string> | null)[] = [];
  if (deed.kind === 'fill') for (const key of reads) entries.push(await tx.get(key));
  else entries.push(...(await Promise.all(reads.map((key) => tx.get(key)))));
  return entries.filter((entry) => entry !== null);
}
