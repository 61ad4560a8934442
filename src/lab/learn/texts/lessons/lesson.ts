export const done = 'Done';
export const notSeen = 'Aborted';
export const left = 'Cancelled';

export const leave = 'Leave';
export const lesson = 'Lesson';
export const earlier = 'Transcript';
export const back = 'Back';
export const next = 'Next';
export const showAgain = 'Replay slowly';
export const onceMore = 'Repeat lesson';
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

/** Lists how many students chose each option. */
export function tally(options: readonly string[], counts: readonly number[]): string {
  return `Class answers: ${options.map((option, at) => `${option} ${counts[at] ?? 0}`).join(' · ')}`;
}
