import { plural } from '../../model/texts/format.ts';
export { answers, lesson, step } from '../../learn/texts/lessons/lesson.ts';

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
