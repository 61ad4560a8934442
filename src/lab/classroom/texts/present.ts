import { plural } from '../../model/texts/format.ts';

export const presentation = 'Presentation';
export const whatHappens = 'What happens';

/** Labels for the keyboard shortcuts. */
export const deeds = {
  freeze: 'freeze',
  write: 'write',
  kill: 'kill the leader',
  splitVote: 'split vote',
  heal: 'heal',
  code: 'QR code',
  end: 'end',
} as const;

/** Display names for keys that are not letters. */
export const keys: Readonly<Record<string, string>> = { ' ': 'Space', Escape: 'Esc' };

export const answers = {
  ok: 'The write is committed: a majority has stored it.',
  failed: 'The write was rejected and will not take effect.',
  unknown: 'The write got no response. It may still commit, or it may be lost.',
} as const;
export const writing = 'The leader is replicating the write…';
export const noLeader = 'There is no leader. The first tab to time out will start an election.';

export function leads(name: string): string {
  return `${name} is the leader. All writes go through it.`;
}

export function scan(followers: number): string {
  return `Scan the code to follow on your phone. ${plural(followers, 'device')} connected.`;
}

export function codeOf(link: string): string {
  return `QR code for the class ${link}`;
}

export function notDrawn(problem: string): string {
  return `Could not generate the QR code: ${problem}`;
}
