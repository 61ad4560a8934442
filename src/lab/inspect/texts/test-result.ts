import type { TestReport } from '../../model/api.ts';
import { formatMs, plural } from '../../model/texts/format.ts';

export const result = 'Result';
export const save = 'Save the history';
export const history = 'Operations and their order';
export const invitation = 'A test checks that the tabs answer like one server.';
export const noBrokenGuarantee = 'It has found no broken guarantee.';

export const figures = 'Figures';
/** The columns of the figures. */
export const columns = ['what', 'count', 'per second', 'median', 'p99'] as const;

export const headlines = {
  none: 'No test has run yet',
  running: 'Testing…',
  passed: 'Consistent',
  measured: 'Measured',
  inconclusive: 'Inconclusive',
  failed: 'Failed',
  cancelled: 'Cancelled',
} as const;

export function subject(title: string, algorithm: string): string {
  return `${title}, with ${algorithm}.`;
}

export function linearizable(operations: number): string {
  return `Its ${plural(operations, 'operation')} are linearizable.`;
}

export function invariants(events: number): string {
  if (events === 0) return 'Tracing is off, so Raft’s invariants were not checked.';
  return `Raft’s invariants hold in ${plural(events, 'trace event')}.`;
}

export function answered(operations: number): string {
  return `Its ${plural(operations, 'operation')} were answered.`;
}

export function correct(operations: number): string {
  return `Its ${plural(operations, 'operation')} had the right results.`;
}

export function facts({ name, durationMs, seed, faults }: TestReport): string {
  const struck = Object.entries(faults).map(([kind, count]) => `${kind} ${count}`);
  return `${name}, seed ${seed}, ${formatMs(durationMs)}.${struck.length === 0 ? '' : ` Faults: ${struck.join(', ')}.`}`;
}
