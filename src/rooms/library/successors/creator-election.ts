import type { BootstrapState } from '../../../node/replica/bootstrap-state.ts';
import { invalid } from '../../../tab/api/cluster-error.ts';
import { tell, type MessageOf } from '../common/departure-messages.ts';
import { compareLogs, logEndOf, whyNotStartRoomAnew } from '../common/votes.ts';
import type { CopyTransfer } from './copy-transfer.ts';
import type { Successor } from './lineage.ts';
import { waitWhileRunning, type SurvivorDeps } from './surviving-run.ts';

/**
 * How long the majority must be missing before a successor is created. This gives a reloading tab time to reconnect.
 */
const MISSING_MS = 5000;
/** The maximum time to wait for pending connections and for this browser's stand-ins. */
const SEARCH_MS = 20_000;
const SEARCH_POLL_MS = 250;
/** The timeout for survey responses is `SURVEY_MS` plus `SURVEY_ROUND_TRIPS` round trips. Slower tabs are ignored. */
const SURVEY_MS = 3000;
const SURVEY_ROUND_TRIPS = 2;
/**
 * How long to wait for another tab to create the successor before surveying the tabs again. This includes the time that
 * the successor needs to connect to this tab and announce itself.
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
  /**
   * The time at which this tab lost the majority, or its start time if it never had one. Infinity while a majority is
   * reachable or this member is removed.
   */
  #majorityMissingSince: number;
  #stage: 'idle' | 'asking' | 'creating' = 'idle';
  /** The time until which this tab waits for another tab to create the successor. */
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
   * The round-trip time of the slowest peer link. Timeouts here use this instead of the election timeout, which
   * reflects only the latency to voters, all of which may be gone.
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
   * Agrees with the other tabs on which of them creates the successor, after waiting for tabs that may still connect.
   * Resolves with one of the following, or throws if the cluster turns out to be available:
   *
   * - A cluster to join, such as a successor that another tab has created.
   * - The state from which this tab must create the successor.
   * - Null, if there is no data or this tab's node does not respond.
   *
   * `isSearching` returns true while one of this browser's closed members, which may have the newest replica, has yet
   * to respond. If `mayJoin` is false, the user wants a separate cluster, and other creators are ignored.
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
      // Also wait for pages whose member is unknown, because they may be between two connection attempts.
      mesh.peers().some(({ state, memberId }) => state === 'connecting' || memberId === null) ||
      // Wait for each connected page's first message, which may announce a successor.
      run.awaitsAnnouncement ||
      isSearching();
    const searchEndsAt = this.#now + SEARCH_MS;
    while (found() === null && this.#now < searchEndsAt && shouldKeepWaiting()) await wait(SEARCH_POLL_MS);
    for (;;) {
      await wait(mayJoin ? this.#creatingElsewhereUntil - this.#now : 0);
      if (found() !== null) return found();
      // Keep waiting if a survey from another tab extended the deadline in the meantime.
      if (mayJoin && this.#now < this.#creatingElsewhereUntil) continue;
      const state = await this.#tryToCreate(mayJoin);
      // With a timeout of 0, `wait` is only a check: it throws if the majority returned during the attempt.
      await wait(0);
      if (state !== 'later' && found() === null) return state;
    }
  }

  /**
   * Ends the attempt that `agree` started, so that other tabs stop deferring to this one. Call it after both success
   * and failure.
   */
  giveUp(): void {
    this.#stage = 'idle';
  }

  /**
   * Waits until `holds` returns true or the timeout expires. Throws as soon as the node stops, or a successor is no
   * longer allowed, for example because the majority has returned.
   */
  async #waitAsSurvivor(timeoutMs: number, holds: () => boolean): Promise<void> {
    const { run } = this.deps;
    await waitWhileRunning(run, timeoutMs, () => whyNotStartRoomAnew(run.status) !== null || holds());
    const rejection = whyNotStartRoomAnew(run.status);
    if (rejection !== null) throw invalid(rejection);
  }

  /**
   * Surveys the connected tabs, and resolves with the successor's initial state, or null if no state is available.
   * Resolves with `later` if another tab has priority, or the tab with the newest replica has disconnected. Throws if
   * any tab has a quorum.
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
   * Asks the pages for their last log positions, skipping those with conflicting replicas. Returns the responses that
   * arrive before the timeout. It also refreshes this tab's status, so that callers compare the responses with its
   * current log.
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
   * Returns the state of the tab with the newest log, fetching it if that is another tab. Returns `later` if that tab
   * disconnects, and throws if the transfer fails. Returns null if no other log is newer and this tab's node has no
   * data or does not respond.
   */
  async #newestCopy(responses: readonly SurvivorResponse[]): Promise<BootstrapState | null | 'later'> {
    const { run } = this.deps;
    const [newest] = responses.toSorted(([, one], [, other]) => compareLogs(other, one));
    if (newest === undefined || compareLogs(newest[1], logEndOf(run.status)) <= 0)
      return run.bootstrapState();
    return (await this.transfer.fetch(newest[0])) ?? 'later';
  }

  /**
   * Answers a survey, and lets its sender create the successor unless this tab has priority. If two tabs survey
   * simultaneously, the lower page id has priority. The node's status is refreshed first, so that the response has its
   * current log position.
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
