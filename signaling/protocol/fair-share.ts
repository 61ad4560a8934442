/**
 * Chooses which current guest (a holder) to evict for a newcomer when a signaling room or a member is at capacity. It
 * picks the newest holder in the largest group, so that one group cannot lock out the others. Returns null if that
 * group would end up smaller than the newcomer's, because the two would then keep evicting each other. `holders` is
 * sorted oldest first.
 */
export function whoMakesRoom<T, Group>(
  holders: readonly T[],
  groupOf: (holder: T) => Group,
  newcomersGroup: Group,
): T | null {
  const places = new Map<Group, number>();
  const placesOf = (group: Group): number => places.get(group) ?? 0;
  for (const group of holders.map(groupOf)) places.set(group, placesOf(group) + 1);
  const most = Math.max(...places.values());
  if (most - 1 < placesOf(newcomersGroup) + 1) return null;
  return holders.findLast((holder) => placesOf(groupOf(holder)) === most) ?? null;
}
