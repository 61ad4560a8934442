export { toFollow } from '../words.ts';

// S1, S2 and S5 are the servers of the paper's figure.

export function cutOff(s1: string, term: number): string {
  return `This lesson plays a famous picture of the Raft paper. ${s1}, this tab, leads in term ${term}. Next, it will be cut off, and get the write x=1.`;
}

export function cutOffAndWrite(s1: string): string {
  return `Cut ${s1} off, and write`;
}

export function wasAnswered(outcome: string, s1: string): string {
  return `The write ended as ${outcome}, although ${s1} was cut off.`;
}

export function entryAlone(s1: string): string {
  return `the entry in the log of ${s1} alone`;
}

export function partA(index: number, term: number, s1: string): string {
  return `Entry ${index}, of term ${term}, is in the log of ${s1} only. The network lets no entry through, on any link. The write ended as “unknown”. That is part (a) of the figure.`;
}

export const tooSmall = 'With the limits of this config.json no entry is large enough to travel alone.';

export function electAnother(one: string, other: string, s1: string): string {
  return `${one} and ${other} no longer hear ${s1}, and elect a new leader. It begins with an entry of its own, which the network loses.`;
}

export const letThemElect = 'Let them elect';

export function otherLeader(one: string, other: string, index: number): string {
  return `a leader among ${one} and ${other}, with an entry ${index} that the other lacks`;
}

export function partB(s5: string, s2: string, index: number, term: number): string {
  return `${s5} leads in term ${term}. It has another entry ${index}, of term ${term}, which ${s2} does not have. That is part (b).`;
}

export function comeBack(s1: string, s2: string, s5: string, index: number): string {
  return `Next, ${s5} will be cut off, and ${s1} will come back. ${s2} can vote for ${s1}, because the log of ${s1} is newer than its own. Then ${s1} sends ${s2} the old entry ${index}.`;
}

export function bringBack(s1: string): string {
  return `Bring ${s1} back`;
}

export function toLeadAgain(s1: string): string {
  return `${s1} to lead again`;
}

export function answerOf(s2: string): string {
  return `an answer of ${s2}`;
}

export function entryAt(index: number, s2: string): string {
  return `entry ${index} at ${s2}`;
}

export function toHear(s1: string, s2: string): string {
  return `${s1} to hear that ${s2} has the entry`;
}

/** `leads`: the term of S1 now. `term`: that of the entry. */
export function partC(s1: string, leads: number, s2: string, index: number, term: number): string {
  return `${s1} leads in term ${leads}. It knows that ${s2} has entry ${index} of term ${term} now. The network loses all later entries from ${s1} to ${s2}. That is part (c).`;
}

export function isCommitted(index: number): string {
  return `Two of three tabs have entry ${index}, and that is a majority. Is it committed?`;
}

export const yes = 'Yes';
export const no = 'No';

export function butOlderTerm(s1: string, s5: string, index: number): string {
  return `Entry ${index} is older than the term of ${s1}, and the log of ${s5} ends with a later term. So ${s5} could still be elected, and would overwrite it.`;
}

export function toCommitOrLeave(s1: string): string {
  return `${s1} to commit the entry, or to leave it`;
}

export function committed(s1: string, commitIndex: number): string {
  return `${s1} has committed everything up to entry ${commitIndex}.`;
}

/** `otherTerm`: that of the last entry of S5. */
export function partD(
  {
    s1,
    s2,
    s5,
    index,
    term,
    otherTerm,
  }: Readonly<Record<'s1' | 's2' | 's5', string>> & Readonly<Record<'index' | 'term' | 'otherTerm', number>>,
  commitIndex: number,
): string {
  return `${s1} has committed nothing after entry ${commitIndex}. If ${s1} died now, ${s5} could become the leader, because its log ends with term ${otherTerm}, and that of ${s2} only with term ${term}. Then ${s5} would overwrite entry ${index}, although a majority had it. That is part (d), and it must never happen to a committed entry.`;
}

/** `index`, `term`: of the newest entry of S1. */
export function ownTerm(s1: string, s2: string, index: number, term: number): string {
  return `So a leader counts copies only for entries of its own term. ${s1} has one: entry ${index}, of term ${term}. Let it through to ${s2}.`;
}

export function letThrough(index: number): string {
  return `Let entry ${index} through`;
}

export function toCommit(s1: string): string {
  return `${s1} to commit`;
}

export function partE(s1: string, s2: string, commitIndex: number): string {
  return `${s2} has it too, so it is committed, and everything before it as well: ${s1} has committed up to entry ${commitIndex}. No tab that lacks that entry can still become the leader. That is part (e).`;
}

/** `otherTerm`: that of the entry of S5. `now`: that of the leader. */
export function cannotLead(s5: string, index: number, otherTerm: number, now: number): string {
  return `${s5} still has its own entry ${index}, of term ${otherTerm}. It can no longer become the leader, because the logs of the others end with term ${now}. Heal the network.`;
}

export function follows(s5: string, leader: string | null, index: number, term: number): string {
  return `${s5} follows ${leader ?? 'nobody'}. Its entry ${index} was never committed, and the one of term ${term} has taken its place. That is the write that ended as “unknown” at the beginning.`;
}
