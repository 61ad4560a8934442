import { createMark } from '../../../tab/data/writes/tracking-symbols.ts';
import type { Bundle, ReadObject, ReadValue, WrittenValue } from './history.ts';
import { arrivedIn } from './read-backs.ts';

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
    given: new Set(Object.keys(part.value)),
    removed: [],
    origins: members,
    replaced: undefined,
    isRewrite: false,
    template: undefined,
  };
  write.objects.push(written);
  const owner: ReadValue = {
    key,
    prefix,
    objects: new Map(),
    isLossy: false,
    isLate: false,
    write,
    fate: 'kept',
  };
  const arrived = arrivedIn(written, () => true);
  return { owner, part, unknown: new Map(), arrived, shown: new Set(), mark: createMark(), written };
}
