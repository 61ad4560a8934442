import {
  extentOf,
  isWithin,
  scopeId,
  type ClusterError,
  type GuestSeam,
  type ItemView,
  type KeyScope,
  type MemberSeam,
  type ScopeIndex,
  type ViewParts,
} from '../../addon.ts';
import type { LiveOptions } from '../../index.ts';
import type { ActionContext } from '../context.ts';
import { failed } from '../errors.ts';
import type { ActionView } from '../types.ts';
import { MirrorConfirmation } from './confirmation.ts';
import type { PendingCall } from './pending-call.ts';
import { Predictor, type PredictedWrites } from './predictor.ts';

const MAX_GUEST_VIEWS = 64;
/** The views that close within this time share one update of the mirror's scopes. */
const CLOSING_MS = 50;

type ShownRange = Pick<ViewParts, 'scope' | 'items' | 'entries' | 'keepsNewerThan'>;

interface OpenView extends ViewParts {
  /** This tab's uncommitted puts and updates, or null if the view shows only the predictions of actions. */
  readonly pendingWrites: MemberSeam['pendingWrites'] | null;
  stopListening: (() => void) | undefined;
  /** The view is `stale` until this round of `MirrorConfirmation` has finished. */
  round: number;
  /**
   * The range of the view that this one replaced, until the mirror has the new range. That takes long for an offline
   * guest, whose predictions must still appear and disappear.
   */
  former: ShownRange | null;
}

/**
 * The live views of actions: the mirror, overlaid with the predicted writes of pending calls. The mirror includes this
 * tab's receipt, so the real writes replace a prediction in a single snapshot.
 */
export class ActionViews {
  readonly confirmation: MirrorConfirmation;
  readonly #open = new Set<OpenView>();
  /** The views that have not been replaced yet, including closed ones, by their `getSnapshot`. */
  readonly #replaceable = new WeakMap<object, OpenView>();
  readonly #index: ScopeIndex<OpenView>;
  /** The views that the next refresh must update: those whose keys may have changed, and those not yet confirmed. */
  readonly #unsettled = new Set<OpenView>();
  readonly #predictor: Predictor;
  /** The predicted writes that the views show. */
  #predicted: PredictedWrites = new Map();
  /** The `order` of the newest call that has been predicted, or 0 if no call is pending. */
  #newestOrder = 0;
  /** The number of open views that predict this tab's puts and updates as well as its actions. */
  #mixedViews = 0;
  #stopFollowingWrites: (() => void) | undefined;
  /** True if a view has opened or closed since the last `updateScopes`. */
  #areScopesOutdated = false;
  /** A counter that increases whenever the inputs of predictions change. Older predictions are then recomputed. */
  #generation = 0;
  #isDirty = false;
  /** The refresh in progress, or null if the views are up to date. */
  #refreshing: Promise<void> | null = null;
  /** The error that ended the mirror's watch. Null while the watch is running, and after a normal close. */
  #error: ClusterError | null = null;

  constructor(
    private readonly context: ActionContext,
    private readonly pendingCalls: () => Iterable<PendingCall>,
    /** The additional scopes that the mirror always watches. */
    private readonly fixedScopes: readonly KeyScope[],
  ) {
    this.#index = context.seam.createScopeIndex();
    this.#predictor = new Predictor(
      context,
      () => this.updateScopes(),
      () => void this.refresh('input-changed'),
    );
    this.confirmation = new MirrorConfirmation(context, () => void this.refresh('confirmed'));
    context.seam.onSchemas(() => this.#reparse());
  }

