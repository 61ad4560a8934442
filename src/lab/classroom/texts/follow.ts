import { plural } from '../../model/texts/format.ts';
export { answers, lesson, step } from '../../learn/texts/lessons/lesson.ts';

export const looking = 'Looking for the class …';
export const teacherGone = 'The teacher’s page is gone. Looking for it …';
/** Why the signaling server does not lead to the class. */
export const troubles = {
  full: 'The class is full. This page joins by itself as soon as somebody leaves.',
  unreachable: 'The server of this page does not answer. Trying again …',
} as const;

export const noLesson = 'Watch the picture. A lesson begins soon.';
export const answersOfClass = 'Answers of the class';
export const yourAnswer = ', your answer';
export const choose = 'Choose an answer.';
export const mayChange = 'You can change your answer until the class goes on.';

export const damagedLink = 'The link of the class is damaged';
export const damagedLinkProblems = [
  'After #class= there must be 22 letters, digits, - or _.',
  'Ask for the link again, or scan its code.',
] as const;

export function tally(option: string, count: number, isYours: boolean): string {
  return `${option}: ${plural(count, 'answer')}${isYours ? ', yours among them' : ''}`;
}
