import {
  TRACE_INVARIANTS,
  type EventReference,
  type TraceVerdict,
} from '../../check/traces/trace-invariants.ts';
import { countOf, runOf } from '../../trace/events/event.ts';
import { textTime } from '../../trace/merging/formats.ts';
import type { MonitorReport } from './merge-files.ts';
import { plural } from './plural.ts';

const SHOWN = 10;
/** A smaller change of a clock's offset within a run is not worth a line. */
const LEAST_CHANGE_MS = 1000;

/** Describes the report for people. */
export function describeReport(report: MonitorReport): string {
  const { files, events, nodes, messages } = report;
  return [
    `${events} events of ${nodes.length} nodes, ${messages} log messages, from ${files.length} files`,
    ...nodes.map(({ name, events: own, runs }) => `  ${name}: ${own} events in ${plural(runs, 'run')}`),
    ...offsetLines(report),
    ...problemLines(report),
    ...report.verdicts.flatMap(verdictLines),
  ].join('\n');
}

function offsetLines({ offsets }: MonitorReport): string[] {
  const told = new Map<string, number>();
  return offsets.flatMap(({ name, node, run, from, offsetMs, uncertaintyMs }) => {
    const before = told.get(`${node}/${run}`) ?? null;
    const isKnown = uncertaintyMs !== null && Math.abs(offsetMs) > uncertaintyMs;
    const now = isKnown ? offsetMs : 0;
    // Clocks drift, so that a long run has many offsets that hardly differ.
    if (before === null ? !isKnown : Math.abs(now - before) < LEAST_CHANGE_MS) return [];
    told.set(`${node}/${run}`, now);
    const since = from === 1 ? '' : ` from event ${run}:${from} on`;
    return `Clock of ${name} in run ${run}${since}: ${Math.abs(now).toFixed(3)} ms ${now > 0 ? 'ahead' : 'behind'}, ± ${(uncertaintyMs ?? 0).toFixed(3)} ms; corrected`;
  });
}

function problemLines({
  gaps,
  damagedLines,
  damaged,
  repeated,
  misplaced,
  contradictions,
}: MonitorReport): string[] {
  const missing = gaps.map(({ name, run, from, to }) =>
    from === to
      ? `MISSING: event ${run}:${from} of ${name}`
      : `MISSING: events ${run}:${from} to ${run}:${to} of ${name} (${to - from + 1})`,
  );
  return [
    ...shortened(missing, missing.length),
    ...shortened(
      damaged.map(({ file, line, reason }) => `DAMAGED: ${file}:${line}: ${reason}`),
      damagedLines,
    ),
    ...(repeated > 0 ? [`${repeated} events occurred more than once and are merged once`] : []),
    ...(misplaced > 0 ? [`${misplaced} events were out of order and are left out`] : []),
    ...(contradictions > 0 ? [`At ${contradictions} events the nodes' clocks contradict each other`] : []),
  ];
}

function shortened(lines: readonly string[], total: number): string[] {
  const shown = lines.slice(0, SHOWN);
  return total > shown.length ? [...shown, `  … and ${total - shown.length} more`] : shown;
}

function verdictLines({ invariant, verdict, checked, violations }: TraceVerdict): string[] {
  const { name, section, about } = TRACE_INVARIANTS[invariant];
  const word = verdict === 'unknown' ? 'unknown: the trace has no events to check' : verdict.toUpperCase();
  const head = `${name} (${section}: ${about}): ${word}${verdict === 'holds' ? `, ${checked} times` : ''}`;
  return [
    head,
    ...shortened(
      violations.map(({ text, events }) => `  ${text}\n${events.map(eventLine).join('\n')}`),
      violations.length,
    ),
  ];
}

function eventLine({ name, node, seq, time }: EventReference): string {
  return `    ${textTime(time)} ${name ?? node} ${runOf(seq)}:${countOf(seq)}`;
}
