export const noMembers = 'No members are known yet.';

/** Describes a tab that is not a member. `state` is its link state, and `isFull` means the member limit is reached. */
export function stranger(state: string, isFull: boolean): string {
  if (isFull) return `Extra tab (the cluster is full): ${state === 'connected' ? 'observing' : state}`;
  return `Joining tab: ${state === 'connected' ? 'connected, waiting to be added' : state}`;
}
