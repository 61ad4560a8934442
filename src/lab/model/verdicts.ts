import type { TraceVerdict, TraceViolation } from '../../instruments/check/traces/trace-invariants.ts';
import type { LiveNodesView } from './view.ts';

/** A violation happens with the last of the events that demonstrate it. */
export function timeOfViolation({ events }: Pick<TraceViolation, 'events'>): number {
  return Math.max(...events.map(({ time }) => time));
}

/** Removes the violations that happened after `at`, so that the marks and verdicts describe that moment. */
export function verdictsAt({ marks, ...live }: LiveNodesView, at: number): LiveNodesView {
  const isComplete = (live.unchecked ?? []).length === 0;
  const verdicts = live.verdicts.map((now): TraceVerdict => {
    if (now.verdict !== 'violated') return now;
    const violations = now.violations.filter((violation) => timeOfViolation(violation) <= at);
    const verdict = violations.length > 0 ? 'violated' : isComplete ? 'holds' : 'unknown';
    return { ...now, verdict, violations };
  });
  return { ...live, verdicts, ...(marks !== undefined && (marks.at ?? at) <= at && { marks }) };
}
