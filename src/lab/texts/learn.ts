import { html, type TemplateResult } from 'lit';
import { plural } from './format.ts';

// Lesson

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

// Lessons

export const ready = 'The cluster is healthy and ready for a lesson.';
export const firstCourse = 'Basics';
export const secondCourse = 'Advanced';
export const welcome = 'Many computers, one answer';
export const whyConsensus =
  'One server can fail, and several can disagree. Raft makes them act as one reliable server.';
export const watch = 'Watch a one-minute intro';
export const challenges = 'Five challenges';
export const solve = 'Solve one';
export const exercise = 'Write Raft yourself';
export const aboutExercise =
  'In a checkout, “npm run exercise” lets you write twelve of Raft’s rules, and watch what each mistake does.';
export const aboutSimulated = 'Three simulated tabs replicate a log. They run the real Raft core.';
export const simulate = 'Simulate';
export const switchOff = 'Disable a rule';
export const seen = 'completed';
export const begin = 'Begin';
export const again = 'Repeat';

export function seenOf(count: number, all: number): string {
  return `${count} of ${all} completed`;
}

export function courseMinutes(minutes: number): string {
  return plural(minutes, 'minute');
}

export function lessonMinutes(minutes: number, source: string): string {
  return `${minutes} min · ${source}`;
}

export function sections(paper: string): TemplateResult {
  return html`Section numbers refer to
    <a href=${paper} target="_blank" rel="noreferrer">the extended Raft paper</a> by Ongaro and Ousterhout.`;
}
