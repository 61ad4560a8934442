import { TransferProgress } from '../../shared/base/deadline.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { Raft } from '../../core/raft/state.ts';
import type { SessionMachine } from '../../core/session/machine.ts';
import { AppliedWrites } from '../calls/applied-writes.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { HeldLocks, type LockRules } from '../calls/held-locks.ts';
import { Lease } from '../session/lease.ts';
import { OrderedCalls } from '../calls/ordered-calls.ts';
import { OrderedReads } from '../calls/ordered-reads.ts';
import type { NodeSession, Request } from '../session/session.ts';

interface OwnCallsDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly values: KeyValueMachine;
  readonly machine: SessionMachine;
  readonly request: Request;
  readonly session: NodeSession;
  readonly rules: LockRules;
  readonly roundTripMs: () => number;
  readonly provenRoundTripMs: () => number;
}

/** The parts of a replica that serve its own tab. */
export interface OwnCalls {
  readonly calls: OrderedCalls;
  /** The session that owns this tab's ephemeral keys and locks. */
  readonly lease: Lease;
  readonly locks: HeldLocks;
  readonly applied: AppliedWrites;
  readonly progress: TransferProgress;
}

/** Creates the components that serve this tab's calls. Call the returned `onTurn` after each turn of the driver. */
export function createOwnCalls(deps: OwnCallsDeps): OwnCalls & { readonly onTurn: () => void } {
  const { clock, raft, values, machine, request, session } = deps;
  const lease: Lease = new Lease(clock, request, {
    // Also keep the lease until this node has applied all acknowledged writes, which may have created ephemeral keys.
    isUsed: (id) => locks.isUsed || values.isOwner(id) || raft.appliedIndex < session.respondedIndex,
    onEnd: (id) => locks.onLeaseEnd(id),
    roundTripMs: deps.roundTripMs,
    provenRoundTripMs: deps.provenRoundTripMs,
  });
  const isLeaseExpired = (): boolean =>
    lease.id !== null && values.revision >= lease.id && machine.lastAppliedOf(lease.id) === null;
  const reads = new OrderedReads(deps);
  const calls = new OrderedCalls({ ...deps, lease, reads });
  const progress = new TransferProgress(clock);
  const locks = new HeldLocks({ ...deps, progress, lease, calls, isLeaseExpired });
  values.onLock = (name, ids) => locks.onLock(name, ids);
  machine.beforeCommand = (id, sequence, revision) => {
    if (id !== session.id) return;
    reads.beforeCommand(sequence);
    locks.beforeCommand(sequence, revision);
  };
  const applied = new AppliedWrites(clock, raft);
  const onTurn = (): void => {
    applied.onTurn();
    if (isLeaseExpired()) lease.onExpired();
    reads.onTurn();
    calls.queue.resume();
  };
  return { calls, lease, locks, applied, progress, onTurn };
}
