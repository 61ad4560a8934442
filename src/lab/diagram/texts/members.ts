export const noMembers = 'No members are known yet.';

/** `state`: of the link to it. `isFull`: the cluster has no room for another member. */
export function stranger(state: string, isFull: boolean): string {
  if (isFull) return `Extra tab (the cluster is full): ${state === 'connected' ? 'observing' : state}`;
  return `Joining tab: ${state === 'connected' ? 'connected, waiting to be added' : state}`;
}
