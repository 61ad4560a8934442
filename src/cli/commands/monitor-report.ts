import {
  TRACE_INVARIANTS,
  type EventReference,
  type TraceVerdict,
} from '../../instruments/check/traces/trace-invariants.ts';
import { countOf, runOf } from '../../instruments/trace/events/event.ts';
import { textTime } from '../../instruments/trace/merging/formats.ts';
import { plural } from '../../shared/text/plural.ts';
import { oneLine } from '../../shared/text/printable.mjs';
import type { MonitorReport } from './merge-files.ts';

const SHOWN = 10;
/** The report omits changes in a clock's offset that are smaller than this. */
const LEAST_CHANGE_MS = 1000;

const MISSING_MEANS =
  'MISSING marks events that happened but are not in any file. This is normal after a crash, or if the\n' +
  'traces were saved at different times. It does not mean that the cluster lost data.';
const DAMAGED_MEANS = 'DAMAGED marks lines that cannot be read. The monitor skips them.';
const HOLDS_MEANS =
  'HOLDS means that no event breaks the invariant. The number says how often it was checked.';
const VIOLATED_MEANS = 'VIOLATED means that the events listed under the invariant break it.';
const PARTIAL_MEANS = 'Some events were too far apart to be compared, which can hide a violation.';
const NUMBER_MEANS = 'An event number such as 2:5 means the 5th event after the 2nd start of its node.';

/** Formats the report as text. It ends with `notes`, followed by the verdict. */
export function describeReport(report: MonitorReport, notes: readonly string[] = []): string {
  const { files, events, nodes, messages } = report;
  return [
    `${plural(events, 'event')} from ${plural(nodes.length, 'node')}, ` +
      `${plural(messages, 'log message')}, in ${plural(files.length, 'file')}`,
    ...nodes.map(
      ({ name, events: own, runs }) =>
        `  ${oneLine(name)}: ${plural(own, 'event')} in ${plural(runs, 'run')}`,
    ),
    ...offsetLines(report).map(oneLine),
    ...problemLines(report).map(oneLine),
    '',
    ...report.verdicts.flatMap(verdictLines),
    '',
    ...legendLines(report),
    ...notes,
    '',
    `Verdict: ${conclusionOf(report)}`,
  ].join('\n');
}

/** Returns the legend for the labels, such as HOLDS or MISSING, that occur in this report. */
function legendLines(report: MonitorReport): string[] {
  const hasGaps = report.gaps.length > 0;
  const isViolated = invariantsWith('violated', report).length > 0;
  return [
    ...(invariantsWith('holds', report).length > 0 ? [HOLDS_MEANS] : []),
    ...(isViolated ? [VIOLATED_MEANS] : []),
    ...(hasGaps ? [MISSING_MEANS] : []),
    ...(report.damagedLines > 0 ? [DAMAGED_MEANS] : []),
    ...(hasGaps || isViolated ? [NUMBER_MEANS] : []),
  ];
}

function conclusionOf(report: MonitorReport): string {
  const violated = invariantsWith('violated', report);
  if (violated.length > 0)
    return `the trace violates ${plural(violated.length, 'invariant')}: ${violated.join(', ')}.`;
  const { length: checked } = invariantsWith('holds', report);
  if (checked === 0) return 'unknown. The trace has no event that tests an invariant.';
  const isComplete = report.gaps.length + report.damagedLines + report.misplaced === 0;
  const caveat = isComplete ? '' : ' It is incomplete, and a gap can hide a violation.';
  const limit = report.verdicts.some(({ isPartial }) => isPartial) ? ` ${PARTIAL_MEANS}` : '';
  return `the trace violates no invariant (${checked} of ${report.verdicts.length} checked).${caveat}${limit}`;
}

function invariantsWith(wanted: TraceVerdict['verdict'], { verdicts }: MonitorReport): string[] {
  return verdicts.flatMap(({ invariant, verdict }) =>
    verdict === wanted ? TRACE_INVARIANTS[invariant].name : [],
  );
}

function offsetLines({ offsets }: MonitorReport): string[] {
  const told = new Map<string, number>();
  return offsets.flatMap(({ name, node, run, from, offsetMs, uncertaintyMs }) => {
    const before = told.get(`${node}/${run}`) ?? null;
    const isKnown = uncertaintyMs !== null && Math.abs(offsetMs) > uncertaintyMs;
    const now = isKnown ? offsetMs : 0;
    // Skip small changes, because clock drift gives a long run many nearly identical offsets.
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
    ...(repeated > 0
      ? [
          `${plural(repeated, 'event')} occurred more than once and ${repeated === 1 ? 'is' : 'are'} merged once`,
        ]
      : []),
    ...(misplaced > 0
      ? [
          `${plural(misplaced, 'event')} ${misplaced === 1 ? 'was out of order and is' : 'were out of order and are'} left out`,
        ]
      : []),
    ...(contradictions > 0
      ? [`At ${plural(contradictions, 'event')} the nodes' clocks contradict each other`]
      : []),
  ];
}

function shortened(lines: readonly string[], total: number): string[] {
  const shown = lines.slice(0, SHOWN);
  return total > shown.length ? [...shown, `  … and ${total - shown.length} more`] : shown;
}

function verdictLines({ invariant, verdict, checked, violations }: TraceVerdict): string[] {
  const { name, section, about } = TRACE_INVARIANTS[invariant];
  const word = verdict === 'unknown' ? 'unknown: the trace has no events to check' : verdict.toUpperCase();
  const head = `${name} (${section}: ${about}): ${word}${verdict === 'holds' ? `, ${plural(checked, 'time')}` : ''}`;
  return [
    head,
    ...shortened(
      violations.map(({ text, events }) => [`  ${text}`, ...events.map(eventLine)].map(oneLine).join('\n')),
      violations.length,
    ),
  ];
}

function eventLine({ name, node, seq, time }: EventReference): string {
  return `    ${textTime(time)} ${name ?? node} ${runOf(seq)}:${countOf(seq)}`;
}
