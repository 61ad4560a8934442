import { html } from 'lit';
import type { TestReport } from '../../api.ts';
import * as algorithms from '../../common/texts/algorithms.ts';
import { formatCount, formatMs, plural } from '../../common/texts/format.ts';

export const result = 'Result';
export const save = 'Save the history';
export const runAgain = 'Run it again when this device has less to do.';

export const figures = 'Figures';
/** The columns of the figures. */
export const columns = ['what', 'count', 'per second', 'median', 'p99'] as const;

export function cancelled(name: string): string {
  return `${name} was cancelled.`;
}

export const ends = {
  passed: (name: string): string => `${name} passed`,
  inconclusive: (name: string): string => `${name} is inconclusive`,
  failed: (name: string): string => `${name} did not pass`,
} as const;

export function summary({ algorithm, completed, operations, durationMs, seed, faults }: TestReport): string {
  const struck = Object.entries(faults).map(([kind, count]) => `${kind} ${count}`);
  const done = `${formatCount(completed)} of ${plural(operations, 'operation')} completed`;
  const under = struck.length === 0 ? '' : ` Faults: ${struck.join(', ')}.`;
  return `${algorithm === 'abd' ? algorithms.abd : algorithms.raft}, seed ${seed}: ${done} in ${formatMs(durationMs)}.${under}`;
}

export function verdict(word: string, tone: string): unknown {
  return html`The checker: <strong class=${tone}>${word}</strong>.`;
}
