export { toFollow } from '../lessons.ts';

// S1, S2 and S5 are the servers of the paper's figure.

export function cutOff(s1: string, term: number): string {
  return (
    `This lesson reproduces Figure 8 of the Raft paper. ${s1} (this tab) is the leader in term ${term}. ` +
    'Next, it will be cut off and receive the write x=1.'
  );
}

export function cutOffAndWrite(s1: string): string {
  return `Cut off ${s1} and write`;
}

export function wasAnswered(outcome: string, s1: string): string {
  return `The write returned ${outcome} even though ${s1} was cut off.`;
}

export function entryAlone(s1: string): string {
  return `the entry to appear only in ${s1}’s log`;
}

export function partA(index: number, term: number, s1: string): string {
  return (
    `Entry ${index} from term ${term} is only in ${s1}’s log. The network is dropping entries on every ` +
    'link. The write returned “unknown”. This is part (a) of the figure.'
  );
}

export const tooSmall =
  'The limits in config.json do not allow an entry large enough to be sent in its own message.';

export function electAnother(one: string, other: string, s1: string): string {
  return (
    `${one} and ${other} no longer hear from ${s1}, so they will elect a new leader. That leader will ` +
    'append its own entry, which the network will drop.'
  );
}

export const letThemElect = 'Run the election';

export function otherLeader(one: string, other: string, index: number): string {
  return `${one} or ${other} to become leader and append an unreplicated entry ${index}`;
}

export function partB(s5: string, s2: string, index: number, term: number): string {
  return (
    `${s5} is the leader in term ${term}. It has a different entry ${index}, from term ${term}, which ` +
    `${s2} has not received. This is part (b).`
  );
}

export function comeBack(s1: string, s2: string, s5: string, index: number): string {
  return (
    `Next, ${s5} will be cut off and ${s1} will reconnect. ${s2} can vote for ${s1}, whose log is more ` +
    `up to date than its own. ${s1} will then replicate the old entry ${index} to ${s2}.`
  );
}

export function bringBack(s1: string): string {
  return `Reconnect ${s1}`;
}

export function toLeadAgain(s1: string): string {
  return `${s1} to be re-elected`;
}

export function answerOf(s2: string): string {
  return `a response from ${s2}`;
}

export function entryAt(index: number, s2: string): string {
  return `entry ${index} to reach ${s2}`;
}

export function toHear(s1: string, s2: string): string {
  return `${s1} to learn that ${s2} has the entry`;
}

/** `leads` is S1's current term, and `term` is the entry's term. */
export function partC(s1: string, leads: number, s2: string, index: number, term: number): string {
  return (
    `${s1} is the leader in term ${leads}. It knows that ${s2} now has entry ${index} from term ${term}. ` +
    `The network drops all later entries from ${s1} to ${s2}. This is part (c).`
  );
}

export function isCommitted(index: number): string {
  return `Entry ${index} is now stored on a majority: two of the three tabs. Is it committed?`;
}

export const yes = 'Yes';
export const no = 'No';

export function butOlderTerm(s1: string, s5: string, index: number): string {
  return (
    `Entry ${index} is from before ${s1}’s current term, and ${s5}’s last entry has a higher term. ${s5} ` +
    'could still be elected and overwrite it.'
  );
}

export function toCommitOrLeave(s1: string): string {
  return `${s1} to decide whether to commit the entry`;
}

export function committed(s1: string, commitIndex: number): string {
  return `${s1} has committed everything up to entry ${commitIndex}.`;
}

/** `otherTerm` is the term of S5's last entry. */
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
  return (
    `${s1} has committed nothing after entry ${commitIndex}. If ${s1} crashed now, ${s5} could be ` +
    `elected, because its log ends in term ${otherTerm} while ${s2}’s ends in term ${term}. ${s5} would ` +
    `then overwrite entry ${index}, even though a majority had stored it. This is part (d), which must ` +
    'never happen to a committed entry.'
  );
}

/** `index` and `term` identify S1's newest entry. */
export function ownTerm(s1: string, s2: string, index: number, term: number): string {
  return (
    `This is why a leader counts replicas only for entries from its current term. ${s1} has one: entry ` +
    `${index}, from term ${term}. Deliver it to ${s2}.`
  );
}

export function letThrough(index: number): string {
  return `Deliver entry ${index}`;
}

export function toCommit(s1: string): string {
  return `${s1} to commit`;
}

export function partE(s1: string, s2: string, commitIndex: number): string {
  return (
    `${s2} has stored it, so ${s1} commits entry ${commitIndex} along with all earlier entries. No tab ` +
    'can now be elected without that entry. This is part (e).'
  );
}

/** `otherTerm` is the term of S5's entry, and `now` is the leader's term. */
export function cannotLead(s5: string, index: number, otherTerm: number, now: number): string {
  return (
    `${s5} still has its own entry ${index}, from term ${otherTerm}. It can no longer be elected, ` +
    `because the other logs end in term ${now}. Heal the network.`
  );
}

export function follows(s5: string, leader: string | null, index: number, term: number): string {
  return (
    `${s5} now follows ${leader ?? 'no leader'}. Its entry ${index} was never committed, and has been ` +
    `replaced by the one from term ${term}. The write that returned “unknown” at the start took effect ` +
    'after all.'
  );
}
