/**
 * The rule of fair shares, for a full room of the server and for a full member. It returns who loses a place to the newcomer:
 * the newest one of the group with the most places. So one group cannot lock out the others. That group must keep as many
 * places as the newcomer's gets, or the two would take turns. Null: nobody does. `holders` has the oldest first.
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
