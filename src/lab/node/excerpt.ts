import type { KeyValueMachine } from '../../core/kv/machine.ts';
import { nextTask } from '../../node/storage/tasks.ts';
import { firstAt } from '../../shared/base/first-at.ts';
import type { StatesExcerpt, StatesRow } from './contract.ts';

/** A search yields after this many keys (a few milliseconds), so that it does not block the node. */
const KEYS_AT_ONCE = 10_000;

/** The `limit` newest keys of a module's storage that contain `filter`, sorted. */
export function storageExcerpt(
  values: ReadonlyMap<string, string>,
  filter: string,
  limit: number,
  valueLength: number,
): StatesExcerpt {
  const matching = [...values].filter(([key]) => key.includes(filter));
  const rows = matching
    .slice(-limit)
    .map(([key, json]) => ({ key, begin: json.slice(0, valueLength), length: json.length }))
    .sort((one, other) => one.key.localeCompare(other.key, 'en', { numeric: true }));
  return { rows, matching: matching.length, total: values.size };
}

/**
 * The first `limit` keys that contain `filter`, sorted, with values truncated to `valueLength` characters. The result
 * reflects the state at the time of the call.
 */
export async function excerptOf(
  values: Pick<KeyValueMachine, 'size' | 'range' | 'view'>,
  filter: string,
  limit: number,
  valueLength: number,
): Promise<StatesExcerpt> {
  const rowOf = (key: string, value: string): StatesRow => ({
    key,
    begin: value.slice(0, valueLength),
    length: value.length,
  });
  if (filter === '') {
    const first = values.range({ from: '', to: null, limit, isReversed: false });
    return {
      rows: first.map(([key, { value }]) => rowOf(key, value)),
      matching: values.size,
      total: values.size,
    };
  }
  const found: { readonly key: string; readonly readValue: () => string }[] = [];
  let matching = 0;
  let total = 0;
  for (const [key, readValue] of values.view().keys()) {
    total += 1;
    if (total % KEYS_AT_ONCE === 0) await nextTask();
    if (!key.includes(filter)) continue;
    matching += 1;
    const last = found.at(-1);
    if (found.length === limit && last !== undefined && key > last.key) continue;
    const place = firstAt(found, (one) => one.key, key);
    found.splice(place, 0, { key, readValue });
    if (found.length > limit) found.pop();
  }
  return { rows: found.map(({ key, readValue }) => rowOf(key, readValue())), matching, total };
}
