import { leftMsOf, timeoutUntil, type Deadline, type Timeout } from '../../shared/base/deadline.ts';
import { decodeTransaction, encodeTransaction } from '../../core/kv/instruction.ts';
import { type Raft, configurationInForce } from '../../core/raft/state.ts';
import { CallQueue, type QueuedCall } from './call-queue.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Lease } from '../session/lease.ts';
import type { OnRead, OrderedReads } from './ordered-reads.ts';
import type { Failure } from '../../shared/base/results.ts';
import { isWorthTrying, NOT_HANDED_OVER, type NodeSession, type Request } from '../session/session.ts';
import { isUpgradeDue, rejectTooNew } from './version-gate.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import { COORDINATION_VERSION } from '../../core/common/cluster-version.ts';
import { allMembers } from '../../core/raft/configuration.ts';

export interface OrderedCallsDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly values: Pick<KeyValueMachine, 'hasRevisions'>;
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
/** How long to wait for a new leader to raise the cluster version, which it does if all members support that. */
const UPGRADE_MS = 500;

/**
 * Starts the calls of this tab in their order (docs/decisions/consensus.md). A write may have to wait for the lease, or until
 * the node knows the cluster version.
 */
export class OrderedCalls {
  readonly queue: CallQueue;
  #clusterVersion: 'unknown' | 'requested' | 'known' = 'unknown';
  /** The call for which the lease is being opened. */
  #opener: QueuedCall | null = null;

  constructor(readonly deps: OrderedCallsDeps) {
    this.queue = new CallQueue(deps.clock, deps.raft.options.maxPendingRequests, NOT_HANDED_OVER);
  }

  read(timeout: Timeout, done: OnRead): void {
    const start = (left: Timeout): boolean => {
      if (this.#isCreating) return false;
      this.deps.reads.read(left, done);
      return true;
    };
    this.queue.add({ timeout, start, fail: done });
  }

  /** A linearizable read that waits for no other call of this tab. */
  readUnordered(timeout: Timeout, done: OnRead): void {
    this.deps.request({ kind: 'read' }, timeout, (result) => done(result.outcome === 'ok' ? null : result));
  }

  write(write: WriteCall): QueuedCall {
    const call: QueuedCall = {
      timeout: timeoutUntil(write.deadline, this.deps.clock.now()),
      start: (left) => this.#start(write, call, left),
      fail: (failure) => write.fail(failure),
    };
    this.queue.add(call);
    return call;
  }

  #start(write: WriteCall, call: QueuedCall, left: Timeout): boolean {
    if (this.#isCreating) return false;
    const tooNew = rejectTooNew(this.deps.raft, write.bytes);
    if (tooNew !== null) {
      if (!this.#knowsClusterVersion()) return false;
      write.fail(tooNew);
    } else if (write.needsOwner) {
      const owner = this.#owner(call, left);
      if (owner === null) return false;
      write.bytes = ownedBy(write.bytes, owner);
      write.send();
    } else {
      write.send();
    }
    return true;
  }

  /**
   * True if this node is the only member of a new cluster that has not enabled revisions yet. Calls wait until it has,
   * because enabling revisions would renumber any earlier writes.
   */
  get #isCreating(): boolean {
    const { raft, values } = this.deps;
    if (values.hasRevisions || raft.options.level < COORDINATION_VERSION) return false;
    const members = allMembers(configurationInForce(raft).configuration);
    return members.length === 1 && members[0]?.id === raft.id;
  }

  /**
   * Whether the cluster version in this node's log is current. If not, starts a read to catch up. The version is out of
   * date while a node joins, and briefly after the last tab of an older release reloads.
   */
  #knowsClusterVersion(): boolean {
    const { clock, request, raft, lease } = this.deps;
    if (this.#clusterVersion === 'known' && isUpgradeDue(raft)) this.#clusterVersion = 'unknown';
    if (this.#clusterVersion !== 'unknown') return this.#clusterVersion === 'known';
    this.#clusterVersion = 'requested';
    request({ kind: 'read' }, lease.ttlMs, ({ outcome }) => {
      clock.after(UPGRADE_MS, () => {
        this.#clusterVersion = outcome === 'ok' ? 'known' : 'unknown';
        this.queue.resume();
      });
    });
    return false;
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
