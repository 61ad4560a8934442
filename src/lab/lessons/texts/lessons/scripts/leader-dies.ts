import { duration, listed } from '../words.ts';

export function whatHappens(victim: string, handed: string): string {
  return `${victim} is the leader, and every write goes through it. ${handed}It tells the others all the time that it is alive. What happens if its tab dies?`;
}

/** Goes before the sentence about the leader's signs of life. */
export function handedOver(self: string): string {
  return `${self} has just handed over, so that this tab can keep watching. `;
}

export const nobodyWrites = 'Nobody can write any more';
export const butLeaderAgain =
  'Two of the three tabs are left, and they are a majority. So they can elect a new leader, which takes the writes.';
export const anotherLeads = 'Another tab becomes the leader';
export const anotherLeader = 'another leader';
export const butTimers =
  'Nobody can know whether a silent tab will return. So the others wait only until their election timers run out.';

export function allWait(victim: string): string {
  return `All wait for ${victim}`;
}

export function elected(
  victim: string,
  { name, term, voters, ms }: { name: string; term: number; voters: readonly string[]; ms: number },
): string {
  return `${victim} fell silent. Followers that hear no leader for a while ask for votes. ${name} got the vote of ${listed(voters)} and its own: two of three, a majority. ${name} has been the leader since, ${duration(ms)} after the death of ${victim}. Each election has a number, which is called its term: this one is term ${term}.`;
}

export const isEnough = 'Two of the three tabs are left. Is that enough to write?';
export const write = 'Write x=1';

export function written(index: number, held: readonly string[]): string {
  return `It is: entry ${index} is on the disks of ${listed(held)}. Two of three are a majority, so the entry is committed.`;
}

export function missed(victim: string): string {
  return `${victim} has missed that write. Its disk has kept its log, so it can start again from there.`;
}

export function restart(victim: string): string {
  return `Restart ${victim}`;
}

export function toHave(victim: string, index: number): string {
  return `${victim} to have entry ${index}`;
}

export function caughtUp(victim: string, leader: string | null, index: number): string {
  return `${victim} is a follower of ${leader ?? 'nobody'} now. The leader sent it entry ${index}, which it had missed.`;
}
