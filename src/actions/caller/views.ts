import {
  boundsOfPrefix,
  contains,
  covers,
  inRangeOrder,
  isWithin,
  scopeId,
  type ItemView,
  type KeyRange,
  type KeyScope,
  type CallerSeam,
  type Source,
  type Write,
} from '../../cluster/extend.ts';
import type { ClusterError, LiveScope } from '../../cluster/index.ts';
import type { Call } from './caller.ts';
import type { CallerContext } from '../common/context.ts';
import { failed } from '../common/errors.ts';
import { invoke } from '../common/invoke.ts';
import type { ActionSnapshot, ActionView } from '../common/types.ts';

/** The mirror keeps this many of the scopes that predictions have read outside the views. */
const MAX_READ_SCOPES = 256;
/** A member watches at most 128 scopes for a guest's actions. */
const MAX_GUEST_READ_SCOPES = 60;
const MAX_GUEST_VIEWS = 64;

type ShownItem = ItemView & { readonly pending?: true };

interface View extends ReturnType<CallerSeam<unknown>['view']> {
  readonly publish: (changes: Partial<ActionSnapshot<unknown>>) => void;
  shown: Map<string, ShownItem>;
}

/**
 * The live views of actions: the mirror, with the predicted writes of the pending calls on top. The mirror also has this
 * tab's receipt. So a prediction goes in the same snapshot in which the real writes come.
 */
export class Views {
  readonly #open = new Set<View>();
  readonly #read = new Map<string, KeyScope>();
  /** A prediction is made again when this number has changed. */
  #basis = 0;
  #isDirty = false;
  #refreshing: Promise<void> | null = null;
  #error: ClusterError | null = null;

  constructor(
    private readonly context: CallerContext,
    private readonly pending: () => Iterable<Call>,
    /** The further scopes that the mirror always has. */
    private readonly fixed: readonly KeyScope[],
  ) {}

  open(scope: LiveScope): ActionView<unknown> {
    if (this.context.seam.guest && this.#open.size >= MAX_GUEST_VIEWS)
      throw failed('overloaded', `A guest can have ${MAX_GUEST_VIEWS} open views of actions.`);
    const view: View = { ...this.context.seam.view(scope), shown: new Map() };
    view.publish({ pending: false, error: this.#error });
    this.#open.add(view);
    this.watch();
    const close = (): void => {
      if (this.#open.delete(view)) this.watch();
    };
    return { getSnapshot: view.getSnapshot, subscribe: view.subscribe, close } as ActionView<unknown>;
  }

  /** `isAdded`: a call was added, which leaves the earlier predictions valid. Resolves once the views are current. */
  refresh(isAdded = false): Promise<void> {
    if (!isAdded) this.#basis += 1;
    this.#isDirty = true;
    return (this.#refreshing ??= Promise.resolve().then(() => this.#refresh()));
  }

  /** The mirror has ended. */
  end(error: ClusterError | null): void {
    this.#error = error;
    if (error !== null) for (const view of this.#open) view.publish({ error });
  }

  /** Tells the mirror which scopes it needs. A guest first has to know its rights. */
  watch(): void {
    const { guest } = this.context.seam;
    if (guest?.invitation() === null) return;
    for (const view of this.#open) {
      const error = guest?.refusal(view.scope);
      if (error && this.#open.delete(view)) view.publish({ error });
    }
    if (this.#open.size === 0) this.#read.clear();
    const scopes = [...this.#open].map(({ scope }) => scope);
    this.context.mirror.watch.watchAlso([...this.fixed, ...scopes, ...this.#read.values()]);
  }

  async #refresh(): Promise<void> {
    while (this.#isDirty) {
      this.#isDirty = false;
      const basis = this.#basis;
      const writes = new Map<string, Write>();
      for (const call of this.#open.size > 0 ? this.pending() : []) {
        if ((call.prediction?.basis ?? -1) < basis) await this.#predict(call, writes, basis);
        for (const write of call.prediction?.writes ?? []) writes.set(write.key, write);
      }
      if (basis === this.#basis) for (const view of this.#open) this.#show(view, writes);
    }
    this.#refreshing = null;
  }

  /** If the mirror lacks a key, the call keeps its last prediction until the key is there. */
  async #predict(call: Call, earlier: Map<string, Write>, basis: number): Promise<void> {
    const { seam, cluster, mirror } = this.context;
    const missing: KeyScope[] = [];
    const source: Source = {
      item: (key) => {
        if (!mirror.scopes.some((scope) => covers(scope, key))) missing.push({ key });
        return Promise.resolve(mirror.items.get(key));
      },
      range: (range) => {
        const prefix = prefixAround(range);
        if (!mirror.scopes.some((scope) => contains(scope, { prefix }))) missing.push({ prefix });
        return Promise.resolve(
          inRangeOrder(
            [...mirror.items.values()].filter(({ key }) => isWithin(range, key)),
            range,
          ),
        );
      },
    };
    const invitation = seam.guest?.invitation() ?? null;
    if (seam.guest && invitation === null) return;
    const facts = { caller: cluster.self.id, invitation, now: call.at, timer: null, isPrediction: true };
    const { writes, isLate } = await invoke(this.context, call.run, facts, {
      source: seam.layer(source, earlier),
      limitMs: 0,
    });
    if (missing.some((scope) => seam.guest?.refusal(scope))) {
      call.prediction = { writes: [], basis };
      return;
    }
    // An action that waits for anything but its reads would hold up the views, so it is not predicted again.
    if (isLate === true) call.prediction = { writes, basis: Infinity };
    else call.prediction = { writes: missing.length === 0 ? writes : (call.prediction?.writes ?? []), basis };
    if (missing.length === 0) return;
    // A call that reads more than the mirror may keep would add scopes for ever.
    if (this.#read.size + missing.length > (seam.guest ? MAX_GUEST_READ_SCOPES : MAX_READ_SCOPES)) {
      this.#read.clear();
      call.prediction = { ...call.prediction, basis: Infinity };
    } else for (const scope of missing) this.#read.set(scopeId(scope), scope);
    this.watch();
  }

  #show(view: View, writes: ReadonlyMap<string, Write>): void {
    const { mirror } = this.context;
    const { scope, shown: before } = view;
    if (!mirror.scopes.some((each) => scopeId(each) === scopeId(scope))) return;
    const shown = new Map<string, ShownItem>();
    let pending = false;
    for (const [key, item] of mirror.items) if (covers(scope, key)) shown.set(key, item);
    for (const { key, val: value } of writes.values()) {
      if (!covers(scope, key)) continue;
      const old = before.get(key);
      pending = true;
      if (value === null) shown.delete(key);
      else if (old?.pending === true && old.value === value) shown.set(key, old);
      else shown.set(key, { key, value, revision: 0, createdRevision: 0, version: 0, pending });
    }
    const items = [...shown.values()];
    const last = view.getSnapshot() as ActionSnapshot<unknown>;
    const isSame = shown.size === before.size && items.every((item) => before.get(item.key) === item);
    if (isSame && last.loaded && last.pending === pending) return;
    view.shown = shown;
    const { entries, error } = view.decode(items);
    view.publish({
      loaded: true,
      revision: mirror.revision,
      pending,
      entries,
      error: this.#error ?? error,
    });
  }
}

/** The longest prefix that all keys of the range have. */
function prefixAround({ from, to }: KeyRange): string {
  for (let prefix = from; ; prefix = prefix.slice(0, -1)) {
    const end = boundsOfPrefix(prefix).to;
    if (end === null || (to !== null && to <= end)) return prefix;
  }
}
