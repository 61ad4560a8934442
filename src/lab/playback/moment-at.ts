import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { firstAt } from '../../shared/base/first-at.ts';
import { isAway, stateOf, type ShownNodeState } from '../model/view.ts';
import type { Moment, Moments } from './moments.ts';
import { stateAfter } from './state-after.ts';

/** The maximum age of a running node's report within a moment. */
const MAX_AGE_MS = 3000;

const STATES_AFTER: Readonly<Partial<Record<TraceEvent['kind'], ShownNodeState>>> = {
  start: 'running',
  paused: 'paused',
  resumed: 'running',
  stop: 'stopped',
};

/** Reconstructs the state at `at` from the nodes' reports up to `reportedBy` and their later events. */
export function momentAt(
  moments: Moments,
  at: number,
  events: readonly TraceEvent[],
  reportedBy = at,
): Moment | null {
  const recorded = moments.before(reportedBy);
  if (recorded === null) return null;
  const moment = withoutStaleReports(recorded, reportedBy);
  const nodes = new Map(moment.nodes.map((node) => [node.memberId, node]));
  const states = new Map(moment.states.map((one) => [one.name, one]));
  const nameOf = (memberId: string): string | null =>
    moment.members.find(({ id }) => id === memberId)?.name ?? null;
  const begin = firstAt(events, ({ time }) => time, moment.at - MAX_AGE_MS);
  for (let place = begin; place < events.length; place += 1) {
    const event = events[place];
    if (event === undefined || event.time > at) break;
    // The page learns of a restart or pause a little later, but the timeline shows it at the time of its event.
    const state = event.time > moment.at ? STATES_AFTER[event.kind] : undefined;
    const before = state && states.get(nameOf(event.node) ?? '');
    if (state && before) states.set(before.name, { ...before, state });
    const node = nodes.get(event.node);
    // Skip events that the node's report already reflects.
    if (node === undefined || event.seq <= node.seq) continue;
    const next = stateAfter(node, event, nameOf);
    if (next !== null) nodes.set(event.node, next);
  }
  return { ...moment, nodes: [...nodes.values()], states: [...states.values()] };
}

/**
 * Marks members as unobserved if their reports were outdated at time `at`. This happens because a hidden page stops
 * polling, and a frozen page records no moments at all.
 */
function withoutStaleReports(moment: Moment, at: number): Moment {
  const { members, nodes, states, isObserved } = moment;
  const running = members.filter(({ name }) => !isAway(stateOf(states, name)));
  // If no node is running, a lack of fresh reports is expected and does not mean that the page stopped polling.
  if (isObserved !== true || running.length === 0) return moment;
  const wasPolling = at - moment.at <= MAX_AGE_MS && nodes.some(({ isStale }) => isStale !== true);
  const stale = running.filter(({ id }) => nodes.find(({ memberId }) => memberId === id)?.isStale === true);
  const unobserved = (wasPolling ? stale : members).map(({ id }) => id);
  return { ...moment, unobserved, nodes: nodes.filter(({ memberId }) => !unobserved.includes(memberId)) };
}
