import { checkKey } from '../../../../shared/base/text-checks.ts';
import { invalid } from '../../../../tab/api/cluster-error.ts';
import type { LiveView, Presence } from '../../../../tab/api/types.ts';
import { AbsentEntries, type QuorumState } from './absent-entries.ts';
import { createPresenceView } from '../views/live.ts';
import { OwnEntry } from './own-entry.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { createViewStore, LOADING } from '../views/view-store.ts';

export interface PresenceDeps<V> {
  readonly data: SharedData<V>;
  /** Returns this tab's member id, or null if it currently has none. */
  memberOf(): string | null;
  quorumOf(): QuorumState;
  /** Whether this tab reaches an open tab that runs the member. */
  isReached(member: string): boolean;
}

/**
 * The presences of one open cluster. Each presence has one ephemeral key per tab, named after the tab's member. A
 * reloaded tab keeps its member, so it replaces its old entry. A duplicated tab gets a new member and entry.
 */
export class Presences<V> {
  readonly #held = new Map<string, HeldPresence<V>>();
  /**
   * This tab's entries, by presence name. An entry is kept after its presence closes until its deletion completes, so
   * that the writes of a reopened presence are ordered after the deletion.
   */
  readonly #entries = new Map<string, OwnEntry<V>>();

  constructor(private readonly deps: PresenceDeps<V>) {}

  /** Returns the shared presence with this name, and increments its reference count. `close` decrements the count. */
  hold(name: string): Presence<V> {
    if (checkKey(name, this.deps.data.deps.config.limits.keyBytes) !== null)
      throw invalid('presence: expected a name');
    const entry = this.#entries.get(name) ?? this.#createEntry(name);
    const onClosed = (): void => {
      this.#held.delete(name);
      this.#forgetUnused(name);
    };
    const held = this.#held.get(name) ?? new HeldPresence(name, entry, this.deps, onClosed);
    this.#entries.set(name, entry);
    this.#held.set(name, held);
    held.holders += 1;
    return held.presence;
  }

  /** Call this when this tab's member, its quorum or the reachable tabs may have changed. */
  onChange(): void {
    for (const held of this.#held.values()) held.refresh();
  }

  #createEntry(name: string): OwnEntry<V> {
    const { deps } = this;
    return new OwnEntry(`${name}/${deps.memberOf()}`, {
      data: deps.data,
      keyOf: () => (deps.memberOf() === null ? null : `${name}/${deps.memberOf()}`),
      stored: () => this.#held.get(name)?.stored.getSnapshot() ?? LOADING,
      onIdle: () => this.#forgetUnused(name),
    });
  }

  #forgetUnused(name: string): void {
    if (!this.#held.has(name) && this.#entries.get(name)?.isWriting === false) this.#entries.delete(name);
  }
}

/** A presence shared by all callers that opened the same name. It hides the entries of absent tabs. */
class HeldPresence<V> {
  holders = 0;
  readonly presence: Presence<V>;
  readonly stored: LiveView<V>;
  readonly #shown;
  readonly #absent: AbsentEntries;
  #isClosed = false;

  constructor(
    private readonly name: string,
    private readonly entry: OwnEntry<V>,
    private readonly deps: PresenceDeps<V>,
    private readonly onClosed: () => void,
  ) {
    const { clock } = deps.data.deps.platform;
    this.stored = createPresenceView(deps.data, name);
    this.#shown = createViewStore<V>(deps.data);
    this.#absent = new AbsentEntries(
      clock,
      () => deps.data.roundTripMs,
      () => this.refresh(),
    );
    this.presence = {
      getSnapshot: this.#shown.getSnapshot,
      subscribe: this.#shown.subscribe,
      set: (value) => this.#set(value as V | null),
      close: () => this.#release(),
      get key() {
        return entry.key;
      },
    };
    this.stored.subscribe(() => this.refresh());
  }

  refresh(): void {
    if (this.#isClosed) return;
    const { entry, deps, name } = this;
    entry.review();
    const stored = this.stored.getSnapshot();
    const isReached = (key: string): boolean =>
      key === entry.key ? entry.isSet : deps.isReached(key.slice(name.length + 1));
    this.#absent.update(stored.entries, deps.quorumOf(), isReached);
    const entries = stored.entries.filter(({ key }) => !this.#absent.has(key));
    const shown = this.#shown.getSnapshot();
    const isSame =
      shown.loaded === stored.loaded &&
      shown.stale === stored.stale &&
      shown.revision === stored.revision &&
      shown.error === stored.error &&
      shown.entries.length === entries.length &&
      shown.entries.every((each, at) => each === entries[at]);
    if (!isSame) this.#shown.publish({ ...stored, entries: Object.freeze(entries) });
  }

  async #set(value: V | null): Promise<void> {
    if (this.#isClosed) throw invalid('This presence was closed.');
    const stored = this.entry.set(value);
    // Refresh explicitly, because without a quorum no commit arrives to show or hide this tab's entry.
    this.deps.data.deps.platform.clock.soon(() => this.refresh());
    await stored;
  }

  #release(): void {
    this.holders -= 1;
    if (this.holders !== 0) return;
    this.#isClosed = true;
    if (this.entry.isSet) void this.entry.set(null);
    this.stored.close();
    this.#absent.close();
    this.onClosed();
  }
}
