import { encodeTransaction } from '../../core/kv/instruction.ts';
import type { Raft } from '../../core/raft/state.ts';
import { encodeEnvelope } from '../../core/session/envelope.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { LEASE_TTL_MS, RENEW_MS } from './lease.ts';
import type { Request } from './session.ts';

/** The timeout for applying the entry. */
const LIMIT_MS = 5000;
/**
 * The core learns of the newest ticks only with its next input, so log time may be this much later than the core
 * reports.
 */
const DEFERRED_MS = 500;
const MIN_DELAY_MS = 100;
/** A live tab renews its session before it has less time left than this. */
const OVERDUE_MS = LEASE_TTL_MS - 1.5 * RENEW_MS;
/**
 * While a session is overdue, the leader writes the log time at this interval. A new leader resumes from the time in
 * the log, so at most this much is lost.
 */
const MAX_UNWRITTEN_MS = 1000;

const NOTHING = encodeEnvelope({ kind: 'plain', command: encodeTransaction([]) });

/**
 * Sessions expire by log time, which only entries carry. In an idle cluster, the leader appends an entry when a session
 * that owns something is due. So all nodes end the session at the same index.
 */
export class Expiry {
  #isPlanned = false;

  constructor(
    private readonly clock: Clock,
    private readonly raft: Pick<Raft, 'leadership' | 'logTimeMs'>,
    /** `timeMs`: the log time of the newest entry. */
    private readonly machine: { readonly nextEndMs: number | null; readonly timeMs: number },
    private readonly request: Request,
  ) {}

  /** Call it after each turn of the node. */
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
    // The session has been renewed meanwhile, or another node leads.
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

  /** The time until an entry is needed. Null: none will be, or this node does not lead. */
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
