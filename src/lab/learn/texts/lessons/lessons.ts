import { html, type TemplateResult } from 'lit';
import { plural } from '../../../model/texts/format.ts';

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
