export const tour = 'Tour';
export const done = ', done';

export const titles = {
  tabs: 'Open three tabs',
  write: 'Write a value',
  fault: 'Break something',
  reload: 'Reload a tab',
  check: 'Check consistency',
} as const;

export const hints = {
  tabs: 'Each tab is a server with its own disk.',
  write: 'Press Put and watch the value reach each log.',
  fault: 'Click the leader and choose Crash.',
  reload: 'It recovers its data, even without the server.',
} as const;

/** Replacement hints for an algorithm that has neither a log nor a leader. */
export const leaderlessHints = {
  write: 'Press Put and watch the value reach each replica.',
  fault: 'Click any member and choose Crash.',
} as const;

export const openTab = 'Open a tab';
export const reload = 'Reload this tab';
export const finished = 'Tour complete.';
export const learn = 'Learn why it works';

export function doneOf(count: number, all: number): string {
  return `${count} of ${all} done`;
}

export const aboutSwitch =
  'The Raft/ABD switch selects the algorithm. ABD is a simpler alternative without a leader or a log: it can only read and write single keys.';
