import { duration, listed } from '../lessons.ts';

export function whatHappens(victim: string, handed: string): string {
  return (
    `${victim} is the leader, and every write goes through it. ${handed}The leader regularly tells its ` +
    'followers that it is alive. What happens if its tab crashes?'
  );
}

/** Inserted into `whatHappens`, before the sentence about heartbeats. */
export function handedOver(self: string): string {
  return `${self} has just transferred leadership so that this tab can keep watching. `;
}

export const nobodyWrites = 'Writes stop permanently';
export const butLeaderAgain =
  'The two remaining tabs are still a majority. They can elect a new leader to accept writes.';
export const anotherLeads = 'Another tab becomes the leader';
export const anotherLeader = 'a new leader';
export const butTimers =
  'The followers cannot know whether the leader will return. They wait only until their election timeouts expire.';

export function allWait(victim: string): string {
  return `The others wait for ${victim}`;
}

export function elected(
  victim: string,
  { name, term, voters, ms }: { name: string; term: number; voters: readonly string[]; ms: number },
): string {
  return (
    `${victim} stopped responding. When a follower’s election timeout expires, it becomes a candidate ` +
    `and requests votes. ${name} won a majority, with votes from ${listed(voters)} and itself. ${name} ` +
    `became the leader ${duration(ms)} after ${victim} crashed. Each election starts a new numbered ` +
    `term, and this is term ${term}.`
  );
}

export const isEnough = 'Two of the three tabs are left. Is that enough to write?';
export const write = 'Write x=1';

export function written(index: number, held: readonly string[]): string {
  return `Yes: entry ${index} is stored on ${listed(held)}. Two of three is a majority, so the entry is committed.`;
}

export function missed(victim: string): string {
  return `${victim} missed that write. Its log is still on disk, so it can restart and catch up.`;
}

export function restart(victim: string): string {
  return `Restart ${victim}`;
}

export function toHave(victim: string, index: number): string {
  return `${victim} to receive entry ${index}`;
}

export function caughtUp(victim: string, leader: string | null, index: number): string {
  return `${victim} now follows ${leader ?? 'no leader'}. The leader sent it entry ${index}, which it had missed.`;
}
