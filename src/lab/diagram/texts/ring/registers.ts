import type { Phases, Tagged } from '../../../node/contract.ts';
import { plural } from '../../../model/texts/format.ts';

export const phases = 'latest operation';
export const deleted = 'deleted';
/** Shown for a register that the replica may hold but has left out of its report. */
export const notKnown = '?';

export function tag({ counter, writer }: Tagged): string {
  return `${counter}·${writer}`;
}

/** Shown next to a value. */
export function namedTag(tagged: Tagged): string {
  return `tag ${tag(tagged)}`;
}

export function register(held: Tagged & { readonly key: string }): string {
  return `${held.key} is ${held.value ?? deleted}, with tag ${tag(held)}`;
}

/** Describes ABD's query phase. If `isLong` is true, includes the operation's kind and key. */
export function firstPhase({ kind, key, queried }: Phases, isLong: boolean): string {
  const step = queried.length === 0 ? 'Asking for tags' : `Got tags from ${queried.join(' ')}`;
  return isLong ? `${step} to ${kind} ${key}` : step;
}

export function secondPhase({ storing, stored, outcome }: Phases, isLong: boolean): string {
  const end = outcome === null || !isLong ? '' : ` → ${outcome}`;
  if (storing === null) {
    if (outcome === null) return 'Waiting for a majority';
    return `${outcome === 'ok' ? 'No write-back needed' : 'Stored nothing'}${end}`;
  }
  const what = isLong ? `the value as ${tag(storing)}` : tag(storing);
  return stored.length === 0 ? `Sent ${what}${end}` : `Stored ${what} on ${stored.join(' ')}${end}`;
}

/** The rows of a user's module. */
export const stored = 'Storage';
export const aboutStored = 'The newest keys in node.storage.';
export const nothingStored = 'Values in node.storage will appear here.';

export function storedKeys(count: number, hasMore: boolean): string {
  return hasMore ? `${count}+ keys` : plural(count, 'key');
}

export function storedValue(key: string, json: string): string {
  return `It stores ${json} under ${key}.`;
}
