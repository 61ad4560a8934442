import { duration } from '../words.ts';
export { toFollow } from '../words.ts';

export function noLeader(writer: string): string {
  return `ABD is another algorithm that keeps a value on several tabs. ABD has no leader and no log: each copy has a tag, which tells how new it is. In phase 1, an ABD writer asks a majority for their tags. In phase 2, ABD stores the value with a higher tag on a majority. First, ${writer} writes with each algorithm while nothing is broken.`;
}

export const writeWithBoth = 'Write with both';
export const writeWithRaft = 'The write with Raft';
export const writeWithAbd = 'The write with ABD';

/** `raft`, `abd`: how long each took, in milliseconds. */
export function took(raft: number, abd: number): string {
  return `Raft took ${duration(raft)} to commit x=1 in its log. ABD took ${duration(abd)} for both phases, and x=1 has a tag now.`;
}

export function whichFirst(leader: string, writer: string): string {
  return `Next, the leader, ${leader}, will be cut off. At the same moment ${writer} will write with each algorithm. Which one is done first?`;
}

export function butNeedsLeader(leader: string): string {
  return `Each write of Raft needs a leader, and ${leader} cannot be reached.`;
}

export const bothAtOnce = 'Both at once';
export const butOneWaits =
  'ABD needs only a majority, which is still there. Raft also needs a leader, so it must wait for an election.';
export const newLeader = 'the new leader to be known here';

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
  return `${leader} is still cut off. Let it write with each algorithm, too.`;
}

export function writeAt(leader: string): string {
  return `Write at ${leader}`;
}

export function couldWrite(leader: string): string {
  return `${leader} could write, though it is cut off.`;
}

/** `raft`, `abd`: the outcome of each. */
export function neither(raft: string, abd: string): string {
  return `Raft says ${raft}, and ABD says ${abd}. Without a majority neither can confirm a write.`;
}

export const noLog =
  'ABD never waits for an election, but it has no log. Its values can only be read and written. Raft has one order for all writes, so it can also change several keys at once, or only if a key has a certain value.';

export function follows(name: string, leader: string | null, term: number): string {
  return `${name} follows ${leader ?? 'nobody'} in term ${term}.`;
}
