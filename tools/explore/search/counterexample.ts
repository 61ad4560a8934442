import { createHash } from 'node:crypto';
import { Cluster, violationOf } from '../walk/cluster.ts';
import { Violation, type Event, type OperationKind, type StoringNode } from './model.ts';
import { eventOf, Scheduler, UNRESTRICTED, type Step } from './scheduler.ts';
import { search } from './search.ts';
import type { State, Transitions } from './transitions.ts';

const MAX_SHORTENING_STATES = 500_000;

export interface Counterexample {
  /** Identifies each step by its content, so that it can be replayed in another process, or after a fix. */
  readonly codes: readonly string[];
  /** False: the search for a shorter run of this scenario was too large. */
  readonly isShortest: boolean;
}

/** Searches all interleavings for a shortest counterexample. If there are too many, it uses only the given steps. */
export function shorten(
  { transitions, operations, allows: wasAllowed }: Scheduler,
  steps: readonly Step[],
  maxStates = MAX_SHORTENING_STATES,
): Counterexample {
  const among = (allows?: (step: Step) => boolean): readonly Step[] | null => {
    const scheduler = new Scheduler(transitions, operations, UNRESTRICTED, allows);
    const result = search(scheduler, (states) => (states > maxStates ? 'too large' : null));
    return result.verdict === 'violated' ? result.steps : null;
  };
  const shortest = among(wasAllowed);
  const best = shortest ?? among((step) => steps.includes(step)) ?? steps;
  return { codes: best.map((step) => codeOf(transitions, step)), isShortest: shortest !== null };
}

function codeOf({ events }: Transitions, step: Step): string {
  const content = JSON.stringify([events.row(eventOf(step)).event, step < 0]);
  return createHash('sha256').update(content).digest('hex').slice(0, 6);
}

export interface Replay {
  /** A description of each step that ran. The replay stops at a violation, or at a step that cannot happen. */
  readonly lines: readonly string[];
  /** The event of each step that ran. */
  readonly events: readonly Event[];
  /** The nodes before the first step. Null if the setup already violates an invariant. */
  readonly start: readonly StoringNode[] | null;
  readonly violation: Violation | null;
  /** If the violation happens while the cluster heals, the steps include those of healing, which follow this many others. */
  readonly healsAfter?: number;
}

/** Runs the steps. If all of them happen without a violation, the cluster must then recover. */
export function replay(
  transitions: Transitions,
  operations: readonly OperationKind[],
  codes: readonly string[],
): Replay {
  const lines: string[] = [];
  const events: Event[] = [];
  let start: StoringNode[] | null = null;
  try {
    let state = transitions.start();
    start = transitions.nodesIn(state);
    for (const [at, code] of codes.entries()) {
      const before = state;
      const isNext = (step: Step): boolean => {
        if (lines.length > at || codeOf(transitions, step) !== code) return false;
        const copy = step < 0 ? ' A copy of the message stays in flight.' : '';
        lines.push(transitions.narrate(before, eventOf(step)) + copy);
        events.push(transitions.events.row(eventOf(step)).event);
        return true;
      };
      new Scheduler(transitions, operations, UNRESTRICTED, isNext).expand(
        before,
        (next: State) => (state = next),
      );
      if (lines.length === at) break;
    }
    if (lines.length < codes.length) return { lines, events, start, violation: null };
    const cluster = new Cluster(transitions.model).restore(operations, events);
    const violation = violationOf(() => cluster.heal());
    if (violation === null) return { lines, events, start, violation };
    const narrated = new Cluster(transitions.model).restore(operations, events);
    for (const { event } of cluster.moves.slice(codes.length)) {
      lines.push(transitions.model.narrate(narrated.nodeOf(event), event));
      events.push(event);
    }
    return { lines, events, start, violation, healsAfter: codes.length };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { lines, events, start, violation: error };
  }
}
