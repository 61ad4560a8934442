import { dueAt, type Deadline } from '../../shared/base/deadline.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { WriteResult } from '../../shared/base/results.ts';

export interface HeldWrite {
  readonly deadline: Deadline;
  respond(result: WriteResult): void;
}

/** Holds the result of a write until this node has applied it, so that the tab's local reads and views show the write. */
export class AppliedWrites {
  /**
   * The log index of the last write reported to the tab as successful. It can exceed the applied index if this node was
   * disconnected or stopped before it applied that write.
   */
  acknowledgedIndex = 0;
  readonly #held: (readonly [HeldWrite, WriteResult])[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly raft: Pick<Raft, 'appliedIndex'>,
  ) {}

  /**
   * Responds once this node has applied the write. If the deadline passes first, for example because the node was
   * disconnected, it responds with the same result, because the cluster has already decided the outcome.
   */
  hold(write: HeldWrite, result: WriteResult): void {
    const { index = 0 } = result;
    if (this.raft.appliedIndex >= index || this.clock.now() >= dueAt(write.deadline))
      this.#respond(write, result);
    else this.#held.push([write, result]);
  }

  onTurn(): void {
    if (this.#held.length > 0) for (const [write, result] of this.#held.splice(0)) this.hold(write, result);
  }

  /** Releases all held results. Called when the node stops. */
  respondToAll(): void {
    for (const [write, result] of this.#held.splice(0)) this.#respond(write, result);
  }

  #respond(write: HeldWrite, result: WriteResult): void {
    if (result.outcome === 'ok') this.acknowledgedIndex = Math.max(this.acknowledgedIndex, result.index);
    write.respond(result);
  }
}
