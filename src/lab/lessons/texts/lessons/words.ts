import type { ReadResult, WriteResult } from '../../../model/api.ts';

/** Formats a duration in seconds or milliseconds. */
export function duration(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return `${Math.max(1, Math.round(ms))} ms`;
}

export function shownOutcome(result: WriteResult): string {
  return `“${result.outcome}”`;
}

/** The result of a read, in words. */
export function shownRead(result: ReadResult): string {
  if (result.outcome !== 'ok') return `“${result.outcome}”`;
  return result.value === null ? 'nothing' : `“${result.value}”`;
}

/** The minimum length of a sentence shown on its own. A shorter one, such as “Right.”, is joined to the next. */
const LEAST_LENGTH = 12;

/** Formats a list, such as `A and B` or `A, B and C`. */
export function listed(names: readonly string[], conjunction = 'and'): string {
  if (names.length < 2) return names.join('');
  return `${names.slice(0, -1).join(', ')} ${conjunction} ${names.at(-1) ?? ''}`;
}

/** A phrase for the message that says what a lesson is waiting for. */
export function toFollow(name: string): string {
  return `${name} to become a follower`;
}

/** Splits a string into the sentences that a lesson shows one at a time. */
export function sentencesOf(text: string): string[] {
  const sentences: string[] = [];
  let short = '';
  for (const part of text.replace(/([.?!][)”]?)\s+(?=[^\sa-z])/g, '$1\n').split('\n')) {
    short = `${short} ${part}`.trim();
    if (short.length < LEAST_LENGTH) continue;
    sentences.push(short);
    short = '';
  }
  return short === '' ? sentences : [...sentences, short];
}
