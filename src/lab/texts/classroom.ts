import { plural } from './format.ts';

export { answers, lesson, step } from './learn.ts';

// A viewer’s page

export const looking = 'Connecting to the class…';
export const teacherGone = 'The teacher has disconnected. Reconnecting…';
/** Why the class cannot be reached through the signaling server. */
export const troubles = {
  full: 'The class is full. You will join automatically when someone leaves.',
  unreachable: 'The server is not responding. Retrying…',
} as const;

export const noLesson = 'Watch the cluster until the lesson starts.';
export const answersOfClass = 'Class answers';
export const yourAnswer = ', your answer';
export const choose = 'Choose an answer.';
export const mayChange = 'You can change your answer until the teacher continues.';

export const damagedLink = 'The class link is invalid';
export const damagedLinkProblems = [
  'Expected 22 letters, digits, hyphens or underscores after #class=.',
  'Ask for the link again, or scan its QR code.',
] as const;

export function tally(option: string, count: number, isYours: boolean): string {
  return `${option}: ${plural(count, 'answer')}${isYours ? ', including yours' : ''}`;
}

// The presenter’s page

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

export const writeAnswers = {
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
