import { duration } from '../lessons.ts';
export { toFollow } from '../lessons.ts';

export function noLeader(writer: string): string {
  return (
    'ABD is another algorithm for replicating a value. ABD has no leader and no log: each replica stores ' +
    'its value with a version tag. In phase 1, an ABD writer asks a majority for their tags. In phase 2, ' +
    `ABD stores the value on a majority with a higher tag. First, ${writer} will write with both ` +
    'algorithms on a healthy network.'
  );
}

export const writeWithBoth = 'Write with both';
export const writeWithRaft = 'The Raft write';
export const writeWithAbd = 'The ABD write';

/** `raft`, `abd`: how long each took, in milliseconds. */
export function took(raft: number, abd: number): string {
  return `Raft took ${duration(raft)} to commit x=1 to its log. ABD took ${duration(abd)} for both phases, and x=1 now has a tag.`;
}

export function whichFirst(leader: string, writer: string): string {
  return (
    `Next, the leader, ${leader}, will be cut off. At the same time, ${writer} will write with both ` +
    'algorithms. Which one will finish first?'
  );
}

export function butNeedsLeader(leader: string): string {
  return `Every Raft write needs a leader, and ${leader} is unreachable.`;
}

export const bothAtOnce = 'Both at once';
export const butOneWaits =
  'ABD needs only a majority, which is still available. Raft also needs a leader, so it must wait for an election.';
export const newLeader = 'this tab to discover the new leader';

/** `raft`, `abd`: how long each took, in milliseconds. */
export function whyLonger(
  raft: number,
  abd: number,
  writer: string,
  mate: string,
  elected: { readonly name: string; readonly term: number },
): string {
  return `ABD took ${duration(abd)}, because ${writer} and ${mate} are a majority. Raft took ${duration(raft)}, because it first had to elect a leader: ${elected.name}, in term ${elected.term}.`;
}

export function stillCutOff(leader: string): string {
  return `${leader} is still cut off. Try both algorithms there too.`;
}

export function writeAt(leader: string): string {
  return `Write at ${leader}`;
}

export function couldWrite(leader: string): string {
  return `${leader} completed a write even though it is cut off.`;
}

/** `raft`, `abd`: the outcome of each. */
export function neither(raft: string, abd: string): string {
  return `Raft returns ${raft}, and ABD returns ${abd}. Neither can complete a write without a majority.`;
}

export const noLog =
  'ABD never waits for an election, but it has no log. Its registers support only reads and writes. ' +
  'Raft puts all writes in a single order, so it also supports transactions and compare-and-swap.';

export function follows(name: string, leader: string | null, term: number): string {
  return `${name} follows ${leader ?? 'no leader'} in term ${term}.`;
}
