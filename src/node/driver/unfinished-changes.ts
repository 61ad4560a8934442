import type { RequestId } from '../../core/common/ids.ts';
import type { OperationResult } from '../../core/raft/message.ts';
import { configurationUpTo, type Raft } from '../../core/raft/state.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { PendingRequests } from './pending-requests.ts';

type Success = Extract<OperationResult, { outcome: 'ok' }>;

const TIMED_OUT = {
  outcome: 'unknown',
  code: 'timed-out',
  reason:
    'The change has begun, but did not finish in the time given. The former voters may still be needed.',
} as const;

/**
 * Holds the success of a membership change until its final configuration is committed. The leader responds once the
 * joint configuration commits, but until the final one does, the cluster may still need the former voters (§6).
 */
export class UnfinishedChanges {
  readonly #held = new Map<RequestId, { readonly result: Success; readonly deadline: number }>();

  /** A held change stays among the `requests`, so that it ends as `unknown` if the node stops. */
  constructor(
    private readonly raft: Raft,
    private readonly requests: PendingRequests<OperationResult>,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  hold(result: Success, deadline: number, onResult: (result: OperationResult) => void): void {
    this.#held.set(this.requests.add(deadline, onResult), { result, deadline });
  }

  onTurn(): void {
    for (const [request, { result, deadline }] of this.#held) {
      const hasFinished = this.#hasFinished(result.index);
      if (!hasFinished && this.clock.now() < deadline) continue;
      this.#held.delete(request);
      this.requests.answer(request, hasFinished ? result : TIMED_OUT);
    }
  }

  /** A removed node receives no further entries, but is told of its removal only once that is committed. */
  #hasFinished(changeIndex: number): boolean {
    const { raft } = this;
    const { index, configuration } = configurationUpTo(raft, raft.commitIndex);
    const isFinal = index > changeIndex || (index === changeIndex && configuration.outgoing === null);
    return isFinal || raft.membership.isRemoved;
  }
}
