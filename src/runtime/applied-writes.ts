import type { Raft } from '../core/raft/state.ts';
import type { Clock } from './clock.ts';
import type { WriteResult } from './results.ts';

interface Held {
  readonly index: number;
  readonly deadline: number;
  readonly answer: () => void;
}

/** Holds the answer to a write until this node has applied it, so that the tab's local reads and views show the write. */
export class AppliedWrites {
  #held: Held[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly raft: Pick<Raft, 'appliedIndex'>,
  ) {}

  /** The write has happened in any case. So a node that was cut off just now answers at the deadline. */
  hold(result: WriteResult, deadline: number, done: (result: WriteResult) => void): void {
    const { index = 0 } = result;
    if (this.raft.appliedIndex >= index) done(result);
    else this.#held.push({ index, deadline, answer: () => done(result) });
  }

  onTurn(): void {
    if (this.#held.length === 0) return;
    const held = this.#held;
    const now = this.clock.now();
    this.#held = [];
    for (const each of held) {
      if (this.raft.appliedIndex >= each.index || now >= each.deadline) each.answer();
      else this.#held.push(each);
    }
  }

  /** The node has stopped. */
  respondToAll(): void {
    for (const { answer } of this.#held.splice(0)) answer();
  }
}
