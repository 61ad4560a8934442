import type { MemberId } from '../../../../core/common/ids.ts';
import { isVoter } from '../../../../core/raft/configuration.ts';
import { configurationInForce, type Leadership } from '../../../../core/raft/state.ts';
import { TransferProgress, type SlidingDeadline } from '../../../../shared/base/deadline.ts';
import type { PlacerDeps } from './vote-placer.ts';

/**
 * For how many catch-up rounds a leader waits (dissertation §4.2.1). A round replicates the entries that the log had
 * when it began. Without a limit, other tabs' writes could keep the leader from closing.
 */
const MAX_ROUNDS = 4;

/** The time limit of one handover. It restarts whenever a member that the handover may need receives missing data. */
export class HandOverTimeout {
  readonly deadline: SlidingDeadline;
  readonly #progress: TransferProgress;
  readonly #rounds = new Map<MemberId, { readonly count: number; readonly endIndex: number }>();
  #ownLog: 'unchecked' | 'catching-up' | 'checked' = 'unchecked';

  constructor(
    private readonly deps: Pick<PlacerDeps, 'clock' | 'raft' | 'request'>,
    timeoutMs: number,
    idleMs: number,
  ) {
    this.#progress = new TransferProgress(deps.clock);
    this.deadline = this.#progress.timeout(idleMs, timeoutMs);
  }

  /** Extends the deadline and returns true if the handover waits for the transfer to or from `member`. */
  onProgress(member: MemberId, since: number): boolean {
    const { leadership } = this.deps.raft;
    const isAwaited = leadership === null ? this.#awaitsOwnLog() : this.#awaitsMember(leadership, member);
    if (isAwaited) this.#progress.onAdvanced(since);
    return isAwaited;
  }

  #awaitsMember({ progress }: Leadership, member: MemberId): boolean {
    const { lastIndex } = this.deps.raft.log;
    const matchIndex = progress.get(member)?.matchIndex ?? lastIndex;
    const { count, endIndex } = this.#rounds.get(member) ?? { count: 0, endIndex: 0 };
    if (matchIndex < endIndex) return true;
    if (matchIndex === lastIndex || count === MAX_ROUNDS) return false;
    this.#rounds.set(member, { count: count + 1, endIndex: lastIndex });
    return true;
  }

  /** A lagging voter must catch up to learn of its demotion. It has done so once a linearizable read returns. */
  #awaitsOwnLog(): boolean {
    const { raft, request } = this.deps;
    if (!isVoter(configurationInForce(raft).configuration, raft.id)) return false;
    if (this.#ownLog === 'unchecked') {
      this.#ownLog = 'catching-up';
      request({ kind: 'read' }, this.deadline, () => (this.#ownLog = 'checked'));
    }
    return this.#ownLog === 'catching-up';
  }
}
