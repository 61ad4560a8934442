export const running = 'running…';

export const meanings = {
  ok: 'It took effect',
  failed: 'It did not take effect, and never will',
  unknown: 'It may have taken effect, or may do so later',
} as const;

export const why = 'Why?';
export const askAgain = 'Check again';
export const showInTimeline = 'Show in timeline';
export const latest = 'Latest outcome';
export const wholeValue = 'Full value';
export const readKeys = 'Read the keys to find out.';

export function whyOf(operation: string): string {
  return `Why? ${operation}`;
}

export const readFrom = {
  raft: 'Read from Raft. ABD has separate keys.',
  abd: 'Read from ABD. Raft has separate keys.',
  custom: 'Read from your algorithm. Raft has separate keys.',
} as const;
