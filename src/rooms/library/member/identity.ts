import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import { SharedClock, type StepBack } from '../topics/shared-clock.ts';
import type { RoomTab } from './room-tab.ts';

type Tab = Pick<RoomTab<unknown>, 'topics' | 'listeners' | 'bootstrap'> & {
  readonly setup: { readonly platform: RoomPlatform };
  readonly supervisor: Pick<RoomTab<unknown>['supervisor'], 'run' | 'keys' | 'isClosed'>;
};

/**
 * How long a tab with a quorum waits to receive the cluster time before it uses its device clock. The wait is the
 * longer of `MIN_WAIT_MS` and `WAIT_TIMEOUTS` election timeouts.
 */
const MIN_WAIT_MS = 10_000;
const WAIT_TIMEOUTS = 2;
/**
 * The wait of a leader, which allows for three requests. It is shorter, because followers that lack the time are
 * waiting for the leader's.
 */
const LEADER_WAIT_MS = 2500;

/**
 * Clock corrections smaller than this are not stored. Each response from the leader causes a small correction, so even
 * an idle room would otherwise keep writing to storage.
 */
const STORED_STEP_MS = 100;

/**
 * Maintains this browser's id in a cluster (`self.id`) and the cluster time (`now()`), which is synchronized with the
 * leader's page. Both are stored in the browser, so they survive a reload. They are also carried over when the tab
 * moves to a successor.
 */
export class Identity {
  readonly clock: SharedClock;
  /** Resolves once the clock is set. */
  readonly hasTime: Promise<void>;
  /** The cluster time minus the device time, as the string kept in `localStorage`. Null until it is known. */
  #aheadMs: string | null;
  /** Describes a backward jump of the device clock that `SharedClock` has detected, or null if there was none. */
  #stepBack: StepBack | null;
  /** The cluster for which the id was last stored. */
  #clusterId = '';
  /** The pages that the clock has last asked for the time, as a string to detect a change. */
  #askedPages = '';
  /** The leader's page, and the term in which this tab found it. */
  #followed: { readonly term: number | undefined; readonly page: string } | null = null;
  /** The timer after which the tab uses its device clock. */
  #wait: { readonly isLeader: boolean; readonly cancel: () => void } | null = null;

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
      // Called when the clock is set or corrected. The comparison uses `!(a < b)` instead of `a >= b`, so that a
      // corrupt stored offset (NaN) is replaced too.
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
    // Start from the stored offset, which is only an estimate, because the device clock may have changed since. In a
    // new room, the creator's device clock defines the cluster time.
    if (this.#aheadMs !== null) this.clock.set(Number(this.#aheadMs) || 0, this.#stepBack);
    else if (tab.bootstrap) this.clock.bootstrap();
    this.#store();
    tab.listeners.add(() => this.#onChange());
  }

  /**
   * Called after each change of the node or its connections. Stops the clock if the tab has closed, and stores the id
   * and time if the tab is in a new cluster.
   *
   * It also requests the time whenever the time sources change. The source is normally the leader's page. All pages are
   * sources if the clock is unset, or if it is only an estimate and no leader is reachable.
   */
  #onChange(): void {
    const { clock } = this;
    const { supervisor, topics } = this.tab;
    const { run, keys, isClosed } = supervisor;
    if (isClosed) {
      clock.close();
      this.#wait?.cancel();
      return;
    }
    if (keys.clusterId !== this.#clusterId) this.#store();
    const leaderPage = this.#leaderPage();
    if (!clock.isSet) this.#fallBackToDeviceDate(run);
    // Build a string that changes when the time sources do. It includes whether each page has greeted, because a
    // request is dropped until then, and must be repeated.
    const asked =
      clock.isSet && (leaderPage !== null || !clock.isGuess)
        ? (leaderPage ?? '')
        : topics.peers.map(({ page }) => `${page}${run?.mesh?.hasGreeted(page)}`).join();
    if (asked !== this.#askedPages) clock.ask();
    this.#askedPages = asked;
  }

  /**
   * Sets the cluster time from the device clock if the tab has a quorum but no other tab supplies the time. This
   * happens immediately if it leads alone, and otherwise after a timeout. A leader waits too, because a new member can
   * be elected before the first response arrives.
   */
  #fallBackToDeviceDate(run: Tab['supervisor']['run']): void {
    const isLeader = run?.status?.role === 'leader';
    if (run?.status?.hasQuorum !== true || this.#wait?.isLeader !== isLeader) {
      this.#wait?.cancel();
      this.#wait = null;
    }
    if (run?.status?.hasQuorum !== true) return;
    const useDeviceDate = (): void => {
      if (!this.clock.isSet) this.clock.set(0);
    };
    if (isLeader && this.tab.topics.peers.length === 0) {
      useDeviceDate();
      return;
    }
    const followerWaitMs = Math.max(MIN_WAIT_MS, WAIT_TIMEOUTS * electionTimeoutOf(run.status));
    const { clock } = this.tab.setup.platform;
    this.#wait ??= {
      isLeader,
      cancel: clock.after(isLeader ? LEADER_WAIT_MS : followerWaitMs, useDeviceDate),
    };
  }

  /**
   * Returns the leader's page, which is this tab's time source. Null if this tab is the leader or cannot reach one.
   *
   * A copied browser profile can run the leader's member in a second page, and the node takes a moment to detect that
   * (`isApart`). A real leader never changes pages within a term, so once the clock is synchronized, this keeps the
   * first page found in each term.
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
    // When creating a room, store nothing until the node is running, so that a failed attempt leaves no data behind.
    if (this.tab.bootstrap && run?.isRunning !== true) return;
    // Register the id for a new cluster, so that this browser's other tabs use the same id (see `findSelfId`).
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
 * Returns this browser's id in the cluster, and creates one if necessary. `claimSelfId` keeps the first id in
 * IndexedDB, so tabs that open simultaneously get the same id, even if `localStorage` is full or was cleared. That
 * id also wins over `localStorage`, where a crash can bring back the id of a user who has signed out. A tab that is
 * creating the room stores its id later, so that a failed attempt leaves no data behind.
 */
export async function findSelfId(tab: Tab): Promise<string> {
  const { platform } = tab.setup;
  const { clusterId } = tab.supervisor.keys;
  const key = STORAGE_KEYS.selfId.key(clusterId);
  const known = platform.browserStorage.getItem(key);
  const proposed = known ?? platform.createSecret();
  if (tab.bootstrap) return proposed;
  const id = await platform.claimSelfId(clusterId, proposed);
  if (known !== null && known !== id) platform.browserStorage.setItem(key, id);
  return id;
}

function formatStepBack({ byMs, toDate, seenDate }: StepBack): string {
  return [byMs, toDate, seenDate].join(' ');
}

function parseStepBack(stored: string | null): StepBack | null {
  const [byMs = NaN, toDate = NaN, seenDate = NaN] = stored?.split(' ').map(Number) ?? [];
  return [byMs, toDate, seenDate].every(Number.isFinite) ? { byMs, toDate, seenDate } : null;
}
