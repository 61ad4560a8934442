import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { MemberTab } from '../../tab/member-tab.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import { SharedClock, type StepBack } from '../topics/shared-clock.ts';

type Tab = Pick<MemberTab, 'topics' | 'listeners' | 'bootstrap'> & {
  readonly setup: { readonly platform: RoomPlatform };
  readonly supervisor: Pick<MemberTab['supervisor'], 'run' | 'keys' | 'isClosed'>;
};

/**
 * A tab with a quorum waits at least this long for another tab to tell it the time, and at least `WAIT_TIMEOUTS`
 * election timeouts.
 */
const MIN_WAIT_MS = 10_000;
const WAIT_TIMEOUTS = 2;

/** The smallest clock correction that is stored. Every response from the leader causes one, even in an idle room. */
const STORED_STEP_MS = 100;

/**
 * Keeps this browser's id in a cluster (`self.id`) and the cluster's shared time (`now()`), which tabs get from the
 * leader's page. Both are stored in the browser, so they outlive the page. They follow the tab to a cluster that
 * `startAnew` creates.
 */
export class Identity {
  readonly clock: SharedClock;
  /** Resolves once the clock is set. */
  readonly hasTime: Promise<void>;
  /** How far the cluster's time is ahead of the device's date, as it is stored. Null: not known yet. */
  #aheadMs: string | null;
  /** The clock's record that the device's date was set back. Null: there is none. */
  #stepBack: StepBack | null;
  /** The cluster for which the id was last stored. */
  #clusterId = '';
  /** The pages that the clock has last asked for the time, as a string to detect a change. */
  #askedPages = '';
  /** The leader's page, and the term in which this tab found it. */
  #followed: { readonly term: number | undefined; readonly page: string } | null = null;
  #cancelWait: (() => void) | null = null;

  constructor(
    private readonly tab: Tab,
    /** The result of `findSelfId`. */
    readonly id: string,
  ) {
    const { platform } = tab.setup;
    let onTime = (): void => undefined;
    this.hasTime = new Promise((resolve) => (onTime = resolve));
    this.#aheadMs = platform.browserStorage.getItem(this.#keyOf('clockOffset'));
    this.#stepBack = parseStepBack(platform.browserStorage.getItem(this.#keyOf('clockStepBack')));
    this.clock = new SharedClock({
      clock: platform.clock,
      topics: tab.topics,
      reference: () => this.#leaderPage(),
      hasQuorum: () => tab.supervisor.run?.status?.hasQuorum === true,
      // The clock calls this when it is set or corrected. The negated `<` also replaces a stored value that is not a
      // number.
      store: (aheadMs, stepBack) => {
        const hasMoved =
          this.#aheadMs === null || !(Math.abs(aheadMs - Number(this.#aheadMs)) < STORED_STEP_MS);
        if (hasMoved || stepBack !== this.#stepBack) {
          this.#stepBack = stepBack;
          this.#aheadMs = String(Math.round(aheadMs));
          this.#store();
        }
        onTime();
      },
    });
    // A stored offset gives only a *guess*, because the device's date may have changed. The creator's date defines the
    // time.
    if (this.#aheadMs !== null) this.clock.set(Number(this.#aheadMs) || 0, this.#stepBack);
    else if (tab.bootstrap) this.clock.bootstrap();
    this.#store();
    tab.listeners.add(() => this.#onChange());
  }

  /**
   * Called after each change of the node or its connections. Stops the clock once the tab is closed, and stores the id
   * and time after the tab creates a room or moves. Asks for the time whenever the pages to ask have changed: the
   * leader's page, or all pages if the tab has no time, or only a guess and no leader.
   */
  #onChange(): void {
    const { clock } = this;
    const { supervisor, topics } = this.tab;
    const { run, keys, isClosed } = supervisor;
    if (isClosed) {
      clock.close();
      this.#cancelWait?.();
      return;
    }
    if (keys.clusterId !== this.#clusterId) this.#store();
    const leaderPage = this.#leaderPage();
    if (!clock.isSet) this.#fallBackToDeviceDate(run, leaderPage);
    // Include each page's support for topics, so that a page is asked again once its greeting reports that support.
    const asked =
      clock.isSet && (leaderPage !== null || !clock.isGuess)
        ? (leaderPage ?? '')
        : topics.peers.map(({ page }) => `${page}${run?.mesh?.reads(page, 'topic')}`).join();
    if (asked !== this.#askedPages) clock.ask();
    this.#askedPages = asked;
  }

  /**
   * Called while the clock is not set. A tab with a quorum takes its device's date (an offset of 0) if no tab tells it
   * the time: at once if it leads or the leader's release has no shared clock, and otherwise after a wait.
   */
  #fallBackToDeviceDate(run: Tab['supervisor']['run'], leaderPage: string | null): void {
    const { clock } = this.tab.setup.platform;
    const greetedLeader = run?.peers().find(({ page, memberId }) => page === leaderPage && memberId !== null);
    const isLeaderTooOld =
      greetedLeader !== undefined && run?.mesh?.reads(greetedLeader.page, 'topic') === false;
    if (run?.status?.hasQuorum !== true) {
      this.#cancelWait?.();
      this.#cancelWait = null;
    } else if (run.status.role === 'leader' || isLeaderTooOld) {
      this.clock.set(0);
    } else {
      const waitMs = Math.max(MIN_WAIT_MS, WAIT_TIMEOUTS * electionTimeoutOf(run.status));
      this.#cancelWait ??= clock.after(waitMs, () => {
        if (!this.clock.isSet) this.clock.set(0);
      });
    }
  }

