import { dueAt, type Deadline } from '../../base/deadline.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { Clock } from '../../base/clock.ts';
import type { WriteResult } from '../../base/results.ts';

export interface HeldWrite {
  readonly deadline: Deadline;
  respond(result: WriteResult): void;
}

/** Holds the result of a write until this node has applied it, so that the tab's local reads and views show the write. */
export class AppliedWrites {
  readonly #held: (readonly [HeldWrite, WriteResult])[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly raft: Pick<Raft, 'appliedIndex'>,
  ) {}

  /** The write has happened in any case. So a node that was cut off just now responds at the deadline. */
  hold(write: HeldWrite, result: WriteResult): void {
    const { index = 0 } = result;
    if (this.raft.appliedIndex >= index || this.clock.now() >= dueAt(write.deadline)) write.respond(result);
    else this.#held.push([write, result]);
  }

  onTurn(): void {
    if (this.#held.length > 0) for (const [write, result] of this.#held.splice(0)) this.hold(write, result);
  }

  /** The node has stopped. */
  respondToAll(): void {
    for (const [write, result] of this.#held.splice(0)) write.respond(result);
  }
}
