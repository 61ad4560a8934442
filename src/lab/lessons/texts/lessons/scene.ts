export const notOneLeader = 'not all follow the same leader yet';
export const logsDiffer = 'the logs are not the same everywhere yet';
export const inPreVote = 'in a pre-vote';
export const allSilent = 'No member tells how it stands.';

export function silent(names: readonly string[]): string {
  return `${names.join(', ')} tells nothing`;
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
