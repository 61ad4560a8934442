import { encodeTransaction } from '../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { Raft } from '../../core/raft/state.ts';
import { encodeEnvelope } from '../../core/session/envelope.ts';
import type { SessionMachine } from '../../core/session/machine.ts';
import type { Clock } from '../../base/clock.ts';
import { LEASE_TTL_MS } from '../session/lease.ts';
import type { Request } from '../session/session.ts';

/** The maximum number of leases to release early. Further leases expire by themselves. */
const MAX_LEASES = 256;
/** A follower needs a moment to apply what it has requested. */
const PAUSE_MS = 500;

interface EndedLeasesDeps {
  readonly clock: Clock;
  readonly raft: Pick<Raft, 'leader' | 'appliedIndex'>;
  readonly values: Pick<KeyValueMachine, 'isOwner'>;
  readonly machine: Pick<SessionMachine, 'lastAppliedOf'>;
  readonly request: Request;
}

/**
 * Releases the locks and ephemeral keys of closed tabs. A lease's id is a log index, so a late goodbye cannot hit a later
 * lease. A lease is watched until it has expired, because a write of its tab may still be in flight.
 */
export class EndedLeases {
  /** True: a release is in flight. */
  readonly #leases = new Map<number, boolean>();

  constructor(private readonly deps: EndedLeasesDeps) {}

  /** The page of this lease has aborted its locks, or is gone. */
  add(lease: number): void {
    if (this.#leases.size < MAX_LEASES && !this.#leases.has(lease)) this.#leases.set(lease, false);
    this.onTurn();
  }

  onTurn(): void {
    const { raft, values, machine } = this.deps;
    for (const [lease, isInFlight] of this.#leases) {
      if (isInFlight || raft.leader === null) continue;
      if (values.isOwner(lease)) this.#release(lease);
      else if (raft.appliedIndex >= lease && machine.lastAppliedOf(lease) === null)
        this.#leases.delete(lease);
    }
  }

  #release(owner: number): void {
    const { clock, request } = this.deps;
    this.#leases.set(owner, true);
    const command = encodeEnvelope({
      kind: 'plain',
      command: encodeTransaction([{ op: 'DISOWN', key: '', owner }]),
    });
    request({ kind: 'command', command, repeatable: true }, LEASE_TTL_MS, () =>
      clock.after(PAUSE_MS, () => this.#leases.set(owner, false)),
    );
  }
}
