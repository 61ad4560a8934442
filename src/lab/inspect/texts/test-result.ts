import type { TestReport } from '../../model/api.ts';
import { formatMs, plural } from '../../model/texts/format.ts';

export const result = 'Result';
export const save = 'Save the history';
export const history = 'Operations and their order';
export const restored = 'This test ran before the reload. Run it again to inspect or save its history.';
export const invitation = 'Tests check that the tabs behave like a single server.';
export const noBrokenGuarantee = 'No violations were found.';

export const figures = 'Measurements';
/** The column headings of the measurements table. */
export const columns = ['operation', 'count', 'per second', 'median', 'p99'] as const;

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
  return `The history of ${plural(operations, 'operation')} is linearizable.`;
}

export function invariants(events: number): string {
  if (events === 0) return 'Tracing is off, so Raft’s invariants were not checked.';
  return `Raft’s invariants held across ${plural(events, 'trace event')}.`;
}

export function answered(operations: number): string {
  return `${plural(operations, 'operation')} completed.`;
}

export function correct(operations: number): string {
  return `${plural(operations, 'operation')} returned the expected result.`;
}

export function facts({ name, durationMs, seed, faults }: TestReport): string {
  const struck = Object.entries(faults).map(([kind, count]) => `${kind} ${count}`);
  return `${name}, seed ${seed}, ${formatMs(durationMs)}.${struck.length === 0 ? '' : ` Faults: ${struck.join(', ')}.`}`;
}
