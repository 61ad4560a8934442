export const running = 'running…';

export const meanings = {
  ok: 'It happened',
  failed: 'It did not and will not happen',
  unknown: 'It may have happened, or may still happen',
} as const;

export const why = 'Why?';
export const askAgain = 'Ask again';
export const showInTimeline = 'Show it in the timeline';
export const latest = 'Latest outcome';
export const wholeValue = 'The whole value';
export const readKeys = 'Read the keys to find out.';

export function whyOf(operation: string): string {
  return `Why? ${operation}`;
}

export const readFrom = {
  raft: 'Read from Raft. ABD has separate keys.',
  abd: 'Read from ABD. Raft has separate keys.',
} as const;
