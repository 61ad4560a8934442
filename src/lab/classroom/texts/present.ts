import { plural } from '../../model/texts/format.ts';

export const presentation = 'Presentation';
export const whatHappens = 'What happens';

/** What the keys do. */
export const deeds = {
  freeze: 'freeze',
  write: 'write',
  kill: 'kill the leader',
  splitVote: 'split vote',
  heal: 'heal',
  code: 'code',
  end: 'end',
} as const;

/** The keys that have a name and no letter. */
export const keys: Readonly<Record<string, string>> = { ' ': 'Space', Escape: 'Esc' };

export const answers = {
  ok: 'The write is confirmed: a majority has stored it.',
  failed: 'The write was refused, and will not happen.',
  unknown: 'The write got no answer. It may count later, or be lost.',
} as const;
export const writing = 'The leader asks the others to store the write …';
export const noLeader = 'Nobody leads. The tabs wait, and then one of them asks for votes.';

export function leads(name: string): string {
  return `${name} leads. All writes go through it.`;
}

export function scan(followers: number): string {
  return `Scan the code to follow on your phone. ${plural(followers, 'device')} ${followers === 1 ? 'follows' : 'follow'}.`;
}

export function codeOf(link: string): string {
  return `QR code of the class ${link}`;
}

export function notDrawn(problem: string): string {
  return `The code could not be drawn: ${problem}`;
}
