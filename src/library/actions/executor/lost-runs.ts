import type { ClusterError } from '../../addon.ts';
import type { MemberContext } from '../common/context.ts';
import { failed } from '../common/errors.ts';

/**
 * After `MAX_SHARED_LOSSES` failed commits, an action runs in its own batch. After `MAX_OWN_LOSSES` failed commits in
 * its own batch, the action fails. Both limits exceed three, because writes that started before a claim can still cause
 * three conflicts.
 */
const MAX_SHARED_LOSSES = 4;
const MAX_OWN_LOSSES = 5;
/** An action without a failed commit for this long has finished elsewhere, or its caller has abandoned it. */
const FORGET_MS = 300_000;

interface Losses {
  readonly count: number;
  /** How many of these commits had no other action. */
  readonly ownCount: number;
  /** By the monotonic clock. */
  readonly firstAt: number;
  readonly lastAt: number;
  /** Why the cluster has rejected the last commit. Null: a condition has failed. */
  readonly rejection: ClusterError | null;
}

/**
 * Fails an action whose commit never succeeds, because it blocks all others. A failed commit does not identify the
 * responsible action, so its actions are first retried separately, and only one that still cannot commit fails.
 */
export class LostRuns {
  /** By the id that a batch gives a call or a timer. */
  readonly #losses = new Map<string, Losses>();

  constructor(private readonly context: MemberContext) {}

  noteLost(ids: readonly string[], rejection: ClusterError | null): void {
    const now = this.context.seam.clock.now();
    for (const id of ids) {
      const { count = 0, ownCount = 0, firstAt = now } = this.#losses.get(id) ?? {};
      const counts = { count: count + 1, ownCount: ids.length === 1 ? ownCount + 1 : ownCount };
      this.#losses.set(id, { ...counts, firstAt, lastAt: now, rejection });
    }
  }

  noteCommitted(ids: readonly string[]): void {
    for (const id of ids) this.#losses.delete(id);
  }

  forgetOld(): void {
    const now = this.context.seam.clock.now();
    for (const [id, { lastAt }] of this.#losses) if (now - lastAt > FORGET_MS) this.#losses.delete(id);
  }

  mustRunAlone(id: string): boolean {
    return (this.#lastingLossesOf(id)?.count ?? 0) >= MAX_SHARED_LOSSES;
  }

  /** Why the action fails without another run. Null: it may run. */
  errorOf(id: string, action: string): ClusterError | null {
    const losses = this.#lastingLossesOf(id);
    if (losses === null || losses.ownCount < MAX_OWN_LOSSES) return null;
    const message = `The action "${action}" ran ${losses.count} times, and each time its keys or the executor changed before its commit. Make it shorter.`;
    return losses.rejection ?? failed('conflict', message);
  }

  /** Ignores brief series of failures: many commits can fail before the leader's claim reaches a distant writer. */
  #lastingLossesOf(id: string): Losses | null {
    const losses = this.#losses.get(id);
    return losses !== undefined && losses.lastAt - losses.firstAt > this.context.seam.patienceMs()
      ? losses
      : null;
  }
}
