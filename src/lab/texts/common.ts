import { formatCount } from './format.ts';

// Results of actions

export const cancelled = 'The test was cancelled and its faults were healed.';
export const newCluster = 'This tab is now in a new cluster.';
export const startedAnew =
  'This tab has started a new cluster with its data. Share the new link under Invite.';

export function promoted(name: string): string {
  return `${name} is now a voter.`;
}

export function leads(name: string): string {
  return `${name} is now the leader.`;
}

export function removed(name: string): string {
  return `${name} was removed.`;
}

export function snapshot(index: number): string {
  return `Took a snapshot up to entry ${formatCount(index)}.`;
}

export function saved(file: string): string {
  return `Saved ${file}.`;
}

// Entry label

/** Labels for the cluster's internal entries, by kind. Each label must fit into a small cell. */
export const internal: Readonly<Partial<Record<string, string>>> = {
  noop: 'no-op',
  configuration: 'members',
  level: 'version',
  session: 'session',
  epoch: 'epoch',
  ignored: 'ignored',
};

export const noChange = 'no write';

export function deleted(key: string): string {
  return `del ${key}`;
}

export function locked(name: string): string {
  return `lock ${name}`;
}

export function unlocked(name: string): string {
  return `unlock ${name}`;
}

/** Labels a transaction with several changes by its first change. */
export function andMore(change: string): string {
  return `${change},…`;
}

// Node faults

export const node = 'Node';

/** A button's full name, for screen readers. */
export function actOn(action: string, name: string): string {
  return `${action}: node ${name}`;
}

// Outcome

export const running = 'running…';

export const meanings = {
  ok: 'It took effect',
  failed: 'It did not take effect, and never will',
  unknown: 'It may have taken effect, or may do so later',
} as const;

export const why = 'Why?';
export const explaining = 'Collecting traces…';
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