  open(options: LiveOptions): ActionView<unknown> {
    const { seam, mirror } = this.context;
    const parts = seam.createView(options, {
      range: (range) => mirror.range(range),
      pendingKeys: (scope) => [
        ...this.#predicted.keys(),
        ...(view.pendingWrites?.keysIn(scope, () => []) ?? []),
      ],
    });
    // A replaced view has been closed by now, so it does not count.
    if (seam.kind === 'guest' && this.#open.size >= MAX_GUEST_VIEWS)
      throw failed('overloaded', `A guest can have ${MAX_GUEST_VIEWS} open views of actions.`);
    const { scope } = parts;
    const hasKeptEntries = parts.getSnapshot().stale;
    const view: OpenView = {
      ...parts,
      pendingWrites: options.predict === true && seam.kind === 'member' ? seam.pendingWrites : null,
      stopListening: undefined,
      round: Infinity,
      former: hasKeptEntries ? this.#takeRange(options.replaces, scope) : null,
    };
    this.#replaceable.set(view.getSnapshot, view);
    view.publish({ error: this.#error });
    this.#showCached(view);
    for (const key of mirror.keysIn(scope)) view.items.touch({ key });
    this.#open.add(view);
    this.#index.add(scope, view);
    this.#unsettled.add(view);
    this.#areScopesOutdated = true;
    // A member batches the scope updates of views that open together. A guest updates immediately, because it has few
    // views and a forbidden one must fail at once.
    if (seam.kind === 'guest') this.updateScopes();
    else void Promise.resolve().then(() => this.#updateOutdatedScopes());
    view.round = this.confirmation.request();
    if (view.pendingWrites !== null) view.stopListening = this.#followWrites(view, view.pendingWrites);
    return { getSnapshot: view.getSnapshot, subscribe: view.subscribe, close: () => this.#close(view) };
  }

  /**
   * Updates the views, and resolves when they are current. If `change` affects the data that actions read, existing
   * predictions are recomputed.
   */
  refresh(
    change: 'call-added' | 'calls-ended' | 'mirror-changed' | 'input-changed' | 'write-changed' | 'confirmed',
  ): Promise<void> {
    if (change === 'calls-ended' || change === 'mirror-changed' || change === 'input-changed')
      this.#generation += 1;
    if (change === 'mirror-changed') this.#touchAll(this.context.mirror.changed.keys());
    this.#isDirty = true;
    this.#refreshing ??= Promise.resolve().then(() => this.#refreshUntilCurrent());
    return this.#refreshing;
  }

  /** Called when the mirror's watch ends. Fails all views with `error`, unless it is null (a normal close). */
  end(error: ClusterError | null): void {
    this.#error = error;
    if (error !== null) for (const view of this.#open) view.fail(error);
  }

  /**
   * Stops watching the scopes that a guest may not read, once its permissions are known. If all scopes are allowed, no
   * update is sent, because the member's response to it would delay the delivery of a receipt.
   */
  dropForbiddenScopes(seam: GuestSeam): void {
    const scopes = [...[...this.#open].map(({ scope }) => scope), ...this.#predictor.readScopes.values()];
    if (scopes.some((scope) => seam.refusal(scope) !== null)) this.updateScopes();
  }

  /** Tells the mirror which scopes it needs. */
  updateScopes(): void {
    const { seam, mirror } = this.context;
    const { readScopes } = this.#predictor;
    this.#areScopesOutdated = false;
    if (seam.kind === 'guest') {
      // Drop forbidden scopes first, because a single one would end the mirror's entire watch.
      for (const view of this.#open) {
        const error = seam.refusal(view.scope);
        if (error === null) continue;
        this.#drop(view);
        view.fail(error);
      }
      for (const [id, scope] of readScopes) if (seam.refusal(scope) !== null) readScopes.delete(id);
    }
    if (this.#open.size === 0) readScopes.clear();
    const viewScopes = [...this.#open].map(({ scope }) => scope);
    mirror.watch.watchAlso([...this.fixedScopes, ...viewScopes, ...readScopes.values()]);
  }

  /** Takes over the range that a replaced view shows, if the mirror has it and `scope` gets all its changes. */
  #takeRange(replaced: LiveOptions['replaces'], scope: KeyScope): ShownRange | null {
    const { mirror } = this.context;
    const view = replaced && this.#replaceable.get(replaced.getSnapshot);
    if (view === undefined) return null;
    this.#replaceable.delete(view.getSnapshot);
    const range = view.former ?? view;
    if (scopeId(range.scope) !== scopeId(scope) || !mirror.has(range.scope)) return null;
    // The view has missed the changes since it was closed.
    range.items.touch(range.scope);
    for (const key of mirror.keysIn(range.scope)) range.items.touch({ key });
    return range;
  }

  #updateOutdatedScopes(): void {
    if (this.#areScopesOutdated) this.updateScopes();
  }

  #close(view: OpenView): void {
    if (!this.#open.has(view)) return;
    this.#drop(view);
    if (!this.#areScopesOutdated)
      this.context.seam.clock.after(CLOSING_MS, () => this.#updateOutdatedScopes());
    this.#areScopesOutdated = true;
  }

  #drop(view: OpenView): void {
    this.#open.delete(view);
    this.#index.delete(view.scope, view);
    this.#unsettled.delete(view);
    view.stopListening?.();
  }

  /**
   * Makes this tab's pending puts and updates visible to the view and to predicted actions. Returns a function that
   * unsubscribes the view.
   */
  #followWrites(view: OpenView, pendingWrites: MemberSeam['pendingWrites']): () => void {
    this.#mixedViews += 1;
    if (this.#mixedViews === 1) {
      this.#predictor.pendingWrites = pendingWrites;
      this.#stopFollowingWrites = pendingWrites.listen({ prefix: '' }, (_, { order }) => {
        if (order < this.#newestOrder) void this.refresh('input-changed');
      });
    }
    const stopListening = pendingWrites.listen(view.scope, (written, { isNew }) => {
      this.#touch(view, written);
      view.invalidate(() => this.#showWrites(view), isNew);
    });
    return () => {
      stopListening();
      this.#mixedViews -= 1;
      if (this.#mixedViews > 0) return;
      this.#predictor.pendingWrites = null;
      this.#stopFollowingWrites?.();
      if (this.#newestOrder > 0) void this.refresh('input-changed');
    };
  }

  /**
   * Shows pending writes in a view. If a refresh is running, this is left to the refresh, because the predictions may
   * not match the mirror until it finishes.
   */
  #showWrites(view: OpenView): void {
    if (this.#refreshing !== null) void this.refresh('write-changed');
    else if (this.#open.has(view)) this.#show(view);
  }

  #reparse(): void {
    for (const view of this.#open) {
      const changes = view.entries.reparse(view.items.shown);
      if (changes !== null) view.publish({ ...changes, error: this.#error ?? changes.error });
    }
  }

  #touchAll(keys: Iterable<string>): void {
    for (const key of keys) for (const view of this.#index.containing({ key })) this.#touch(view, { key });
  }

  #touch(view: OpenView, scope: KeyScope): void {
    view.items.touch(scope);
    view.former?.items.touch(scope);
    this.#unsettled.add(view);
  }

  async #refreshUntilCurrent(): Promise<void> {
    while (this.#isDirty) {
      this.#isDirty = false;
      if (this.#open.size === 0) continue;
      const generation = this.#generation;
      const writes: PredictedWrites = new Map();
      let order = 0;
      for (const call of this.pendingCalls()) {
        order = call.order;
        this.#newestOrder = Math.max(this.#newestOrder, order);
        if (needsPrediction(call, generation)) await this.#predictor.predict(call, writes, generation);
        for (const write of call.prediction?.writes ?? []) writes.set(write.key, { ...write, order });
      }
      this.#newestOrder = order;
      // If the generation has changed meanwhile, these predictions are stale. The next round makes them again.
      if (generation !== this.#generation) continue;
      this.#touchAll([...this.#predicted.keys(), ...writes.keys()]);
      this.#predicted = writes;
      for (const view of [...this.#unsettled]) if (this.#open.has(view)) this.#show(view);
    }
    this.#refreshing = null;
  }

  /** Shows a guest's cached entries for the view's range, unless they would undo a change or hide a prediction. */
  #showCached(view: OpenView): void {
    const { seam, mirror } = this.context;
    const { scope } = view;
    if (seam.kind !== 'guest' || seam.failure() !== null) return;
    if (view.former !== null && mirror.has(scope)) return;
    const cached = seam.cache?.load(scope);
    if (!cached || view.keepsNewerThan(cached.revision, () => cached.items)) return;
    if (view.former !== null && this.#hasPredictionIn(view, cached.items)) return;
    view.former = null;
    const { shown } = view.items;
    view.items.startWith(cached.items);
    const { entries, error } = view.entries.update(shown, shown.keys());
    const { revision } = cached;
    view.publish({ stale: true, revision, pending: false, entries, error: this.#error ?? error });
  }

  /** Whether the view shows a prediction that belongs among these items of its range. */
  #hasPredictionIn({ scope, getSnapshot }: OpenView, items: readonly ItemView[]): boolean {
    if (!getSnapshot().pending) return false;
    if (scope.window === undefined) return true;
    const bounds = extentOf(scope.window, items);
    return [...this.#predicted.keys()].some((key) => isWithin(bounds, key));
  }

  #isNewerThanMirror({ keepsNewerThan, scope }: ShownRange): boolean {
    const { mirror } = this.context;
    return keepsNewerThan(mirror.revision, () => mirror.stateOf(scope).items);
  }

  #show(view: OpenView): void {
    const { seam, mirror } = this.context;
    if (!mirror.has(view.scope)) {
      const wasPending = view.getSnapshot().pending;
      this.#showFormer(view);
      if (wasPending && view.former !== null && this.#error === null) this.#showCached(view);
      return;
    }
    view.former = null;
    const last = view.getSnapshot();
    const wasConfirmed = last.loaded && !last.stale;
    const stale = !wasConfirmed && !this.confirmation.isConfirmed(view.round);
    if (stale && this.#isNewerThanMirror(view)) return;
    if (seam.kind === 'guest' && (!last.loaded || view.items.isTouched))
      seam.cache?.save(view.scope, mirror.stateOf(view.scope));
    const changed = view.items.update(mirror.items, (key, stored) => this.#predict(view, key, stored));
    const pending = view.items.isPending;
    const loaded = mirror.standing !== 'early';
    if (loaded && !stale) this.#unsettled.delete(view);
    if (last.loaded === loaded && last.stale === stale && last.pending === pending && changed.length === 0)
      return;
    const { entries, error } = view.entries.update(view.items.shown, changed);
    view.publish({ loaded, stale, revision: mirror.revision, pending, entries, error: this.#error ?? error });
  }

  #showFormer(view: OpenView): void {
    const { mirror } = this.context;
    const last = view.getSnapshot();
    if (view.former === null || !mirror.has(view.former.scope)) return;
    // A failed view may have been emptied, and entries from the cache may be newer than the mirror.
    if (this.#error !== null || this.#isNewerThanMirror(view.former)) return;
    const { items, entries } = view.former;
    const changed = items.update(mirror.items, (key, stored) => this.#predict(view, key, stored));
    if (changed.length === 0 && last.pending === items.isPending) return;
    const shown = entries.update(items.shown, changed);
    view.publish({ revision: mirror.revision, pending: items.isPending, entries: shown.entries });
  }

  #predict(view: OpenView, key: string, stored: string | null): string | null | undefined {
    const write = this.#predicted.get(key);
    if (view.pendingWrites === null) return write?.val;
    return view.pendingWrites.predict(key, stored, this.context.mirror.revision, write);
  }
}

function needsPrediction({ prediction }: PendingCall, generation: number): boolean {
  return prediction === null || (prediction.basis !== 'final' && prediction.basis < generation);
}
