import type { HistoryEvent } from '../../../instruments/check/history/history.ts';
import { compareMoments, type CallMoment } from './call-log.ts';
import type { TimedOperation } from './operations.ts';

interface Step {
  readonly operation: TimedOperation;
  readonly isCall: boolean;
  readonly at: CallMoment;
}

/**
 * Merges the calls and responses of all pages into one history. `errorMs` is the maximum clock skew between pages.
 * Where the skew makes the order ambiguous, calls move earlier and responses later, so that the operations count as
 * concurrent. `initial` creates the initial state, and comes first.
 */
export function eventsOf(
  initial: readonly TimedOperation[],
  operations: readonly TimedOperation[],
  errorMs: number,
): HistoryEvent[] {
  const later = widened(stepsOf(operations), errorMs);
  const originMs = later[0]?.at.atMs ?? 0;
  const first = initial.flatMap(stepsOfOne).map((step) => ({ ...step, at: { ...step.at, atMs: originMs } }));
  const processes = new Processes();
  const events: HistoryEvent[] = [];
  for (const { operation, isCall, at } of [...first, ...later]) {
    const { asked, ending } = operation;
    const common = { time: Math.round((at.atMs - originMs) * 1e6), process: processes.of(operation, isCall) };
    const add = (more: object): number =>
      events.push({ index: events.length, ...common, ...asked, ...more } as HistoryEvent);
    if (isCall) add({ type: 'invoke' });
    if (ending === null) add({ type: 'info' });
    else if (!isCall) add({ type: ending.type, ...ending.answer });
  }
  return events;
}

function stepsOfOne(operation: TimedOperation): Step[] {
  const { calledAt, ending } = operation;
  const call = { operation, isCall: true, at: calledAt };
  return ending === null ? [call] : [call, { operation, isCall: false, at: ending.at }];
}

function stepsOf(operations: readonly TimedOperation[]): Step[] {
  return operations.flatMap(stepsOfOne).sort(byTime);
}

function byTime({ at: one }: Step, { at: other }: Step): number {
  return compareMoments(one, other);
}

/**
 * Moves calls earlier and responses later to allow for clock skew. It shifts only steps that are close in time to
 * another page's step, so the rest keep their exact order within their page.
 */
function widened(steps: Step[], errorMs: number): Step[] {
  if (errorMs === 0) return steps;
  const hasNeighbour = ({ atMs, page }: CallMoment, from: number, direction: number): boolean => {
    for (let at = from + direction; ; at += direction) {
      const other = steps[at]?.at;
      if (other === undefined || Math.abs(other.atMs - atMs) > 2 * errorMs) return false;
      if (other.page !== page) return true;
    }
  };
  return steps
    .map((step, position) => {
      const { at, isCall } = step;
      if (!hasNeighbour(at, position, -1) && !hasNeighbour(at, position, 1)) return step;
      return { ...step, at: { ...at, atMs: at.atMs + (isCall ? -errorMs : errorMs) } };
    })
    .sort(byTime);
}

/**
 * Assigns operations to the checker's processes. A process runs one operation at a time, so a tab with concurrent
 * operations gets several.
 */
class Processes {
  readonly #running = new Map<TimedOperation, number>();
  /** For each client, whether each of its processes is busy. A process with an unknown outcome stays busy. */
  readonly #busy = new Map<string, boolean[]>();

  of(operation: TimedOperation, isCall: boolean): string {
    const { client } = operation;
    const busy = this.#busy.get(client) ?? [];
    this.#busy.set(client, busy);
    const number = this.#running.get(operation) ?? (busy.includes(false) ? busy.indexOf(false) : busy.length);
    this.#running.set(operation, number);
    busy[number] = isCall;
    return number === 0 ? client : `${client} (${number + 1})`;
  }
}
