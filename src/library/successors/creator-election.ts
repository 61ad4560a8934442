import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import { invalid } from '../../tab/api/cluster-error.ts';
import { tell, type MessageOf } from '../common/departure-messages.ts';
import { compareLogs, logEndOf, whyNotStartRoomAnew } from '../common/votes.ts';
import type { CopyTransfer } from './copy-transfer.ts';
import type { Successor } from './lineage.ts';
import { waitWhileRunning, type SurvivorDeps } from './surviving-run.ts';

/** The majority must have been missing for this long, because this tab or a voter may only be reloading. */
const MISSING_MS = 5000;
/**
 * How long to wait, at most, for connections that are being set up, and for the workers that run this browser's closed
 * members.
 */
const SEARCH_MS = 20_000;
const SEARCH_POLL_MS = 250;
/** A tab is left out of a survey unless it responds within this time plus `SURVEY_ROUND_TRIPS` round trips. */
const SURVEY_MS = 3000;
const SURVEY_ROUND_TRIPS = 2;
/**
 * How long to wait for the successor that another tab is creating, before asking again. Its announcer must connect
 * first.
 */
const CREATOR_MS = 20_000;
const CREATOR_ROUND_TRIPS = 20;

type SurvivorResponse = readonly [page: string, answer: MessageOf<'survivor'>];

/**
 * When a cluster has permanently lost its quorum, several remaining tabs may call `startAnew()`. This class elects one
 * of them to create the successor. A tab surveys the others for their last log entries. Unless another tab goes first,
 * it fetches the newest replica and creates the successor from it (docs/decisions/recovery.md).
 */
export class CreatorElection {
  /** When this tab lost the majority, or else when it started. Infinity while it reaches a majority or is removed. */
  #majorityMissingSince: number;
  #stage: 'idle' | 'asking' | 'creating' = 'idle';
  /** Another tab may be creating the successor until this time. */
  #creatingElsewhereUntil = 0;
  readonly #responses = new Map<string, MessageOf<'survivor'>>();

  constructor(
    private readonly deps: SurvivorDeps,
    private readonly transfer: CopyTransfer,
  ) {
    this.#majorityMissingSince = this.#now;
  }

