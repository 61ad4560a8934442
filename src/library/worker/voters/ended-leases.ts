import { encodeTransaction } from '../../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../../core/kv/machine.ts';
import type { Raft } from '../../../core/raft/state.ts';
import { encodeEnvelope } from '../../../core/session/envelope.ts';
import type { SessionMachine } from '../../../core/session/machine.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import { LEASE_TTL_MS } from '../../../node/session/lease.ts';
import type { Request } from '../../../node/session/session.ts';

/** The maximum number of leases to release early. Further leases expire by themselves. */
const MAX_LEASES = 256;
/** The pause after a release. A follower needs a moment to apply it, and would otherwise request it again. */
const PAUSE_MS = 500;
/**
 * The maximum number of releases per lease. A lease that keeps acquiring keys is still in use by a tab of the browser
 * from which this profile was copied.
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
 * Releases the locks and ephemeral keys of closed tabs, so that other tabs need not wait for the lease that owns them
 * to expire. A lease's id is a log index, so late news of a closed tab cannot hit a later lease. A lease is watched
 * until it has expired, because a write of its tab may still be in flight.
 */
export class EndedLeases {
  readonly #leases = new Map<number, WatchedLease>();

  constructor(private readonly deps: EndedLeasesDeps) {}

  /**
   * Starts to watch a lease, and releases what it owns at once if a leader is known. Call it when its page has aborted
   * its locks, or is gone.
   */
  add(lease: number): void {
    if (this.#leases.size < MAX_LEASES && !this.#leases.has(lease))
      this.#leases.set(lease, { isInFlight: false, releases: 0 });
    this.onTurn();
  }

  /**
   * Runs after each batch of inputs, and from `add`. While a leader is known, it releases what the watched leases still
   * own. It forgets those that have expired or reached `MAX_RELEASES`.
   */
  onTurn(): void {
    const { raft, values, machine } = this.deps;
    for (const [lease, watched] of this.#leases) {
      if (watched.isInFlight || raft.leader === null) continue;
      if (watched.releases >= MAX_RELEASES) this.#leases.delete(lease);
      else if (values.isOwner(lease)) this.#release(lease, watched);
      // A lease is a session. If the entry that opened it is applied and the session is missing, it has expired.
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
