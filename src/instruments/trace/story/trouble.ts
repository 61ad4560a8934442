import type { MemberId } from '../../../core/common/ids.ts';
import type { TraceEvent } from '../events/event.ts';
import type { Span } from '../merging/export.ts';
import { SLACK_MS, type Telling } from './telling.ts';

/**
 * Describes the problems that affected the node between `from` and `to`: fault rules, pauses, downtime and quorum loss.
 */
export function troubleOf(
  events: readonly TraceEvent[],
  node: MemberId,
  { from, to }: Span,
  { nameOf, clock }: Telling,
): string[] {
  const name = nameOf(node);
  const own = events.filter((event) => event.node === node);
  /** Finds the last period between an `isBegin` and an `isEnd` event, if it overlaps the operation. */
  const during = (
    isBegin: (event: TraceEvent) => boolean,
    isEnd: (event: TraceEvent) => boolean,
  ): { begin: TraceEvent; until: string } | null => {
    const begin = own.findLast((event) => isBegin(event) && event.time <= to);
    if (begin === undefined) return null;
    const end = own.find((event) => event.time > begin.time && isEnd(event));
    if (end !== undefined && end.time < from) return null;
    return { begin, until: end === undefined ? '' : ` until ${clock(end.time)}` };
  };
  const told: string[] = [];
  const rules = during(
    (event) => event.kind === 'faults' && event.own.length > 0,
    (event) => event.kind === 'faults' && event.own.length === 0,
  );
  if (rules !== null) told.push(`The fault ${ruleName(rules.begin)} affected its messages${rules.until}.`);
  const paused = during(
    (event) => event.kind === 'paused',
    ({ kind }) => kind === 'resumed',
  );
  if (paused !== null) told.push(`${name} was paused${paused.until}.`);
  const restarted = own.find((event) => event.kind === 'start' && event.time > to);
  const last = own.findLast((event) => event.time <= to);
  if (restarted !== undefined && last !== undefined && last.time < to - GONE_MS)
    told.push(`${name} was down until ${clock(restarted.time)}.`);
  const lost = own.findLast(({ kind, time }) => kind === 'quorum-lost' && time <= to + SLACK_MS);
  if (lost !== undefined && lost.time >= from)
    told.push(`${name} could not reach a majority and stepped down.`);
  return told;
}

/** A node that records no event for this long is assumed to be down. */
const GONE_MS = 1500;

/**
 * Returns a display name for the first fault rule that affects the node. For example, `isolate:B:out` becomes “isolate
 * B”.
 */
function ruleName(event: TraceEvent): string {
  const [id = ''] = event.kind === 'faults' ? event.own : [];
  const isolated = /^isolate:([^:]+):/.exec(id)?.[1];
  if (isolated !== undefined) return `“isolate ${isolated}”`;
  if (id.startsWith('test:')) return 'injected by a test';
  return id.startsWith('lesson:') ? 'injected by a lesson' : `“${id}”`;
}
