import { tell, tellAll, type MessageOf } from '../common/departure-messages.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import type { Forks } from './forks.ts';
import { NO_BASE } from './lineage.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/**
 * After forwarding news of a successor, a tab does not forward it again for `ECHO_MS` or `ECHO_TIMEOUTS` election
 * timeouts, whichever is longer.
 */
const ECHO_MS = 10_000;
const ECHO_TIMEOUTS = 5;

/**
 * Shares a cluster's `Lineage` (its successor, predecessors and fork report) among its tabs, including tabs that open
 * later. This uses gossip instead of log entries, because it must work without a quorum (docs/decisions/recovery.md).
 * See `Forks` for the terms *secret*, *base* and *announcer*.
 */
export class LineageGossip {
  /**
   * The last broadcast as JSON, for change detection. It omits the `leftMs` fields, which change constantly. Null
   * before the first broadcast.
   */
  #told: string | null = null;
  /** Maps each successor's secret to the time at which this tab last forwarded news of it. */
  readonly #passedOn = new Map<string, number>();

  constructor(
    private readonly deps: SurvivorDeps,
    private readonly forks: Forks,
  ) {}

  /**
   * Brings a page that has just connected up to date. The successor is sent as a second-hand report (`isLive: false`),
   * because only that cluster itself can say that it has a quorum.
   */
  onGreeted(page: string): void {
    const { mesh, run } = this.deps;
    const { successor } = run.lineage;
    if (this.#told !== null) tell(mesh, page, this.#message);
    if (successor !== null) tell(mesh, page, { type: 'successor', ...successor, isLive: false });
  }

  /**
   * Broadcasts the lineage if it has changed. Called when the tab's status or connections change. Nothing is sent until
   * there is something to share: a fork record (`stamp` above 0), a predecessor, or an open side of a fork.
   */
  onChange(): void {
    const { record, predecessors, otherSide, weight } = this.#message;
    if (this.#told === null && record.stamp === 0 && predecessors.length === 0 && otherSide === null) return;
    const told = JSON.stringify([record.stamp, predecessors.map(({ secret }) => secret), otherSide, weight]);
    if (told === this.#told) return;
    this.#told = told;
    tellAll(this.deps.mesh, this.#message);
  }

  /** Merges what another page reports into this browser's lineage, and into this tab's view of the forks. */
  onMessage(page: string, message: MessageOf<'lineage' | 'successor' | 'fork'>): void {
    const { run, secret } = this.deps;
    if (message.type === 'successor') this.#onSuccessor(page, message);
    // The sender gets `NO_BASE`, because it is not known to be created from this cluster's data.
    else if (message.type === 'fork')
      this.forks.onAnnouncer(page, { ...message.from, base: NO_BASE, isSuccessor: false });
    else {
      run.lineage.mergeRecord(message.record);
      // Filter out this cluster. As its own predecessor, it would announce itself as a successor to its own tabs.
      run.lineage.addPredecessors(message.predecessors.filter((each) => each.secret !== secret));
      this.forks.onLineageMessage(page, message);
    }
  }

  get #message(): MessageOf<'lineage'> {
    const { record, predecessors } = this.deps.run.lineage;
    return { type: 'lineage', record, predecessors, otherSide: this.forks.seen, weight: this.forks.weight };
  }

  /**
   * Stores and forwards news of a successor. If `isLive` is true, the message comes directly from a successor with a
   * quorum, and replaces any known successor. Forwarded news is accepted only if no successor is known, and this
   * browser has not already failed to find a leader in that cluster.
   */
  #onSuccessor(
    page: string,
    { secret, base, isLive, generation = 0, fingerprint }: MessageOf<'successor'>,
  ): void {
    const { lineage } = this.deps.run;
    const { successor, fork } = lineage;
    if (isLive) this.forks.onAnnouncer(page, { secret, base, generation, fingerprint, isSuccessor: true });
    // Ignore a successor that is already known. It is stored as `fork` if this cluster has since regained its quorum.
    if (secret === fork?.secret || secret === successor?.secret) return;
    if (!isLive && (successor !== null || lineage.hasFailed(secret, 'no-leader'))) return;
    lineage.setSuccessor({ secret, base });
    this.#passOn({ type: 'successor', secret, base, isLive: false });
  }

  /**
   * Forwards the message to all pages, unless this tab has recently forwarded news of the same successor. Otherwise,
   * messages about two competing successors could circulate forever.
   */
  #passOn(message: MessageOf<'successor'>): void {
    const now = this.deps.clock.now();
    const echoMs = Math.max(ECHO_MS, ECHO_TIMEOUTS * electionTimeoutOf(this.deps.run.status));
    for (const [secret, at] of this.#passedOn) if (now - at > echoMs) this.#passedOn.delete(secret);
    if (this.#passedOn.has(message.secret)) return;
    this.#passedOn.set(message.secret, now);
    tellAll(this.deps.mesh, message);
  }
}
