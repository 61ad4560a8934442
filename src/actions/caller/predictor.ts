import {
  boundsOfPrefix,
  scopeId,
  type KeyRange,
  type KeyScope,
  type Mirror,
  type Source,
  type Write,
} from '../../cluster/addon.ts';
import type { RunFacts } from '../common/action-scope.ts';
import type { ActionContext } from '../common/context.ts';
import { invoke, type InvokeResult } from '../common/invoke.ts';
import type { PendingCall } from './pending-call.ts';

/** A member watches at most 128 scopes for a guest's actions, and the guest's views need some of them. */
const MAX_GUEST_READ_SCOPES = 60;

/** Reads of the mirror take no time, so a prediction must end before the next timer. */
const PREDICTION_MS = 0;

/** Runs this tab's pending calls on its mirror, to learn what they will probably write. Nothing of that is stored. */
export class Predictor {
  /** The scopes that predictions have read outside the views, by `scopeId`. The mirror should have them. */
  readonly readScopes = new Map<string, KeyScope>();

  constructor(
    private readonly context: ActionContext,
    private readonly onReadScopes: () => void,
  ) {}

  /** Renews the call's prediction. `earlier` has the predicted writes of the calls before it. */
  async predict(call: PendingCall, earlier: Map<string, Write>, basis: number): Promise<void> {
    const { seam, mirror } = this.context;
    const facts = this.#factsOf(call);
    if (facts === null) return;
    const missing: KeyScope[] = [];
    const source = seam.layer(sourceOf(mirror, missing), earlier);
    const result = await invoke(this.context, call.invocation, facts, { source, limitMs: PREDICTION_MS });

    if (seam.kind === 'guest' && missing.some((scope) => seam.refusal(scope) !== null)) {
      // The action reads what the guest may not, so its writes cannot be known.
      call.prediction = { writes: [], basis };
      return;
    }
    const fitsMirror = missing.length === 0 || this.#addReadScopes(missing);
    // An action that waits for anything but its reads would hold up the views. One that reads too much would add scopes for ever.
    const isFinal = result.kind === 'late' || !fitsMirror;
    call.prediction = { writes: writesOf(result, call, missing), basis: isFinal ? 'final' : basis };
  }

  /** False: they are more than the mirror may keep. */
  #addReadScopes(scopes: readonly KeyScope[]): boolean {
    const { kind, limits } = this.context.seam;
    const maxScopes = Math.min(limits.predictedScopes, kind === 'guest' ? MAX_GUEST_READ_SCOPES : Infinity);
    const fit = this.readScopes.size + scopes.length <= maxScopes;
    if (fit) for (const scope of scopes) this.readScopes.set(scopeId(scope), scope);
    else this.readScopes.clear();
    this.onReadScopes();
    return fit;
  }

  /** Null: this tab is a guest that does not know its invitation yet. */
  #factsOf(call: PendingCall): RunFacts | null {
    const { seam, cluster } = this.context;
    const invitation = seam.kind === 'guest' ? seam.invitation() : null;
    if (seam.kind === 'guest' && invitation === null) return null;
    const times = { now: call.calledAt, arrivedAt: call.calledAt };
    return { caller: cluster.self.id, invitation, ...times, timer: null, isPrediction: true };
  }
}

function writesOf(result: InvokeResult, call: PendingCall, missing: readonly KeyScope[]): readonly Write[] {
  if (result.kind === 'late') return [];
  // The call keeps its last prediction until the mirror has the keys.
  if (missing.length > 0) return call.prediction?.writes ?? [];
  return result.kind === 'returned' ? result.writes : [];
}

/** Reads the mirror. Each read that the mirror does not cover adds its scope to `missing`. */
function sourceOf(mirror: Mirror, missing: KeyScope[]): Source {
  return {
    item(key) {
      if (mirror.index.containing({ key }).size === 0) missing.push({ key });
      return Promise.resolve(mirror.items.get(key));
    },
    range(range) {
      const prefix = prefixAround(range);
      if (mirror.index.containing({ prefix }).size === 0) missing.push({ prefix });
      return Promise.resolve(mirror.range(range));
    },
  };
}

/** The longest prefix that all keys of the range have. */
function prefixAround({ from, to }: KeyRange): string {
  const coversRange = (prefix: string): boolean => {
    const end = boundsOfPrefix(prefix).to;
    return end === null || (to !== null && to <= end);
  };
  let prefix = from;
  // The empty prefix has no end, so this stops there at the latest.
  while (!coversRange(prefix)) prefix = prefix.slice(0, -1);
  return prefix;
}
