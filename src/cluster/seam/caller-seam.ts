import type { WatchScope } from '../../node/contract/contract.ts';
import type { KeyScope } from '../../node/contract/key-scope.ts';
import { checkValue } from '../../base/text-checks.ts';
import type { ClusterError } from '../api/cluster-error.ts';
import { Layer, type Source, type Write } from '../data/transactions/layer.ts';
import { createEntryDecoder, liveScopeOf } from '../data/reads/live.ts';
import { Mirror, type MirrorListener } from '../data/reads/mirror.ts';
import type { ReadableData } from '../data/reads/readable-data.ts';
import { toJson } from '../api/to-json.ts';
import { openScope } from '../data/transactions/transaction-scope.ts';
import { createViewStore } from '../data/reads/view-store.ts';
import type { Platform } from '../supervisor/platform.ts';
import type { SharedClock } from '../topics/shared-clock.ts';
import type { PeerTopics } from '../topics/topics.ts';
import type { LiveScope } from '../api/types.ts';

/** The property of an open cluster or guest that holds its seam. An add-on is a separate file, so the symbol is global. */
export const SEAM: unique symbol = Symbol.for('tabraft/seam/1');

/** What an add-on must know about a guest. */
export interface GuestSeam {
  /** The member gives all of this tab's actions this opening. */
  readonly opening: string;
  invitation(): { readonly id: string; readonly label: string | null } | null;
  /** Why the guest may not do this. Null: it may, or does not know its rights yet. */
  refusal(want: KeyScope | { readonly action: string }): ClusterError | null;
}

interface CallerParts<V> {
  readonly data: ReadableData<V>;
  readonly topics: PeerTopics;
  /** Each is called after a change of the tab's status or connections. */
  readonly listeners: Set<() => void>;
  readonly sharedClock: SharedClock;
  /** Null: this tab is a member. */
  readonly guest: GuestSeam | null;
}

export type CallerSeam<V> = ReturnType<typeof createCallerSeam<V>>;

/** The parts on which an add-on builds, in members and guests. So the add-on ships no second copy of their code. */
export function createCallerSeam<V>(
  parts: CallerParts<V>,
  platform: Pick<Platform, 'clock' | 'createSecret'>,
) {
  const { data } = parts;
  const { limits } = data.deps.config;
  return {
    ...parts,
    clock: platform.clock,
    limits,
    createId: () => platform.createSecret(),
    toJson,
    /** Returns why a text cannot be stored, or null. */
    checkText: (text: unknown, maxBytes = limits.valueBytes) =>
      typeof text === 'string' ? checkValue(text, maxBytes) : 'expected a text',
    mirror: (scope: WatchScope, listener: MirrorListener) => new Mirror(data, scope, listener),
    layer: (below: Source, writes?: Map<string, Write>) => new Layer(below, writes),
    openScope: (source: Source) => openScope(data, source),
    view: (scope: LiveScope) => ({
      scope: liveScopeOf(data, scope),
      decode: createEntryDecoder(data),
      ...createViewStore<V>(platform.clock),
    }),
  };
}
