export const done = 'Done';
export const notSeen = 'Not seen';
export const left = 'Left';

export const leave = 'Leave';
export const lesson = 'Lesson';
export const earlier = 'Earlier sentences';
export const back = 'Back';
export const next = 'Next';
export const showAgain = 'Show it again, slowly';
export const onceMore = 'Once more';
export const allLessons = 'All lessons';
export const answers = 'Answers';
export const tryAgain = 'Try again.';
export const classAnswers = 'Class';

export function step(now: number, steps: number): string {
  return `Step ${now} of ${steps}`;
}

export function nextLesson(title: string): string {
  return `Next: ${title}`;
}

/** How many have chosen each option. */
export function tally(options: readonly string[], counts: readonly number[]): string {
  return `The class: ${options.map((option, at) => `${option} ${counts[at] ?? 0}`).join(' · ')}`;
}
