import { encodeTransaction } from '../../../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import type { Raft } from '../../../../core/raft/state.ts';
import { encodeEnvelope } from '../../../../core/session/envelope.ts';
import type { SessionMachine } from '../../../../core/session/machine.ts';
import type { Clock } from '../../../../shared/base/clock.ts';
import { LEASE_TTL_MS } from '../../../../node/session/lease.ts';
import type { Request } from '../../../../node/session/session.ts';

/** The maximum number of leases to release early. Further leases expire by themselves. */
const MAX_LEASES = 256;
/**
 * The minimum delay between two requests to release the same lease. It gives a follower time to apply the first one,
 * and so avoids a needless repeat.
 */
const PAUSE_MS = 500;
/**
 * The maximum number of times that a lease is released. If it keeps acquiring keys, it is still in use: this browser
 * profile is a copy, and the tab is still open in the original.
 */
const MAX_RELEASES = 2;

interface WatchedLease {
  isInFlight: boolean;
  /** How many releases have succeeded. */
  releases: number;
}

interface EndedLeasesDeps {
  readonly clock: Clock;
  readonly raft: Pick<Raft, 'leader' | 'appliedIndex'>;
  readonly values: Pick<KeyValueMachine, 'isOwner'>;
  readonly machine: Pick<SessionMachine, 'lastAppliedOf'>;
  readonly request: Request;
}

/**
 * Releases the locks and ephemeral keys of closed tabs, so that other tabs need not wait for their leases to expire.
 * Lease ids are log indexes and are never reused, so a late goodbye cannot affect a newer lease. Each lease is watched
 * until it expires, because a write still in flight may give it another key or lock.
 */
export class EndedLeases {
  readonly #leases = new Map<number, WatchedLease>();

  constructor(private readonly deps: EndedLeasesDeps) {}

  /**
   * Starts watching a lease, and releases its locks and ephemeral keys as soon as a leader is known. Call this only
   * after the page that held the lease has aborted its locks or closed.
   */
  add(lease: number): void {
    if (this.#leases.size < MAX_LEASES && !this.#leases.has(lease))
      this.#leases.set(lease, { isInFlight: false, releases: 0 });
    this.onTurn();
  }

  /**
   * Releases any locks and keys that the watched leases still own, and stops watching leases that have expired or
   * reached `MAX_RELEASES`. It runs after each batch of inputs, and does nothing while there is no leader.
   */
  onTurn(): void {
    const { raft, values, machine } = this.deps;
    for (const [lease, watched] of this.#leases) {
      if (watched.isInFlight || raft.leader === null) continue;
      if (watched.releases >= MAX_RELEASES) this.#leases.delete(lease);
      else if (values.isOwner(lease)) this.#release(lease, watched);
      // Stop watching an expired lease. A lease is a session whose id is the index of the entry that opened it, so it
      // has expired if that entry is applied and the session no longer exists.
      else if (raft.appliedIndex >= lease && machine.lastAppliedOf(lease) === null)
        this.#leases.delete(lease);
    }
  }

  /**
   * Asks the leader to delete the lease's ephemeral keys and release its locks. Doing that twice is harmless, so the
   * command needs no session (`plain`) and may be resent. After a failure, `onTurn` tries again.
   */
  #release(owner: number, watched: WatchedLease): void {
    const { clock, request } = this.deps;
    watched.isInFlight = true;
    const command = encodeEnvelope({
      kind: 'plain',
      command: encodeTransaction([{ op: 'DISOWN', key: '', owner }]),
    });
    request({ kind: 'command', command, repeatable: true }, LEASE_TTL_MS, ({ outcome }) => {
      if (outcome === 'ok') watched.releases += 1;
      clock.after(PAUSE_MS, () => (watched.isInFlight = false));
    });
  }
}