  get #now(): number {
    return this.deps.clock.now();
  }

  /**
   * The round trip of the slowest peer link. The election timeout is no guide: it follows only the voters, which may
   * all be gone.
   */
  get #roundTripMs(): number {
    return Math.max(0, ...(this.deps.run.status?.links ?? []).map(({ roundTripMs }) => roundTripMs ?? 0));
  }

  /** Makes this tab wait long enough for another tab to create and announce the successor. */
  #deferToOtherCreator(): void {
    this.#creatingElsewhereUntil = this.#now + CREATOR_MS + CREATOR_ROUND_TRIPS * this.#roundTripMs;
  }

  /** Runs when the tab's status or connections change. Tracks since when the majority has been missing, for `agree`. */
  onChange(): void {
    const { status } = this.deps.run;
    if (status !== null && whyNotStartRoomAnew(status) !== null)
      this.#majorityMissingSince = Number.POSITIVE_INFINITY;
    else this.#majorityMissingSince = Math.min(this.#majorityMissingSince, this.#now);
  }

  onMessage(page: string, message: MessageOf<'survey' | 'survivor'>): void {
    if (message.type === 'survey') void this.#respond(page);
    else this.#responses.set(page, message);
  }

  /**
   * Resolves with a cluster to join, such as a successor that another tab has created, or with the copy from which this
   * tab must create one. Null: there is no copy, or this tab's node does not respond. Throws if the cluster turns out
   * to be alive. It first waits for tabs that may still appear.
   *
   * `isSearching`: a closed member of this browser has not responded yet. It may have the newest copy. `mayJoin` is
   * false if the user wants a cluster of their own. Other creators are then ignored.
   */
  async agree(isSearching: () => boolean, mayJoin: boolean): Promise<Successor | BootstrapState | null> {
    const { run, mesh } = this.deps;
    const found = (): Successor | null => {
      const { destination, lineage } = run;
      return mayJoin && destination !== null && !lineage.hasFailed(destination.secret, 'behind')
        ? destination
        : null;
    };
    const wait = (timeoutMs: number): Promise<void> =>
      this.#waitAsSurvivor(timeoutMs, () => found() !== null);
    const shouldKeepWaiting = (): boolean =>
      this.#now - this.#majorityMissingSince < MISSING_MS ||
      run.signaling.state === 'connecting' ||
      // A page that has not named its member yet may be between two attempts to connect.
      mesh.peers().some(({ state, memberId }) => state === 'connecting' || memberId === null) ||
      // A connected page has sent nothing yet, and may announce a successor.
      run.awaitsAnnouncement ||
      isSearching();
    const searchEndsAt = this.#now + SEARCH_MS;
    while (found() === null && this.#now < searchEndsAt && shouldKeepWaiting()) await wait(SEARCH_POLL_MS);
    for (;;) {
      await wait(mayJoin ? this.#creatingElsewhereUntil - this.#now : 0);
      if (found() !== null) return found();
      // Another tab's survey has extended the wait meanwhile.
      if (mayJoin && this.#now < this.#creatingElsewhereUntil) continue;
      const state = await this.#tryToCreate(mayJoin);
      // This does not wait. It throws if the majority has returned during the attempt.
      await wait(0);
      if (state !== 'later' && found() === null) return state;
    }
  }

  /**
   * Call it when the attempt that began with `agree` is over, whatever its result. Later surveys no longer wait for
   * this tab.
   */
  giveUp(): void {
    this.#stage = 'idle';
  }

  /** Waits for the condition. Throws as soon as the node ends, or this tab must not start anew. */
  async #waitAsSurvivor(timeoutMs: number, holds: () => boolean): Promise<void> {
    const { run } = this.deps;
    await waitWhileRunning(run, timeoutMs, () => whyNotStartRoomAnew(run.status) !== null || holds());
    const rejection = whyNotStartRoomAnew(run.status);
    if (rejection !== null) throw invalid(rejection);
  }

  /**
   * Surveys the connected tabs once, and resolves with the successor's initial state. Throws if one of them has a
   * quorum. `later`: another tab goes first, or the tab with the newest copy has left. Null: as for `#newestCopy`.
   */
  async #tryToCreate(mayJoin: boolean): Promise<BootstrapState | null | 'later'> {
    this.#stage = 'asking';
    const responses = await this.#survey(this.deps.mesh.connectedPages());
    if (responses.some(([, { hasQuorum }]) => hasQuorum))
      throw invalid('Another tab reaches a majority of the voters, so the cluster is still available.');
    if (responses.some(([, { isAhead }]) => isAhead)) this.#deferToOtherCreator();
    this.#stage = !mayJoin || this.#now >= this.#creatingElsewhereUntil ? 'creating' : 'idle';
    return this.#stage === 'idle' ? 'later' : this.#newestCopy(responses);
  }

  /**
   * Asks the pages that share this node's history for the ends of their logs. Returns the responses that arrive in
   * time. `refresh` renews this tab's own status, with which the callers compare them.
   */
  async #survey(pages: readonly string[]): Promise<SurvivorResponse[]> {
    const { run, mesh } = this.deps;
    this.#responses.clear();
    const asked = pages.filter(
      (page) => !run.connections.isApart(page) && tell(mesh, page, { type: 'survey' }),
    );
    await run.refresh();
    const isDone = (page: string): boolean =>
      this.#responses.has(page) || !mesh.connectedPages().includes(page);
    const timeoutMs = Math.min(SURVEY_MS + SURVEY_ROUND_TRIPS * this.#roundTripMs, CREATOR_MS);
    await waitWhileRunning(run, timeoutMs, () => asked.every(isDone));
    return [...this.#responses];
  }

  /**
   * The state with the most up-to-date log: this tab's own, or one fetched from a respondent. `later`: that tab has
   * left. Null: no respondent has a newer log, and this tab's node has no data or does not respond. Throws if the
   * transfer fails.
   */
  async #newestCopy(responses: readonly SurvivorResponse[]): Promise<BootstrapState | null | 'later'> {
    const { run } = this.deps;
    const [newest] = responses.toSorted(([, one], [, other]) => compareLogs(other, one));
    if (newest === undefined || compareLogs(newest[1], logEndOf(run.status)) <= 0)
      return run.bootstrapState();
    return (await this.transfer.fetch(newest[0])) ?? 'later';
  }

  /**
   * Answers a survey, and defers to its sender unless this tab goes first. Of two that ask at once, the lower page id
   * goes first. `refresh` asks the node for its status, because
   * the last report may have an older end of the log.
   */
  async #respond(page: string): Promise<void> {
    const { run, mesh } = this.deps;
    const isAhead = this.#stage === 'creating' || (this.#stage === 'asking' && mesh.self < page);
    if (!isAhead) this.#deferToOtherCreator();
    await run.refresh();
    const hasQuorum = run.status?.hasQuorum ?? false;
    tell(mesh, page, { type: 'survivor', ...logEndOf(run.status), hasQuorum, isAhead });
  }
}
