import { isDeepStrictEqual } from 'node:util';
import type { Event, Model } from '../search/model.ts';
import { Cluster, violationOf, type Move } from './cluster.ts';

/** Longer walks have too many pairs of steps. */
const MAX_PAIRED_MOVES = 80;

/**
 * Removes steps while the same invariant still breaks: first large runs of them, then single steps, then pairs (delta
 * debugging, Zeller and Hildebrandt 2002). A liveness violation appears when the cluster heals after the last step.
 */
export function shrink(model: Model, walk: readonly Move[], invariant: string): readonly Move[] {
  let moves = walk;
  const removes = (isRemoved: (at: number) => boolean): boolean => {
    const shorter = failingRun(
      model,
      moves.filter((_, at) => !isRemoved(at)),
      invariant,
    );
    moves = shorter ?? moves;
    return shorter !== null;
  };
  for (let before = Infinity; moves.length < before;) {
    before = moves.length;
    for (let size = Math.ceil(moves.length / 2); size >= 1; size = Math.floor(size / 2))
      for (let start = 0; start < moves.length;)
        if (!removes((at) => at >= start && at < start + size)) start += size;
    if (moves.length < before || moves.length > MAX_PAIRED_MOVES) continue;
    for (let first = 0; first < moves.length; first += 1)
      for (let second = first + 1; second < moves.length; second += 1)
        removes((at) => at === first || at === second);
  }
  return moves;
}

/** Repeats the moves as far as they are still possible. Returns the steps made if they break the invariant, or null. */
function failingRun(model: Model, moves: readonly Move[], invariant: string): readonly Move[] | null {
  const cluster = new Cluster(model);
  const repeated = new Map<Move | null, Move | undefined>();
  let violation = violationOf(() => {
    for (const move of moves)
      if (repeat(cluster, move, repeated.get(move.cause))) repeated.set(move, cluster.moves.at(-1));
  });
  const made = [...cluster.moves];
  if (invariant === 'liveness') violation ??= violationOf(() => cluster.heal());
  // A counterexample needs a step, on which the report shows the violation.
  return violation?.invariant === invariant && made.length > 0 ? made : null;
}

/**
 * Without the removed steps, terms, indexes and request ids differ. So this makes the most similar step that is
 * possible now, and returns false if there is none. `cause` is the step that now stands for the move's cause.
 */
function repeat(cluster: Cluster, { event, operation }: Move, cause: Move | undefined): boolean {
  const { model } = cluster;
  const label = model.labelOf(event);
  const isSimilar = (other: Event): boolean =>
    other.at === event.at && senderOf(other) === senderOf(event) && model.labelOf(other) === label;
  if (operation !== null && operation !== 'duplicate') {
    const choices = cluster.choices(cluster.nodeOf(event), operation).filter(isSimilar);
    const choice = choices.find((each) => isDeepStrictEqual(each, event)) ?? choices[0];
    if (choice !== undefined) cluster.start(operation, choice);
    return choice !== undefined;
  }
  const similar = cluster.backlog.filter((each) => isSimilar(each.event));
  const siblings = similar.filter((each) => each.cause === cause);
  const pending =
    siblings.find((each) => isDeepStrictEqual(each.event, event)) ?? siblings[0] ?? similar.at(-1);
  if (pending === undefined) return false;
  if (operation === null) cluster.deliver(pending);
  else cluster.duplicate(pending);
  return true;
}

function senderOf(event: Event): string | null {
  return event.kind === 'message' ? event.from : null;
}
