export const notOneLeader = 'the members do not agree on a leader';
export const logsDiffer = 'the logs have not converged';
export const inPreVote = 'in a pre-vote';
export const allSilent = 'No member is reporting its state.';

export function silent(names: readonly string[]): string {
  return `no report from ${names.join(', ')}`;
}

/** `state`: a role, or why the member has none now. */
export function member(
  name: string,
  state: string,
  isPaused: boolean,
  { term, last, committed }: { readonly term: number; readonly last: number; readonly committed: number },
): string {
  return `${name}: ${state}${isPaused ? ', paused' : ''}, term ${term}, log up to ${last}, committed up to ${committed}`;
}
