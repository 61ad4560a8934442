import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { ReadSet } from '../data/transactions/read-set.ts';
import type { SharedData } from '../../../tab/data/writes/shared-data.ts';
import type { Grant } from '../guests/protocol/grants.ts';
import type { GuestServer } from '../guests/server/guest-server.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { GUESTS_WAIT_TOPIC, NEWER_GUEST_TOPIC, REQUEST_TOPIC } from '../seam/action-protocol.ts';
import type { ActionsReport } from '../seam/actions-report.ts';
import { createCommonSeam, type TabParts } from '../seam/common-seam.ts';
import { outdatedProblem } from '../status/problem.ts';
import { remedyFor, remedyForHosts } from '../status/remedy.ts';
import type { MemberSeam } from '../seam/seam.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import type { Topics } from '../../../tab/supervisor/topics.ts';

/**
 * The executor's response timeout, in election timeouts. `patienceMs` raises the result to at least `MIN_SILENCE_MS`,
 * and then adds `SILENCE_MARGIN_MS`.
 */
const SILENCE_TIMEOUTS = 1.5;
const MIN_SILENCE_MS = 3000;
const SILENCE_MARGIN_MS = 1000;
/** The minimum interval between wake-up messages to the node. A woken room stays awake for longer than this. */
const AWAKE_MS = 1000;

export type MemberParts<V> = TabParts<SharedData<V>, Topics>;

/**
 * Builds the *seam* of a member's tab: the internal interface through which the add-on for actions uses the library.
 * `MemberSeam` documents each function. Actions are functions of the app, which one tab, the *executor*, runs for all
 * tabs.
 */
export function createMemberSeam<V>(
  tab: RoomTab<V>,
  guests: GuestServer<V>,
  report: ActionsReport,
): MemberSeam {
  const { data, topics, listeners, supervisor } = tab;
  const { platform, app } = tab.setup;
  const peerAt = (page: string) => topics.peers.find((peer) => peer.page === page);
  const timersKey = (): BrowserKey => STORAGE_KEYS.timersBegun.key(supervisor.keys.clusterId);
  const noteVersion: MemberSeam['noteVersion'] = (highest, isOutdated) => {
    const remedy = remedyFor(platform, `actions/${app}`, { highest, isOutdated });
    report.setRemedy(remedy);
    data.versionFence.outdatedMessage = remedy && outdatedProblem(remedy).message;
    return remedy?.text ?? null;
  };
  data.versionFence.onOutdated = (highest) => noteVersion(highest, true);
  return {
    ...createCommonSeam({ data, topics, sharedClock: guests.sharedClock }, platform),
    kind: 'member',
    pendingWrites: data.pendingWrites,
    isSureOfTime: () => guests.sharedClock.isSure,
    createId: () => platform.createSecret(),
    /** Calls the listener after each change of the member or its node. Returns a function that removes it. */
    onStatus(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    onGreeted: (listener) => void topics.greetingListeners.add(listener),
    /** Whether this tab is connected to the page, and can reach its node. The add-on asks this about the executor. */
    isReachable(page) {
      const peer = peerAt(page);
      if (peer === undefined) return false;
      const member = supervisor.run?.status?.members.find(({ id }) => id === peer.memberId);
      // Observers are not in the member list, so treat them as reachable whenever they are connected.
      return member?.reachable ?? true;
    },
    nameOf(page) {
      const memberId = page === topics.page ? supervisor.run?.memberId : peerAt(page)?.memberId;
      return supervisor.run?.status?.members.find(({ id }) => id === memberId)?.name ?? null;
    },
    /**
     * Returns how long a reachable page may be silent before it is considered blocked. Crashes do not depend on this
     * timeout, because a crashed page becomes unreachable sooner.
     */
    patienceMs() {
      const electionTimeoutMs = electionTimeoutOf(supervisor.run?.status ?? null);
      return Math.max(MIN_SILENCE_MS, SILENCE_TIMEOUTS * electionTimeoutMs) + SILENCE_MARGIN_MS;
    },

    // The executor runs actions as transactions. After a conflict, it takes a *claim*, which asks the other tabs to
    // hold back their writes.
    readSet: (copy, inFlight) => new ReadSet(copy, inFlight),
    commit: (instructions, place) =>
      data.commit(instructions, data.startOwnTimeout(), place, { usesSideSession: true }),
    takeClaim: () => data.calls.claims.take(),
    /**
     * Sends the latest commit to the node of `page` immediately, because that page is waiting for it. Otherwise the
     * leader would not send it until the next tick.
     */
    pushCommitTo(page) {
      const member = peerAt(page)?.memberId;
      if (typeof member === 'string') data.calls.node?.post({ type: 'supply', member: member as MemberId });
    },
    commitIfBlocked: (instructions) => data.calls.node?.post({ type: 'watchdog', instructions }),

    // Read and store the cluster time up to which this browser has started running timers (scheduled actions).
    timersBegunUpTo: () => Number(platform.browserStorage.getItem(timersKey())) || 0,
    noteTimersBegun: (upTo) => platform.browserStorage.setItem(timersKey(), String(upTo)),

    // Guests run no node, and call actions through a member. A *grant* names the invitation with which a guest came.
    readGrant: (grant, source) => guests.readGrant(grant as Grant, source),
    routeGuestCalls: (executor) => guests.calls.routeTo(executor),
    askForExecutor: () => topics.broadcast(GUESTS_WAIT_TOPIC, null),
    announceNewerGuest: (version) => topics.broadcast(NEWER_GUEST_TOPIC, version),
    setNewerGuest: (hasNewerGuest) => report.setNewerGuest(hasNewerGuest),

    /**
     * Updates the status advice about outdated actions. The add-on calls this periodically and before each action, with
     * the highest actions version that has run in the room.
     *
     * If this page is outdated, returns the message with which the add-on rejects its calls. Otherwise, clears the
     * advice and returns null. `remedyFor` also stores the version, so that the next page can tell whether reloading
     * helped.
     */
    noteVersion,
    fenceWrites: (version, highest) => data.versionFence.setVersions(version, highest),
    remedyForMembers: () => remedyForHosts(report.remedy?.advice === 'ask-owner').text,
    setHealth: (health) => report.setHealth(health),
    onDiagnose(diagnose) {
      report.diagnose = diagnose;
    },
  };
}

/**
 * Wakes this tab's node whenever the page sends an action request, for itself or for a guest. Actions travel between
 * pages and bypass the nodes, so they would not otherwise wake an idle room. Idle nodes only ping every few seconds,
 * and would be slow to notice that a tab that is both executor and leader has hung.
 */
export function wakeForActions<V>({ data, topics, setup }: RoomTab<V>): void {
  const { clock } = setup.platform;
  let wokenAt = -Infinity;
  topics.onSend = (topic) => {
    if (topic !== REQUEST_TOPIC || clock.now() - wokenAt < AWAKE_MS) return;
    wokenAt = clock.now();
    data.calls.node?.post({ type: 'wake' });
  };
}
