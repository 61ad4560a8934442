import {
  covers,
  isSameItem,
  scopeId,
  type ClusterError,
  type GuestSeam,
  type ItemView,
  type KeyScope,
  type ViewParts,
  type Write,
} from '../../cluster/addon.ts';
import type { LiveScope } from '../../cluster/index.ts';
import type { ActionContext } from '../common/context.ts';
import { failed } from '../common/errors.ts';
import type { ActionSnapshot, ActionView } from '../common/types.ts';
import { MirrorConfirmation } from './confirmation.ts';
import type { PendingCall } from './pending-call.ts';
import { Predictor } from './predictor.ts';

const MAX_GUEST_VIEWS = 64;

type ShownItem = ItemView & { readonly pending?: true };

interface OpenView extends ViewParts {
  readonly publish: (changes: Partial<ActionSnapshot<unknown>>) => void;
  /** The items of the last snapshot. An item that has not changed stays the same object, and so does its entry. */
  readonly shown: Map<string, ShownItem>;
  /** The keys in which `shown` may differ from the mirror. */
  dirty: Set<string>;
  /** The round of `MirrorConfirmation` that ends `stale`. */
  round: number;
}

/**
 * The live views of actions: the mirror, with the predicted writes of the pending calls on top. The mirror also has this
 * tab's receipt. So a prediction goes in the same snapshot in which the real writes come.
 */
export class ActionViews {
  readonly confirmation: MirrorConfirmation;
  readonly #open = new Set<OpenView>();
  readonly #predictor: Predictor;
  /** Grows when the mirror changes or a call ends. A prediction from an earlier generation is made again. */
  #generation = 0;
  #isDirty = false;
  /** Null: the views are current. */
  #refreshing: Promise<void> | null = null;
  /** Why the mirror has ended. Null: it runs, or the cluster was closed. */
  #error: ClusterError | null = null;

  constructor(
    private readonly context: ActionContext,
    private readonly pendingCalls: () => Iterable<PendingCall>,
    /** The further scopes that the mirror always has. */
    private readonly fixedScopes: readonly KeyScope[],
  ) {
    this.#predictor = new Predictor(context, () => this.updateScopes());
    this.confirmation = new MirrorConfirmation(context, () => void this.refresh('confirmed'));
  }

