import { html, type TemplateResult } from 'lit';

export const ready = 'Enough tabs are open, and nothing is broken.';
export const firstCourse = 'First course';
export const secondCourse = 'Second course';
export const welcome = 'Many computers, one answer';
export const whyConsensus =
  'One server can fail, and several can disagree. Raft lets them act as one that keeps working.';
export const watch = 'Watch how, in one minute';
export const challenges = 'Five challenges';
export const solve = 'Solve one';
export const aboutSimulated =
  'Three simulated tabs keep one shared log. They run the same code as real tabs.';
export const simulate = 'Simulate';
export const switchOff = 'Switch off a rule';
export const seen = 'seen';
export const begin = 'Begin';
export const again = 'Again';

export function seenOf(count: number, all: number): string {
  return `${count} of ${all} seen`;
}

export function courseMinutes(minutes: number): string {
  return `${minutes} minutes`;
}

export function lessonMinutes(minutes: number, source: string): string {
  return `${minutes} min · ${source}`;
}

export function sections(paper: string): TemplateResult {
  return html`Sections are those of
    <a href=${paper} target="_blank" rel="noreferrer">the extended Raft paper</a> by Ongaro and Ousterhout.`;
}
