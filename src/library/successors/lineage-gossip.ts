import { tell, tellAll, type MessageOf } from '../common/departure-messages.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import type { Forks } from './forks.ts';
import { NO_BASE } from './lineage.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/** A message that returns to a tab within this time, or `ECHO_TIMEOUTS` election timeouts, is an echo. */
const ECHO_MS = 10_000;
const ECHO_TIMEOUTS = 5;

/**
 * Shares a cluster's `Lineage` among its tabs, also with those that open later: its successor (the cluster that
 * `startAnew()` created from it), its predecessors, and the report of a fork (two sides that write separately). This is
 * gossip and not a log entry, because it must work without a quorum (docs/decisions/recovery.md).
 *
 * A cluster's *secret* names it and lets a tab join it. A successor's *base* describes the data with which it began.
 * `NO_BASE` is the empty one. An *announcer* is a page of another cluster that connects to say that it has a quorum.
 */
export class LineageGossip {
  /**
   * The last broadcast as JSON, without its countdowns, to detect changes. Null: this tab has had nothing to report.
   */
  #told: string | null = null;
  /** When this tab forwarded the news of each successor, by its secret. */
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
    if (this.#told !== null) this.#tell(page);
    if (successor !== null) tell(mesh, page, { type: 'successor', ...successor, isLive: false });
  }

  /**
   * Runs when the tab's status or connections change. Sends the lineage to all connected pages if it differs from the
   * last broadcast. The first broadcast waits until this tab knows of a report (`stamp` above 0) or a predecessor, or
   * sees another side.
   */
  onChange(): void {
    const { record, predecessors, otherSide, weight } = this.#message;
    if (this.#told === null && record.stamp === 0 && predecessors.length === 0 && otherSide === null) return;
    const told = JSON.stringify([record.stamp, predecessors.map(({ secret }) => secret), otherSide, weight]);
    if (told === this.#told) return;
    this.#told = told;
    for (const page of this.deps.mesh.connectedPages()) this.#tell(page);
  }

  /** Merges what another page reports into this browser's lineage, and into this tab's view of the forks. */
  onMessage(page: string, message: MessageOf<'lineage' | 'successor' | 'fork'>): void {
    const { run, secret } = this.deps;
    if (message.type === 'successor') this.#onSuccessor(page, message);
    else if (message.type === 'fork') this.#onFork(page, message);
    else {
      run.lineage.mergeRecord(message.record);
      // A cluster must not become its own predecessor, or it would announce itself to its own tabs.
      run.lineage.addPredecessors(message.predecessors.filter((each) => each.secret !== secret));
      this.forks.onLineageMessage(page, message);
    }
  }

  get #message(): MessageOf<'lineage'> {
    const { record, predecessors } = this.deps.run.lineage;
    return { type: 'lineage', record, predecessors, otherSide: this.forks.seen, weight: this.forks.weight };
  }

  /**
   * Sends the lineage to a page. A tab of 0.5.0 or older reads only `fork` messages, and treats each report as new. So
   * it is told only of a fork whose other side is open now, or whose report has ended. `twin` names the other side only
   * if that has an empty base, as a second successor of the same predecessor has.
   */
  #tell(page: string): void {
    const { mesh, run } = this.deps;
    const { isForked, hasEndedFork, fork } = run.lineage;
    if (mesh.reads(page, 'lineage')) tell(mesh, page, this.#message);
    else if (hasEndedFork) tell(mesh, page, { type: 'fork', isOver: true, twin: null });
    else if (isForked && this.forks.seen !== null)
      tell(mesh, page, {
        type: 'fork',
        isOver: false,
        twin: fork?.base?.lastIndex === 0 ? fork.secret : null,
      });
  }

  /**
   * Handles a `fork` message. Another cluster sends it to say that it has a quorum, and names itself in `from`. `twin`
   * is the secret of a second successor of this cluster's predecessor. `isOver`: a tab has ended the report. The sender
   * is not known to be created from this cluster's data, so it gets `NO_BASE`.
   */
  #onFork(page: string, { isOver, twin, from }: MessageOf<'fork'>): void {
    const { lineage } = this.deps.run;
    if (!isOver) this.forks.onAnnouncer(page, { secret: null, ...from, base: NO_BASE, isSuccessor: false });
    if (twin !== null) lineage.setTwin(twin);
    // Without `from`, a tab of 0.5.0 or older is sending its own report. Adopt it if it differs from this browser's.
    if (from !== undefined || isOver !== lineage.isForked) return;
    if (isOver) lineage.endFork();
    else lineage.reportFork('unknown');
  }

  /**
   * Stores and forwards the news of a successor. `isLive`: it comes from that cluster itself, which has a quorum, so it
   * replaces a known successor. A second-hand report counts only if none is known, and this browser has not already
   * failed to find a leader there.
   */
  #onSuccessor(
    page: string,
    { secret, base, isLive, generation, fingerprint }: MessageOf<'successor'>,
  ): void {
    const { lineage } = this.deps.run;
    const { successor, fork } = lineage;
    if (isLive) this.forks.onAnnouncer(page, { secret, base, generation, fingerprint, isSuccessor: true });
    // Already known. A successor that this cluster has outlived stays recorded as its fork.
    if (secret === fork?.secret || secret === successor?.secret) return;
    if (!isLive && (successor !== null || lineage.hasFailed(secret, 'no-leader'))) return;
    lineage.setSuccessor({ secret, base });
    this.#passOn({ type: 'successor', secret, base, isLive: false });
  }

  /**
   * Forwards the message to all pages, unless it is an echo. Two messages that replace each other would otherwise
   * circulate forever.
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
