import { contains, type KeyScope } from '../../../node/contract/key-scope.ts';

/** A letter, a combining mark or a digit. With `$`, the V8 of Node 26 would miss one that takes two code units. */
const NAME_CHARACTER = /[\p{L}\p{M}\p{N}]/u;

/**
 * Returns the keys that an entry of `read` grants. An entry that ends in a letter or digit names a key, so `table/1`
 * grants that key and those under `table/1/`, but not `table/12`. Any other entry is a prefix.
 */
export function scopesOfRead(entry: string): KeyScope[] {
  const last = Array.from(entry.slice(-2)).at(-1) ?? '';
  return NAME_CHARACTER.test(last) ? [{ key: entry }, { prefix: `${entry}/` }] : [{ prefix: entry }];
}

/** Whether an entry of `read` grants every key of another entry, for every guest. */
export function readCovers(outer: string, right: 'read' | 'readOwn', inner: string): boolean {
  const granted = scopesOfRead(outer);
  const wanted = right === 'read' ? scopesOfRead(inner) : [{ prefix: inner }];
  return wanted.every((scope) => granted.some((each) => contains(each, scope)));
}
