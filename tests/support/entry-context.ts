import type { EntryContext } from '../../src/core/kv/draft.ts';
import { LEVEL } from '../../src/core/cluster-version.ts';

/** As if the machine applied this entry. All sessions live, unless others are given. */
export function entryAt(revision: number, level = LEVEL, sessions?: readonly number[]): EntryContext {
  return { level, revision, hasSession: (id) => sessions?.includes(id) ?? true };
}
