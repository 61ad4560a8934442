import { createMark } from '../../../tab/data/writes/tracking-symbols.ts';
import type { Bundle, ReadObject, ReadValue, WrittenValue } from './history.ts';

/**
 * Returns one object that stands for `members`, which share a prefix. A loop such as `sum = { ...sum, ...next }` adds a
 * mark in each round, so it would take quadratic time if writes did not replace those marks with a bundle's. The
 * history records a bundle like a merge that was written and read back.
 */
export function bundleOf(members: readonly ReadObject[], time: number): Bundle {
  const {
    owner: { key, prefix },
    part,
  } = members.reduce((_, last) => last);
  const write: WrittenValue = { key, prefix, time, root: null, objects: [], state: 'bundle', readAt: time };
  const written = {
    owner: write,
    part,
    given: Object.keys(part.value),
    removed: [],
    origins: members,
    replaced: undefined,
    isRewrite: false,
    isImported: false,
  };
  write.objects.push(written);
  const owner: ReadValue = { key, prefix, objects: new Map(), isLossy: false, write, fate: 'kept' };
  return { owner, part, unknown: [], mark: createMark(), written };
}
