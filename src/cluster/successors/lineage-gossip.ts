import { tell, tellAll, type MessageOf } from '../supervisor/departure-messages.ts';
import { electionTimeoutOf } from '../supervisor/votes.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/** A message that returns to a tab within this time, or so many election timeouts, is an echo. */
const ECHO_MS = 10_000;
const ECHO_TIMEOUTS = 5;

/** Spreads the news of a successor or a fork among the tabs of a cluster (docs/decisions/0030). */
export class LineageGossip {
  /** What this tab last announced about a fork. */
  #toldFork: boolean | null = null;
  /** This tab has come from the other side of a fork, and has heard of no tab that is still there. */
  #hasEndedFork = false;
  /** When this tab forwarded each recent message. */
  readonly #passedOn = new Map<string, number>();
  /** The pages that have reported a fork. */
  readonly #reporters = new Set<string>();

  constructor(private readonly deps: SurvivorDeps) {}

  /** A tab of the other side reports the fork only once. It then hangs up, and stays in this room while it has a quorum. */
  get seesOtherSide(): boolean {
    const { mesh } = this.deps;
    const connected = mesh.connectedPages();
    return [...this.#reporters].some((page) => mesh.isPresent(page) && !connected.includes(page));
  }

  onGreeted(page: string): void {
    const { successor } = this.deps.run.lineage;
    if (successor !== null) tell(this.deps.mesh, page, { type: 'successor', ...successor, isLive: false });
    if (this.#hasEndedFork) tell(this.deps.mesh, page, { type: 'fork', isOver: true, twin: null });
  }

  /** Tells each tab that this one meets that the fork is over. A tab that still sees two histories reports it again. */
  announceEnd(): void {
    this.setForked(false);
    this.#hasEndedFork = true;
  }

  onMessage(page: string, message: MessageOf<'successor' | 'fork'>): void {
    if (message.type === 'successor') this.#onSuccessor(message);
    else this.#onFork(page, message);
  }

  /**
   * Records that another cluster with the same history has a quorum, or no longer has. Other tabs are told of a change.
   */
  setForked(isForked: boolean, twin: string | null = null): void {
    const { run } = this.deps;
    const isNews = isForked !== this.#toldFork || (twin !== null && twin !== run.lineage.fork?.secret);
    this.#toldFork = isForked;
    if (isForked) this.#hasEndedFork = false;
    run.lineage.setForked(isForked);
    if (twin !== null) run.lineage.setTwin(twin);
    if (isNews) this.#passOn({ type: 'fork', isOver: !isForked, twin });
  }

  #onFork(page: string, { isOver, twin }: MessageOf<'fork'>): void {
    for (const other of this.#reporters) if (!this.deps.mesh.isPresent(other)) this.#reporters.delete(other);
    if (!isOver) this.#reporters.add(page);
    this.setForked(!isOver, twin);
  }

  /** A successor that has a quorum now replaces one that other tabs have only reported. */
  #onSuccessor({ secret, base, isLive }: MessageOf<'successor'>): void {
    const { run } = this.deps;
    const { successor, fork } = run.lineage;
    if (secret === fork?.secret) {
      if (isLive) run.lineage.setForked(true);
    } else if (successor === null || (isLive && secret !== successor.secret)) {
      run.lineage.setSuccessor({ secret, base });
      this.#passOn({ type: 'successor', secret, base, isLive: false });
    }
  }

  /** Two messages that replace each other would circle among the tabs for ever, so a tab forwards no echo. */
  #passOn(message: MessageOf<'successor' | 'fork'>): void {
    const now = this.deps.clock.now();
    const echoMs = Math.max(ECHO_MS, ECHO_TIMEOUTS * electionTimeoutOf(this.deps.run.status));
    for (const [text, at] of this.#passedOn) if (now - at > echoMs) this.#passedOn.delete(text);
    const text = JSON.stringify(message);
    if (this.#passedOn.has(text)) return;
    this.#passedOn.set(text, now);
    tellAll(this.deps.mesh, message);
  }
}
