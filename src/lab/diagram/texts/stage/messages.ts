/** The labels of messages in flight. Each must fit on a link. */

export const asksForVote = 'vote for me?';
export const grants = 'yes';
export const denies = 'no';
export const stored = 'stored';
export const ok = 'ok';
export const slowMotion = 'slow motion';
