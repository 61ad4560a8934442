import { encodeTransaction } from '../../core/kv/instruction.ts';
import type { Raft } from '../../core/raft/state.ts';
import { encodeEnvelope } from '../../core/session/envelope.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { LEASE_TTL_MS, RENEW_MS } from './lease.ts';
import type { Request } from './session.ts';

/** The timeout for the empty command that advances the log time. */
const LIMIT_MS = 5000;
/** How far the core's `logTimeMs` may lag behind, because ticks can be deferred until its next input. */
const DEFERRED_MS = 500;
const MIN_DELAY_MS = 100;
/** A session with less time left than this is overdue: a running tab would already have renewed it. */
const OVERDUE_MS = LEASE_TTL_MS - 1.5 * RENEW_MS;
/**
 * While a session is overdue, the leader appends an entry at this interval to record the log time. A new leader resumes
 * from the last recorded time, so a leader change sets the log time back by at most this much.
 */
const MAX_UNWRITTEN_MS = 1000;

const NOTHING = encodeEnvelope({ kind: 'plain', command: encodeTransaction([]) });

/**
 * Makes sessions expire in a cluster without writes. Sessions expire by the timestamps in log entries, so that all
 * nodes end a session at the same index. The leader therefore appends an empty command when a session that owns keys or
 * locks is due to expire.
 */
export class Expiry {
  #isPlanned = false;

  constructor(
    private readonly clock: Clock,
    private readonly raft: Pick<Raft, 'leadership' | 'logTimeMs'>,
    /** `nextEndMs` is the next expiry of a session that owns keys or locks. `timeMs` is the newest entry's log time. */
    private readonly machine: { readonly nextEndMs: number | null; readonly timeMs: number },
    private readonly request: Request,
  ) {}

  /** Schedules the next check, if one is needed. Call it after each turn of the driver. */
  onTurn(): void {
    if (this.#isPlanned) return;
    const waitMs = this.#waitMs();
    if (waitMs === null) return;
    this.#isPlanned = true;
    this.clock.after(Math.max(waitMs, MIN_DELAY_MS), () => this.#check());
  }

  #check(): void {
    this.#isPlanned = false;
    const waitMs = this.#waitMs();
    // Append nothing if the session has been renewed in the meantime, or this node is no longer the leader.
    if (waitMs === null || waitMs > DEFERRED_MS) {
      this.onTurn();
      return;
    }
    this.#isPlanned = true;
    this.request({ kind: 'command', command: NOTHING, repeatable: true }, LIMIT_MS, () => {
      this.#isPlanned = false;
      this.onTurn();
    });
  }

  /**
   * The time until the leader must append an entry. Null if no session is due to expire, or this node does not lead.
   */
  #waitMs(): number | null {
    const { leadership, logTimeMs } = this.raft;
    if (leadership === null) return null;
    const { nextEndMs, timeMs } = this.machine;
    if (nextEndMs === null) return null;
    const overdueInMs = nextEndMs - OVERDUE_MS - logTimeMs;
    const unwrittenMs = timeMs + MAX_UNWRITTEN_MS - logTimeMs;
    // Add 1 ms, because a session expires only once the log time is past its deadline.
    return Math.min(nextEndMs + 1 - logTimeMs, Math.max(overdueInMs, unwrittenMs));
  }
}
