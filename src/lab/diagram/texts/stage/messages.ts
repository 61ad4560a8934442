/** The labels of messages in flight. Each must fit on a link. */

export const asksForVote = 'vote for me?';
export const grants = 'yes';
export const denies = 'no';
export const heartbeat = 'heartbeat';
export const query = 'query';
export const store = 'store';
export const stored = 'stored';
export const ok = 'ok';
export const slowMotion = 'slow motion';

/** Labels a read request from the client. */
export function asksFor(key: string): string {
  return `${key}?`;
}
