import { Cluster, violationOf } from '../walk/cluster.ts';
import { Fingerprints, Integers } from './compact.ts';
import { Violation } from './model.ts';
import { eventOf, type Scheduler, type Step } from './scheduler.ts';
import { EndlessExchange, type State } from './transitions.ts';

export type SearchResult = { readonly states: number } & (
  | { readonly verdict: 'passed' }
  | { readonly verdict: 'unfinished'; readonly reason: string }
  | { readonly verdict: 'violated'; readonly invariant: string; readonly steps: readonly Step[] }
);

/** Called regularly with the number of states so far. Returns why the search must stop, or null. */
export type Limit = (states: number) => string | null;

const STATES_PER_LIMIT_CHECK = 4096;
/** An endless exchange begins well within this many steps of a search. */
const MAX_STEPS_BEFORE_LOOP = 100;

/** Visits every reachable state, breadth first. */
export function search(scheduler: Scheduler, limit: Limit): SearchResult {
  const seen = new Fingerprints();
  const frontier = new Integers();
  // For each state, its parent and its position among that parent's successors.
  const parents = new Integers();
  const ordinals = new Integers();
  let parent = 0;
  let ordinal = 0;
  const visit = (state: State): void => {
    ordinal += 1;
    if (!seen.add(state)) return;
    parents.push(parent);
    ordinals.push(ordinal);
    frontier.push(state.length);
    for (const value of state) frontier.push(value);
  };
  try {
    visit(scheduler.transitions.start());
    for (; parent < seen.size; parent += 1) {
      const reason = parent % STATES_PER_LIMIT_CHECK === 0 ? limit(seen.size) : null;
      if (reason !== null) return { verdict: 'unfinished', reason, states: seen.size };
      const state: State = [];
      for (let left = frontier.take(); left > 0; left -= 1) state.push(frontier.take());
      ordinal = 0;
      scheduler.expand(state, visit);
    }
    return { verdict: 'passed', states: seen.size };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    const last = [...scheduler.trail];
    const path: number[] = [];
    for (let at = parent; at > 0; at = parents.at(at)) path.unshift(ordinals.at(at));
    const steps = [...stepsAlong(scheduler, path), ...last];
    const states = seen.size;
    if (!(error instanceof EndlessExchange) || states === 0)
      return { verdict: 'violated', invariant: error.invariant, steps, states };
    const stuck = firstStuck(scheduler, steps.slice(0, MAX_STEPS_BEFORE_LOOP));
    if (stuck === null) return { verdict: 'unfinished', reason: error.message, states };
    return { verdict: 'violated', ...stuck, states };
  }
}

/**
 * The shortest prefix of the steps from which the cluster does not recover. There may be none, because an exchange that
 * seems endless can depend on a slow channel.
 */
function firstStuck(
  { transitions, operations }: Scheduler,
  steps: readonly Step[],
): { invariant: string; steps: Step[] } | null {
  const events = steps.map((step) => transitions.events.row(eventOf(step)).event);
  for (let length = 1; length <= steps.length; length += 1) {
    const violation = violationOf(() =>
      new Cluster(transitions.model).restore(operations, events.slice(0, length)).heal(),
    );
    if (violation !== null) return { invariant: violation.invariant, steps: steps.slice(0, length) };
  }
  return null;
}

function stepsAlong(scheduler: Scheduler, path: readonly number[]): Step[] {
  const steps: Step[] = [];
  let state: State | undefined;
  for (const wanted of path) {
    let ordinal = 0;
    scheduler.expand(state ?? scheduler.transitions.start(), (next) => {
      ordinal += 1;
      if (ordinal !== wanted) return;
      state = next;
      steps.push(...scheduler.trail);
    });
  }
  return steps;
}
