import type { NodeConfig } from '../../config/node-config.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { createCallerSeam } from '../seam/caller-seam.ts';
import type { ClusterTab } from '../member/cluster-tab.ts';
import type { Write } from '../data/transactions/layer.ts';
import { ReadSet, type ReadCopy } from '../data/transactions/read-set.ts';
import type { SharedClock } from '../topics/shared-clock.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { electionTimeoutOf } from '../supervisor/votes.ts';

export type Seam<V> = ReturnType<typeof createSeam<V>>;

/** The seam of a member. It adds to a caller's seam what an add-on needs to write. */
export function createSeam<V>(tab: ClusterTab<AppHandle, NodeConfig, V>, sharedClock: SharedClock) {
  const { data, topics, listeners } = tab;
  const memberOf = (page: string): string | null | undefined =>
    topics.peers.find((peer) => peer.page === page)?.memberId;
  return {
    ...createCallerSeam({ data, topics, listeners, sharedClock, guest: null }, tab.setup.platform),
    data,
    topics,
    /** Whether this tab is connected to the page, and hears its node. */
    isReachable(page: string): boolean {
      const memberId = memberOf(page);
      const member = tab.supervisor.run?.status?.members.find(({ id }) => id === memberId);
      return member?.reachable ?? memberId !== undefined;
    },
    /** The page waits for a commit of this tab. A leader would otherwise tell it only with the next tick. */
    supply(page: string): void {
      const member = memberOf(page);
      if (typeof member === 'string') data.calls.node?.post({ type: 'supply', member: member as MemberId });
    },
    /** A page that is silent for longer is blocked. By then, a node that has crashed counts as unreachable. */
    patienceMs: () => Math.max(3000, 1.5 * electionTimeoutOf(tab.supervisor.run?.status ?? null)) + 1000,
    readSet: (read: ReadCopy, inFlight?: Map<string, Write>) => new ReadSet(read, inFlight),
  };
}
