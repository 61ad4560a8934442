import type { NodeConfig } from '../config/node-config.ts';
import type { MemberId } from '../core/ids.ts';
import type { WatchScope } from '../node/contract.ts';
import { checkValue } from '../runtime/text-checks.ts';
import type { ClusterTab } from './cluster-tab.ts';
import { Layer, type Source, type Write } from './data/layer.ts';
import { createEntryDecoder, liveScopeOf } from './data/live.ts';
import { Mirror, type MirrorListener } from './data/mirror.ts';
import { ReadSet, type ReadCopy } from './data/read-set.ts';
import { toJson } from './data/to-json.ts';
import { openScope } from './data/transaction-scope.ts';
import { createViewStore } from './data/view-store.ts';
import type { SharedClock } from './shared-clock.ts';
import type { AppHandle } from './supervisor/app-handle.ts';
import { electionTimeoutOf } from './supervisor/votes.ts';
import type { LiveScope } from './types.ts';

/** The property of an open cluster that holds its seam. An add-on is a separate file, so the symbol is global. */
export const SEAM: unique symbol = Symbol.for('tabraft/seam/1');

export type Seam<V> = ReturnType<typeof createSeam<V>>;

/** The parts of an open cluster on which an add-on builds. So the add-on ships no second copy of their code. */
export function createSeam<V>(tab: ClusterTab<AppHandle, NodeConfig, V>, sharedClock: SharedClock) {
  const { data, topics, listeners } = tab;
  const { platform, config } = tab.setup;
  const { limits } = config;
  const memberOf = (page: string): string | null | undefined =>
    topics.peers.find((peer) => peer.page === page)?.memberId;
  return {
    data,
    topics,
    /** Each is called after a change of the tab's status or connections. */
    listeners,
    clock: platform.clock,
    sharedClock,
    limits,
    createId: () => platform.createSecret(),
    toJson,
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
    patienceMs: () => 3000 + electionTimeoutOf(tab.supervisor.run?.status ?? null),
    /** Returns why a text cannot be stored, or null. */
    checkText: (text: unknown, maxBytes = limits.valueBytes) =>
      typeof text === 'string' ? checkValue(text, maxBytes) : 'expected a text',
    mirror: (scope: WatchScope, listener: MirrorListener) => new Mirror(data, scope, listener),
    layer: (below: Source, writes?: Map<string, Write>) => new Layer(below, writes),
    readSet: (read: ReadCopy, inFlight?: Map<string, Write>) => new ReadSet(read, inFlight),
    openScope: (source: Source) => openScope(data, source),
    view: (scope: LiveScope) => ({
      scope: liveScopeOf(data, scope),
      decode: createEntryDecoder(data),
      ...createViewStore<V>(platform.clock),
    }),
  };
}
