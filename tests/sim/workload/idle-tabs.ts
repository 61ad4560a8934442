import { ClusterError, type Cluster } from '../../../src/rooms/library/index.ts';
import { PAGE_LIMITS } from '../../../src/rooms/library/contract/page-limits.ts';
import { hasClosedViews } from '../../../src/rooms/library/platform.ts';
import type { Replica } from '../../../src/node/replica/replica.ts';
import { checkIdle, levelsIn, levelsOfReplica, type Level } from '../../../src/sim/invariants/idle-levels.ts';
import type { TabNetwork } from '../../../src/rooms/simulated-browser/network.ts';
import type { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
import type { Referee } from '../../../src/sim/workload/referee.ts';
import { partsOf } from './tab-parts.ts';

const LIMIT_MS = 90_000;
/** No library interval is a multiple of this, so the polls sample every phase of each interval. */
const POLL_MS = 53;

/** The resources that an idle tab may hold. They depend on the workload's features, but not on the number of tabs. */
export interface IdleTab {
  /** Each socket adds one timer and two listeners. */
  readonly pageTimers: number;
  readonly listeners: number;
  readonly sockets: number;
  readonly workerTimers: number;
}

export interface HealedTab {
  readonly name: string;
  readonly tab: SimTab;
  /** The tab's cluster, or null for a guest. */
  readonly cluster: Cluster | null;
  /** Another tab of this browser runs a related room. One timer waits for it to close, so that the rooms can be compared. */
  readonly hasOpenRelative?: boolean;
  /** The tab runs an older version of the app, so it can write only ephemeral keys. */
  readonly isOutdated?: boolean;
}

/**
 * Checks that each member can write and each tab becomes idle. Without `idle`, only counters and queues are checked.
 * The caller must advance virtual time while this waits.
 *
 * Counters of unfinished work, such as open writes and the bytes in credit windows and queues, must return to exactly
 * zero. The check cannot see a timer that expires during the wait.
 */
export async function checkIdleTabs(
  referee: Referee,
  network: TabNetwork,
  tabs: readonly HealedTab[],
  idle?: IdleTab,
): Promise<void> {
  if (referee.violation !== null || tabs.length === 0) return;
  endLastingFaults(network, tabs);
  const { time } = referee;
  const deadline = time.now + LIMIT_MS;
  const left = await checkIdle({
    work: async () => (await Promise.all(tabs.map(write))).flat(),
    levels: () =>
      tabs.flatMap((each) =>
        levelsIn(each.name, [
          ...countersOfTab(each, tabs),
          ...(idle ? resourcesOfTab(each, tabs, network, idle) : []),
        ]),
      ),
    pause: () => time.sleep(POLL_MS).then(() => time.now < deadline),
  });
  referee.note('came back');
  referee.check(left.length === 0, 'comesBack', left.join('; '));
}

/** Ends the faults that never end by themselves. */
function endLastingFaults({ links }: TabNetwork, tabs: readonly HealedTab[]): void {
  links.paths.unblockDirect();
  for (const { tab } of tabs) {
    tab.browser.blocked.clear();
    tab.browser.extraDelayMs = 0;
    // With an age of seconds, each tab reads once per second to renew its revision, and a slow room is never idle.
    tab.pageLimits.receiptAgeMs = PAGE_LIMITS.receiptAgeMs;
  }
}

/** Returns the failure, if there is one. */
async function write({ name, cluster, isOutdated = false }: HealedTab): Promise<string[]> {
  try {
    await cluster?.put('recovered', name, { timeoutMs: LIMIT_MS, ephemeral: isOutdated });
    return [];
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return [`${name} cannot write: ${error.message}`];
  }
}

/** The levels that must return to zero. */
function countersOfTab({ tab: { page, workers }, cluster }: HealedTab, all: readonly HealedTab[]): Level[] {
  const present = new Set(all.flatMap((each) => each.tab.worker?.replica?.raft.id ?? []));
  const threads = [page, ...workers.map(({ thread }) => thread)];
  return [
    {
      what: 'calls that are held back',
      now: Number(cluster !== null && partsOf(cluster).data.calls.isHolding),
    },
    ...threads.flatMap((thread) => Array.from(thread.readCounters(), ([what, now]) => ({ what, now }))),
    ...workers.flatMap(({ replica }) => (replica === null ? [] : levelsOfReplica(replica, present))),
  ];
}

function resourcesOfTab(
  { tab, cluster, hasOpenRelative = false }: HealedTab,
  all: readonly HealedTab[],
  { links }: TabNetwork,
  idle: IdleTab,
): Level[] {
  const { page, workers, browser } = tab;
  const sockets = [...links.sockets].filter((socket) => socket.page === page && !socket.hasEnded).length;
  const connections = [...links.connections.values()].filter((connection) => connection.page === page);
  // A cloned replica is deleted only once its original answers a ping. A node that has no link to the original, as
  // between two learners, keeps the clone and one timer that monitors it.
  const originals = all
    .flatMap((other) => (other.tab.browser === browser ? [] : (other.tab.worker?.replica?.raft.id ?? [])))
    .filter((id) => browser.storage.members.includes(id));
  const keepsClone = (replica: Replica | null): boolean =>
    originals.some((id) => replica?.raft.membership.linked.includes(id) === false);
  // While both sides of a fork are open, one timer refreshes the fingerprint that decides which side should move.
  const isComparing = cluster?.status.fork?.isOtherSideOpen === true;
  return [
    {
      what: 'timers of the page',
      now: page.timers,
      idle: idle.pageTimers + sockets + Number(hasOpenRelative) + Number(isComparing),
    },
    {
      what: 'listeners',
      now: tab.listeners,
      idle: idle.listeners + 2 * sockets + Number(hasClosedViews(page)),
    },
    { what: 'sockets', now: sockets, idle: idle.sockets },
    { what: 'WebRTC connections', now: connections.length, idle: all.length - 1 },
    { what: 'workers', now: workers.length, idle: Math.max(1, browser.storage.members.length) },
    // A quiescent node has one timer in place of its ticks and its pings.
    ...workers.map(({ thread, replica }) => ({
      what: 'timers of a worker',
      now: thread.timers,
      idle: idle.workerTimers - Number(replica?.driver.isQuiescent === true) + Number(keepsClone(replica)),
    })),
  ];
}