  open(scope: LiveScope): ActionView<unknown> {
    const { seam, mirror } = this.context;
    if (seam.kind === 'guest' && this.#open.size >= MAX_GUEST_VIEWS)
      throw failed('overloaded', `A guest can have ${MAX_GUEST_VIEWS} open views of actions.`);
    const parts = seam.createView(scope);
    const view: OpenView = {
      ...parts,
      shown: new Map(),
      dirty: new Set(mirror.keysIn(parts.scope)),
      round: Infinity,
    };
    view.publish({ pending: false, error: this.#error });
    this.#showCached(view);
    this.#open.add(view);
    this.updateScopes();
    view.round = this.confirmation.request();
    const close = (): void => {
      if (this.#open.delete(view)) this.updateScopes();
    };
    return { getSnapshot: view.getSnapshot, subscribe: view.subscribe, close } as ActionView<unknown>;
  }

  /** Resolves once the views are current. Only a new call and a confirmation leave the earlier predictions valid. */
  refresh(change: 'call-added' | 'calls-ended' | 'mirror-changed' | 'confirmed'): Promise<void> {
    if (change !== 'call-added' && change !== 'confirmed') this.#generation += 1;
    if (change === 'mirror-changed') this.#noteChangedKeys();
    this.#isDirty = true;
    this.#refreshing ??= Promise.resolve().then(() => this.#refreshUntilCurrent());
    return this.#refreshing;
  }

  /** The mirror has ended. Null: the cluster was closed. */
  end(error: ClusterError | null): void {
    this.#error = error;
    if (error !== null) for (const view of this.#open) view.fail(error);
  }

  /** A guest has learnt its rights. A needless update would bring a message, behind which a receipt has to wait. */
  dropForbiddenScopes(seam: GuestSeam): void {
    const scopes = [...[...this.#open].map(({ scope }) => scope), ...this.#predictor.readScopes.values()];
    if (scopes.some((scope) => seam.refusal(scope) !== null)) this.updateScopes();
  }

  /** Tells the mirror which scopes it needs. */
  updateScopes(): void {
    const { seam, mirror } = this.context;
    const { readScopes } = this.#predictor;
    if (seam.kind === 'guest') {
      // One forbidden scope would end the mirror's watch.
      for (const view of this.#open) {
        const error = seam.refusal(view.scope);
        if (error === null) continue;
        this.#open.delete(view);
        view.fail(error);
      }
      for (const [id, scope] of readScopes) if (seam.refusal(scope) !== null) readScopes.delete(id);
    }
    if (this.#open.size === 0) readScopes.clear();
    const viewScopes = [...this.#open].map(({ scope }) => scope);
    mirror.watch.watchAlso([...this.fixedScopes, ...viewScopes, ...readScopes.values()]);
  }

  #noteChangedKeys(): void {
    for (const view of this.#open)
      for (const key of this.context.mirror.changed.keys()) if (covers(view.scope, key)) view.dirty.add(key);
  }

  async #refreshUntilCurrent(): Promise<void> {
    while (this.#isDirty) {
      this.#isDirty = false;
      if (this.#open.size === 0) continue;
      const generation = this.#generation;
      const writes = new Map<string, Write>();
      for (const call of this.pendingCalls()) {
        if (needsPrediction(call, generation)) await this.#predictor.predict(call, writes, generation);
        for (const write of call.prediction?.writes ?? []) writes.set(write.key, write);
      }
      // If the generation has changed meanwhile, these predictions are stale. The next round makes them again.
      if (generation === this.#generation) for (const view of this.#open) this.#show(view, writes);
    }
    this.#refreshing = null;
  }

  #showCached(view: OpenView): void {
    const { seam } = this.context;
    const cached = seam.kind === 'guest' && seam.failure() === null ? seam.cache?.load(view.scope) : null;
    if (!cached) return;
    for (const item of cached.items) {
      view.shown.set(item.key, item);
      view.dirty.add(item.key);
    }
    const { entries, error } = view.entries.update(view.shown, view.shown.keys());
    view.publish({ stale: true, revision: cached.revision, entries, error: this.#error ?? error });
  }

  #show(view: OpenView, predicted: ReadonlyMap<string, Write>): void {
    const { seam, mirror } = this.context;
    const isMirrored = mirror.scopes.some((scope) => scopeId(scope) === scopeId(view.scope));
    if (!isMirrored) return;
    const last = view.getSnapshot() as ActionSnapshot<unknown>;
    const wasConfirmed = last.loaded && !last.stale;
    const stale = !wasConfirmed && !this.confirmation.isConfirmed(view.round);
    // The cache may be ahead of the mirror. A confirmed state replaces it even then, because the room may have been restored.
    if (seam.kind === 'guest' && stale && !last.loaded && mirror.revision < last.revision) return;
    if (seam.kind === 'guest' && (!last.loaded || view.dirty.size > 0))
      seam.cache?.save(view.scope, mirror.stateOf(view.scope));
    const predictedKeys = [...predicted.keys()].filter((key) => covers(view.scope, key));
    const pending = predictedKeys.length > 0;
    const changed: string[] = [];
    for (const key of [...view.dirty, ...predictedKeys]) {
      const former = view.shown.get(key);
      const write = predicted.get(key);
      const item = write === undefined ? mirror.items.get(key) : predictedItem(write, former);
      if (looksSame(item, former)) continue;
      changed.push(key);
      if (item === undefined) view.shown.delete(key);
      else view.shown.set(key, item);
    }
    view.dirty = new Set(predictedKeys);

    const loaded = mirror.standing !== 'early';
    if (last.loaded === loaded && last.stale === stale && last.pending === pending && changed.length === 0)
      return;
    const { entries, error } = view.entries.update(view.shown, changed);
    view.publish({ loaded, stale, revision: mirror.revision, pending, entries, error: this.#error ?? error });
  }
}

/** An item from the cache is another object than the mirror's. */
function looksSame(one: ShownItem | undefined, other: ShownItem | undefined): boolean {
  return one === undefined || other === undefined ? one === other : isSameItem(one, other);
}

function needsPrediction({ prediction }: PendingCall, generation: number): boolean {
  return prediction === null || (prediction.basis !== 'final' && prediction.basis < generation);
}

/** Undefined: the write deletes its key. */
function predictedItem({ key, val: value }: Write, former: ShownItem | undefined): ShownItem | undefined {
  if (value === null) return undefined;
  if (former?.pending === true && former.value === value) return former;
  return { key, value, revision: 0, createdRevision: 0, version: 0, pending: true };
}