  /**
   * The page from which this tab takes the time. Null: this tab leads, or reaches no leader. A copied browser profile
   * can run the leader's member in a second page, and the node needs a moment to detect that (`isApart`). A real leader
   * keeps its page for its whole term, so a tab that has the time stays with the first page that it has found in a
   * term.
   */
  #leaderPage(): string | null {
    const { run } = this.tab.supervisor;
    if (run === null || run.status?.role === 'leader') return null;
    const { leader, term, members = [] } = run.status ?? {};
    const id = members.find(({ name }) => name === leader)?.id;
    const pages = this.tab.topics.peers.filter(
      ({ memberId, page }) => memberId === id && !run.connections.isApart(page),
    );
    const known = this.#followed;
    const hasTime = this.clock.isSet && !this.clock.isGuess;
    if (known === null || known.term !== term || run.connections.isApart(known.page) || !hasTime)
      this.#followed = pages[0] === undefined ? null : { term, page: pages[0].page };
    return pages.find(({ page }) => page === this.#followed?.page)?.page ?? null;
  }

  /**
   * Stores the id and the clock's state for the tab's current cluster. It never overwrites an id that is stored there.
   */
  #store(): void {
    const { platform } = this.tab.setup;
    const { browserStorage } = platform;
    const { keys, run } = this.tab.supervisor;
    // A tab that creates the room stores only while its node runs, so that a failed attempt leaves nothing behind.
    if (this.tab.bootstrap && run?.isRunning !== true) return;
    // After creating a room or moving, the claim makes the browser's other tabs take this id too (see `findSelfId`).
    if (keys.clusterId !== this.#clusterId) void platform.claimSelfId(keys.clusterId, this.id);
    this.#clusterId = keys.clusterId;
    if (browserStorage.getItem(STORAGE_KEYS.selfId.key(keys.clusterId)) === null)
      browserStorage.setItem(STORAGE_KEYS.selfId.key(keys.clusterId), this.id);
    if (this.#aheadMs !== null) browserStorage.setItem(this.#keyOf('clockOffset'), this.#aheadMs);
    if (this.#stepBack === null) browserStorage.removeItem(this.#keyOf('clockStepBack'));
    else browserStorage.setItem(this.#keyOf('clockStepBack'), formatStepBack(this.#stepBack));
  }

  #keyOf(name: 'clockOffset' | 'clockStepBack'): BrowserKey {
    return STORAGE_KEYS[name].key(this.tab.supervisor.keys.clusterId);
  }
}

/**
 * The id that this browser has in the cluster, or else a new one. `claimSelfId` makes tabs that open together agree on
 * one. It keeps the first claim in IndexedDB, so it also finds the id if `browserStorage` is full or was cleared. A tab
 * that creates the room claims its id later, because a failed attempt must leave nothing behind.
 */
export async function findSelfId(tab: Tab): Promise<string> {
  const { platform } = tab.setup;
  const { clusterId } = tab.supervisor.keys;
  const known = platform.browserStorage.getItem(STORAGE_KEYS.selfId.key(clusterId));
  if (known !== null) return known;
  const id = platform.createSecret();
  return tab.bootstrap ? id : platform.claimSelfId(clusterId, id);
}

function formatStepBack({ byMs, toDate, seenDate }: StepBack): string {
  return [byMs, toDate, seenDate].join(' ');
}

function parseStepBack(stored: string | null): StepBack | null {
  const [byMs = NaN, toDate = NaN, seenDate = NaN] = stored?.split(' ').map(Number) ?? [];
  return [byMs, toDate, seenDate].every(Number.isFinite) ? { byMs, toDate, seenDate } : null;
}
