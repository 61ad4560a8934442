export const noMembers = 'No members are known yet.';

/** `state`: of the link to it. `isFull`: the cluster has no room for another member. */
export function stranger(state: string, isFull: boolean): string {
  if (isFull)
    return `A tab for which the cluster has no room: ${state === 'connected' ? 'it observes' : state}`;
  return `A tab that is not a member yet: ${state === 'connected' ? 'connected, waiting to be added' : state}`;
}
