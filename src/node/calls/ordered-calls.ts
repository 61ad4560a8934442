import { leftMsOf, timeoutUntil, type Deadline, type Timeout } from '../../shared/base/deadline.ts';
import { decodeTransaction, encodeTransaction } from '../../core/kv/instruction.ts';
import type { Raft } from '../../core/raft/state.ts';
import { versionInForce } from '../../core/raft/cluster-versions.ts';
import { CallQueue, type QueuedCall } from './call-queue.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Lease } from '../session/lease.ts';
import type { OnRead, OrderedReads } from './ordered-reads.ts';
import type { Failure } from '../../shared/base/results.ts';
import { isWorthTrying, NOT_HANDED_OVER, type NodeSession, type Request } from '../session/session.ts';
import type { SessionMachine } from '../../core/session/machine.ts';
import { MIN_WRITE_VERSION } from '../../core/common/cluster-version.ts';

export interface OrderedCallsDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly machine: Pick<SessionMachine, 'clusterVersion'>;
  readonly request: Request;
  readonly lease: Lease;
  readonly session: Pick<NodeSession, 'prepare'>;
  readonly reads: OrderedReads;
}

export interface WriteCall {
  /** The encoded transaction. */
  bytes: Uint8Array;
  /** True if the transaction requests a lock or sets an ephemeral key, which this node's lease must own. */
  readonly needsOwner: boolean;
  /** The write's deadline. With `Infinity`, the write stays queued until it starts or is cancelled. */
  readonly deadline: Deadline;
  /** Submits the transaction through a session. Called once `bytes` is final, with any owner filled in. */
  send(): void;
  fail(failure: Failure): void;
}

const RETRY_MS = 500;

const NOT_UPGRADED: Failure = {
  outcome: 'failed',
  code: 'older-tabs',
  reason: 'The leading tab runs an older release, and has not upgraded this cluster yet. Reload that tab.',
};

/**
 * Starts the calls of this tab in their order (docs/decisions/consensus.md). A write may have to wait for the lease, or until
 * the cluster is upgraded to `MIN_WRITE_VERSION`.
 */
export class OrderedCalls {
  readonly queue: CallQueue;
  /** The call for which the lease is being opened. */
  #opener: QueuedCall | null = null;

  constructor(readonly deps: OrderedCallsDeps) {
    this.queue = new CallQueue(deps.clock, deps.raft.options.maxPendingRequests, NOT_HANDED_OVER);
  }

  read(timeout: Timeout, done: OnRead): void {
    const start = (left: Timeout): boolean => {
      this.deps.reads.read(left, done);
      return true;
    };
    this.queue.add({ timeout, start, fail: done });
  }

  /** A linearizable read that waits for no other call of this tab. */
  readUnordered(timeout: Timeout, done: OnRead): void {
    this.deps.request({ kind: 'read' }, timeout, (result) => done(result.outcome === 'ok' ? null : result));
  }

  /** Like `write`, for a write that will not be cancelled. It is queued only if it may have to wait. */
  submit(write: WriteCall): void {
    const isReady = !write.needsOwner && this.deps.machine.clusterVersion >= MIN_WRITE_VERSION;
    if (isReady && this.queue.isEmpty) write.send();
    else this.write(write);
  }

  write(write: WriteCall): QueuedCall {
    const call: QueuedCall = {
      timeout: timeoutUntil(write.deadline, this.deps.clock.now()),
      start: (left) => this.#start(write, call, left),
      fail: (failure) =>
        write.fail(failure === NOT_HANDED_OVER && this.#isUpgradeLate ? NOT_UPGRADED : failure),
    };
    this.queue.add(call);
    return call;
  }

  #start(write: WriteCall, call: QueuedCall, left: Timeout): boolean {
    const { raft, machine } = this.deps;
    // A newcomer cannot know the version until it has the state, which may be large. It sends its write anyway, and a
    // leader rejects what the version does not allow. Locks and ephemeral keys are useless without the state.
    const isSentBlind = raft.log.lastIndex === 0 && !write.needsOwner;
    if (machine.clusterVersion < MIN_WRITE_VERSION && !isSentBlind) return false;
    if (write.needsOwner) {
      const owner = this.#owner(call, left);
      if (owner === null) return false;
      write.bytes = ownedBy(write.bytes, owner);
    }
    write.send();
    return true;
  }

  /** Whether a working leader keeps the cluster at an old version, as one of 2.0.0 does while a member is absent. */
  get #isUpgradeLate(): boolean {
    const { raft } = this.deps;
    const hasLeader = raft.leader !== null && raft.log.termAt(raft.commitIndex) === raft.term;
    return hasLeader && versionInForce(raft) < MIN_WRITE_VERSION;
  }

  /** Returns the lease's session id. If there is no lease yet, starts opening one and returns null. */
  #owner(call: QueuedCall, left: Timeout): number | null {
    const { clock, lease, session } = this.deps;
    if (lease.id === null && this.#opener === call) return null;
    this.#opener = call;
    // Open the write's session in parallel with the lease, which saves two round trips.
    session.prepare(lease.ttlMs);
    lease.open(left === Infinity ? lease.ttlMs : leftMsOf(left, clock.now()), (result) => {
      if (result.outcome === 'ok') {
        this.#opener = null;
      } else if (isWorthTrying(result) || result.code === 'not-a-member') {
        clock.after(RETRY_MS, () => {
          this.#opener = null;
          this.queue.resume();
        });
      } else {
        clock.soon(() => this.queue.cancel(call, result));
      }
    });
    return lease.id;
  }
}

function ownedBy(command: Uint8Array, owner: number): Uint8Array {
  const instructions = decodeTransaction(command);
  return encodeTransaction(instructions.map((each) => ('owner' in each ? { ...each, owner } : each)));
}
