import { listed } from '../lessons.ts';

/** `tabs` lists the leader first. */
export function threeCopies(leader: string, tabs: readonly string[]): string {
  return (
    `Three tabs, ${listed(tabs)}, share an ordered list of writes. This list is called the replicated ` +
    `log. Each write becomes a log entry, and each tab stores the log on its own disk. ${leader} is the ` +
    'leader, and every write goes through it. Have the client set the colour to blue, and watch the ' +
    'three logs.'
  );
}

export const writeBlue = 'Write “blue”';

export function blueStored(index: number, leader: string, held: readonly string[]): string {
  return (
    `The write colour=blue is entry ${index} in the log. ${leader} wrote it to disk and replicated it to ` +
    `the followers. It is now stored on ${listed(held)}.`
  );
}

export function howMany(away: string): string {
  return (
    `Next, the colour will be set to green. This time ${away} will be cut off, so it cannot receive the ` +
    'entry. How many of the three tabs must store the entry for the write to succeed?'
  );
}

export const one = 'One: the leader';
export const two = 'Two';
export const three = 'All three';

export function butGoneWithIt(leader: string): string {
  return `If only ${leader} had the entry, losing that one tab would lose the write.`;
}

export function butConfirmed(away: string): string {
  return (
    `If all three were required, a single failure would block every write. ${away} never received the ` +
    'entry, yet the write succeeded.'
  );
}

export function notCutOff(away: string): string {
  return `${away} received the entry even though it is cut off.`;
}

export function majority(held: readonly string[]): string {
  return (
    `${listed(held)} stored the entry, and the write succeeded. Two of three is a majority. Once the ` +
    'leader has replicated its entry to a majority, the entry is committed and survives the loss of any ' +
    'one tab. It turns from dashed to solid, first on the leader and then on each follower that learns ' +
    'of the commit.'
  );
}

export function lacksGreen(away: string): string {
  return `${away}’s log is missing “green”. Reconnect ${away}.`;
}

export function toHaveAll(away: string): string {
  return `${away} to catch up`;
}

export function caughtUp(away: string, last: number): string {
  return `The leader sent ${away} the entries it had missed. All three logs now end with entry ${last}.`;
}

export const askEach = 'Now read the colour from each of the three tabs.';
export const readThrice = 'Read it three times';

export function readAt(name: string): string {
  return `The read at ${name}`;
}

export function says(name: string, value: string): string {
  return `${name} returns ${value}`;
}

export function likeOne(answers: readonly string[]): string {
  return `${listed(answers)}. Raft makes three replicas behave like a single server.`;
}
