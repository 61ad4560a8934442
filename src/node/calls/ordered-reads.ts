import { afterTimeout, deadlineOf, timeoutUntil, type Timeout } from '../../shared/base/deadline.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { SessionMachine } from '../../core/session/machine.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Failure } from '../../shared/base/results.ts';
import type { NodeSession, Request } from '../session/session.ts';

/** The callback of a read. If `failure` is null, the callback must read the state machine before it returns. */
export type OnRead = (failure: Failure | null) => void;

interface Read {
  /** The sequence number of this node's last command before the read. */
  readonly after: number;
  readonly done: OnRead;
  isConfirmed: boolean;
  cancelTimer: (() => void) | null;
}

export interface OrderedReadsDeps {
  readonly clock: Clock;
  readonly request: Request;
  readonly raft: Pick<Raft, 'appliedIndex'>;
  readonly machine: Pick<SessionMachine, 'lastAppliedOf'>;
  readonly session: Pick<NodeSession, 'id' | 'lastSequence' | 'lowestPending' | 'respondedIndex'>;
}

const timedOut = (reason: string): Failure => ({ outcome: 'failed', code: 'timed-out', reason });
const BLOCKED = timedOut('An earlier write of this tab did not complete in time.');
const OVERTAKEN = timedOut('This tab was behind, and caught up beyond a write that it made after this read.');

/**
 * Linearizable reads that see this node's earlier commands, and none of its later ones (docs/decisions/consensus.md). Commands
 * never wait for reads.
 */
export class OrderedReads {
  readonly #reads = new Set<Read>();

  constructor(private readonly deps: OrderedReadsDeps) {}

  read(timeout: Timeout, done: OnRead): void {
    const { clock, request, session } = this.deps;
    const read: Read = { after: session.lastSequence, done, isConfirmed: false, cancelTimer: null };
    const deadline = deadlineOf(timeout, clock.now());
    this.#reads.add(read);
    request({ kind: 'read' }, timeout, (result) => {
      if (result.outcome !== 'ok') this.#end(read, result);
      read.isConfirmed = true;
      if (this.#reads.has(read) && !this.#tryToRespond(read))
        read.cancelTimer = afterTimeout(clock, timeoutUntil(deadline, clock.now()), () =>
          this.#end(read, BLOCKED),
        );
    });
  }

  /**
   * Completes the reads that were called before the command `sequence`, just before that command is applied. These
   * reads need not wait for the leader's confirmation: the command was appended after they began, so the state already
   * includes everything that was committed before them.
   */
  beforeCommand(sequence: number): void {
    if (this.#reads.size === 0) return;
    for (const read of this.#reads) {
      if (read.after >= sequence) return;
      this.#respond(read);
    }
  }

  onTurn(): void {
    for (const read of this.#reads) if (!read.isConfirmed || !this.#tryToRespond(read)) return;
  }

  #tryToRespond(read: Read): boolean {
    const { session, raft } = this.deps;
    // The read waits until the commands before it are applied. A command that failed or timed out may never be applied,
    // so it is also enough that all of them have ended and the successful ones are applied.
    const areOver = session.lowestPending > read.after && raft.appliedIndex >= session.respondedIndex;
    if (this.#lastApplied < read.after && !areOver) return false;
    // Complete all earlier reads first, so that none of them sees a newer state than this one.
    for (const earlier of this.#reads) {
      this.#respond(earlier);
      if (earlier === read) break;
    }
    return true;
  }

  /**
   * Completes the read, or fails it if the state already includes a command that was called after the read. That
   * happens only when the node catches up by installing a snapshot.
   */
  #respond(read: Read): void {
    this.#end(read, this.#lastApplied > read.after ? OVERTAKEN : null);
  }

  get #lastApplied(): number {
    const { session, machine } = this.deps;
    return machine.lastAppliedOf(session.id ?? 0) ?? 0;
  }

  #end(read: Read, failure: Failure | null): void {
    read.cancelTimer?.();
    if (this.#reads.delete(read)) read.done(failure);
  }
}
