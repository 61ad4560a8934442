import type { ClusterError } from '../../addon.ts';
import type { MemberContext } from '../context.ts';
import { failed } from '../errors.ts';

/**
 * After `MAX_SHARED_LOSSES` failed commits, an action runs in its own batch. After `MAX_OWN_LOSSES` failed commits in
 * its own batch, the action fails. Both limits exceed three, because writes that started before a claim can still cause
 * three conflicts.
 */
const MAX_SHARED_LOSSES = 4;
const MAX_OWN_LOSSES = 5;
/**
 * An action's failure count is discarded after this long without another failed commit. By then, the action has
 * finished on another executor or its caller has abandoned it.
 */
const FORGET_MS = 300_000;

interface Losses {
  readonly count: number;
  /** The number of failed commits that contained only this action. */
  readonly ownCount: number;
  /** `firstAt` and `lastAt` are the monotonic times of the first and the latest failed commit. */
  readonly firstAt: number;
  readonly lastAt: number;
  /** The error with which the cluster rejected the last commit, or null if that commit had a conflict. */
  readonly rejection: ClusterError | null;
  /** True if the last commit only recorded that the action had failed. */
  readonly wasFailure: boolean;
}

/**
 * Counts failed commits per action, so that an action that can never commit does not block all others. A failed commit
 * does not reveal which of its actions is responsible, so each is retried in its own batch. An action fails only if it
 * cannot commit there either.
 *
 * A longer claim would make plain writes time out.
 */
export class LostRuns {
  /** The failed commits of each call or timer, keyed by its id in `ActionBatch.runIds`. */
  readonly #losses = new Map<string, Losses>();

  constructor(private readonly context: MemberContext) {}

  noteLost(ids: readonly string[], rejection: ClusterError | null): void {
    const now = this.context.seam.clock.now();
    for (const id of ids) {
      const { count = 0, ownCount = 0, firstAt = now } = this.#losses.get(id) ?? {};
      const counts = { count: count + 1, ownCount: ids.length === 1 ? ownCount + 1 : ownCount };
      this.#losses.set(id, { ...counts, firstAt, lastAt: now, rejection, wasFailure: this.#hasFailed(id) });
    }
  }

  forget(ids: readonly string[]): void {
    for (const id of ids) this.#losses.delete(id);
  }

  forgetOld(): void {
    const now = this.context.seam.clock.now();
    for (const [id, { lastAt }] of this.#losses) if (now - lastAt > FORGET_MS) this.#losses.delete(id);
  }

  mustRunAlone(id: string): boolean {
    return (this.#lastingLossesOf(id)?.count ?? 0) >= MAX_SHARED_LOSSES;
  }

  /** Returns the error to fail the action with if too many of its commits have failed, or null if it may run. */
  errorOf(id: string, action: string): ClusterError | null {
    const losses = this.#losses.get(id);
    if (losses === undefined || !this.#hasFailed(id)) return null;
    const message = `The action "${action}" ran ${losses.count} times, and each time its keys or the executor changed before its commit. Make it shorter.`;
    return losses.rejection ?? failed('conflict', message);
  }

  /** Returns the error with which the cluster has rejected even the record of the action's failure, or null. */
  rejectionOfFailure(id: string): ClusterError | null {
    const losses = this.#losses.get(id);
    return losses?.wasFailure === true ? losses.rejection : null;
  }

  #hasFailed(id: string): boolean {
    return (this.#lastingLossesOf(id)?.ownCount ?? 0) >= MAX_OWN_LOSSES;
  }

  /**
   * Returns the action's failed commits if they span more than `patienceMs()`, and null otherwise. A shorter series is
   * normal, because many commits can conflict before a claim reaches a distant writer.
   */
  #lastingLossesOf(id: string): Losses | null {
    const losses = this.#losses.get(id);
    return losses !== undefined && losses.lastAt - losses.firstAt > this.context.seam.patienceMs()
      ? losses
      : null;
  }
}
