import {
  prefixAround,
  scopeId,
  type KeyScope,
  type MemberSeam,
  type Mirror,
  type Source,
  type Write,
} from '../../addon.ts';
import type { RunFacts } from '../action-scope.ts';
import type { ActionContext } from '../context.ts';
import { invoke, type InvokeResult } from '../invoke.ts';
import { LateCalls } from '../late-calls.ts';
import type { PendingCall } from './pending-call.ts';

/**
 * The maximum number of scopes that a guest watches for its predictions. A member allows 128 additional scopes per
 * guest, and the guest's action views count towards that limit too.
 */
const MAX_GUEST_READ_SCOPES = 60;

/**
 * The time limit for a prediction. A zero-delay timer is long enough, because reads from the mirror resolve in
 * microtasks, which run before any timer.
 */
const PREDICTION_MS = 0;

/** The predicted writes of actions by key, each with the `order` of its call. */
export type PredictedWrites = Map<string, Write & { readonly order: number }>;

/** Runs this tab's pending calls on its mirror, to predict their writes. Predicted writes are never stored. */
export class Predictor {
  /** The keys and prefixes that the mirror must also watch because predictions read them, keyed by `scopeId`. */
  readonly readScopes = new Map<string, KeyScope>();
  /** Lets predicted actions read this tab's earlier puts and updates. Null if no action view shows those writes. */
  pendingWrites: MemberSeam['pendingWrites'] | null = null;
  readonly #lateCalls = new LateCalls();

  /** `onLateCall` is called if a prediction has turned out to be half of an action, and must be recomputed. */
  constructor(
    private readonly context: ActionContext,
    private readonly onReadScopes: () => void,
    private readonly onLateCall: () => void,
  ) {}

  /** Recomputes `call.prediction`. `earlier` contains the predicted writes of the preceding calls. */
  async predict(call: PendingCall, earlier: PredictedWrites, basis: number): Promise<void> {
    const { seam } = this.context;
    const facts = this.#factsOf(call);
    if (facts === null) return;
    const missing: KeyScope[] = [];
    const source = this.#sourceFor(call, earlier, missing);
    const result = await invoke(this.context, call.invocation, facts, {
      source,
      wait: { deferWait: (hasLateCall) => this.#lateCalls.defer(call.invocation.action, hasLateCall) },
      limitMs: PREDICTION_MS,
    });
    // A prediction is never stored and must not delay the views, so they show it before the check has ended.
    void this.#lateCalls.findAny().then((isFound) => isFound && this.onLateCall());

    if (seam.kind === 'guest' && missing.some((scope) => seam.refusal(scope) !== null)) {
      // Predict no writes, because the action depends on keys that this guest is not allowed to read.
      call.prediction = { writes: [], basis };
      return;
    }
    const fitsMirror = missing.length === 0 || this.#addReadScopes(missing);
    // Do not predict this call again if it awaited something other than its reads, which would delay the views on every
    // run. Also stop if it exceeded the scope limit, because every run would try to add the scopes again.
    const isFinal = result.kind === 'late' || !fitsMirror;
    call.prediction = { writes: writesOf(result, call, missing), basis: isFinal ? 'final' : basis };
  }

  /** Returns a source that reads the mirror, overlaid with the predictions of the actions and writes before `call`. */
  #sourceFor(call: PendingCall, earlier: PredictedWrites, missing: KeyScope[]): Source {
    const { seam, mirror } = this.context;
    const { pendingWrites } = this;
    const withActions = seam.layer(sourceOf(mirror, missing), earlier);
    if (pendingWrites === null) return withActions;
    const withWrites = (keys: readonly string[]): Source => {
      const writes = new Map<string, Write>();
      for (const key of keys) {
        // An update cannot be predicted until the mirror has its key.
        if (!earlier.has(key) && !mirror.follows(key)) continue;
        const stored = mirror.items.get(key)?.value ?? null;
        const val = pendingWrites.predict(key, stored, mirror.revision, earlier.get(key), call.order);
        if (val !== undefined) writes.set(key, { op: 'SET', key, val });
      }
      return seam.layer(withActions, writes);
    };
    return {
      item: (key) => withWrites([key]).item(key),
      range: (range) => {
        const scope = { prefix: prefixAround(range) };
        const keys = pendingWrites.keysIn(scope, (deleted) => [...mirror.keysIn(deleted), ...earlier.keys()]);
        return withWrites(keys).range(range);
      },
    };
  }

  /** Adds scopes for the mirror to watch. If that would exceed the limit, clears `readScopes` and returns false. */
  #addReadScopes(scopes: readonly KeyScope[]): boolean {
    const { kind, limits } = this.context.seam;
    const maxScopes = Math.min(limits.predictedScopes, kind === 'guest' ? MAX_GUEST_READ_SCOPES : Infinity);
    const fit = this.readScopes.size + scopes.length <= maxScopes;
    if (fit) for (const scope of scopes) this.readScopes.set(scopeId(scope), scope);
    else this.readScopes.clear();
    this.onReadScopes();
    return fit;
  }

  /**
   * Returns the `tx` metadata for a prediction, or null if this tab is a guest that does not know its invitation yet.
   */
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
  // The action read keys that the mirror has not loaded, so ignore this run and keep the previous prediction.
  if (missing.length > 0) return call.prediction?.writes ?? [];
  return result.kind === 'returned' ? result.writes : [];
}

/** Reads the mirror. Each read that the mirror does not cover adds its scope to `missing`. */
function sourceOf(mirror: Mirror, missing: KeyScope[]): Source {
  return {
    item(key) {
      if (!mirror.follows(key)) missing.push({ key });
      return Promise.resolve(mirror.items.get(key));
    },
    range(range) {
      const prefix = prefixAround(range);
      if (mirror.index.containing({ prefix }).size === 0 && !mirror.hasInWindow(range))
        missing.push({ prefix });
      return Promise.resolve(mirror.range(range));
    },
  };
}
