import type { Entry } from '../../tab/index.ts';
import type { StoredChange } from '../../core/kv/history.ts';
import type { Item } from '../../core/kv/item.ts';
import { createState, type Replica } from '../../node/replica/replica.ts';

/** The keys and the lock queues after one log entry. */
export interface Version {
  readonly revision: number;
  readonly values: ReadonlyMap<string, string>;
  /** How many requests each lock has, granted or not. */
  readonly requests: ReadonlyMap<string, number>;
}

type NumberedValue = Pick<Item, 'value' | 'created' | 'modified' | 'version'>;

/**
 * Records the effects of the committed log, by applying each entry to its own state machine when the first node applies
 * it.
 */
export class Oracle {
  readonly changes: StoredChange[] = [];
  latest: Version = { revision: 0, values: new Map(), requests: new Map() };
  readonly versions = [this.latest];
  /** The latest keys. Their revisions and versions are computed here, and not taken from a state machine. */
  readonly items = new Map<string, NumberedValue>();
  /** The index of the entry at which the cluster starts to have revisions. */
  revisionsFrom = Infinity;
  onChange: (change: StoredChange) => void = () => undefined;
  /** Called after each entry, with all its changes. */
  onEntry: (changes: readonly StoredChange[]) => void = () => undefined;
  /** Every value that `items` has held, keyed by revision and key. */
  readonly #formerItems = new Map<string, NumberedValue>();
  readonly #state = createState();

  follow({ machine }: Replica): void {
    const apply = machine.apply.bind(machine);
    const upgrade = machine.upgrade.bind(machine);
    machine.apply = (command, index, timeMs) => {
      this.#record(index, () => this.#state.machine.apply(command, index, timeMs));
      return apply(command, index, timeMs);
    };
    machine.upgrade = (clusterVersion, index) => {
      this.#record(index, () => this.#state.machine.upgrade(clusterVersion, index));
      upgrade(clusterVersion, index);
    };
  }

  at(revision: number): Version {
    return this.versions.findLast((version) => version.revision <= revision) ?? this.latest;
  }

  /** The changes of the keys with this prefix, from one revision to another. Both are included. */
  between(prefix: string, from: number, to = Infinity): StoredChange[] {
    const start = this.changes.findLastIndex(({ revision }) => revision < from) + 1;
    return this.changes.slice(start).filter(({ key, revision }) => revision <= to && key.startsWith(prefix));
  }

  hasHad({ key, value, revision, createdRevision, version }: Entry<string>): boolean {
    // In a cluster without revisions, entries have revision 0.
    if (revision === 0 && (this.changes[0]?.revision ?? Infinity) < this.revisionsFrom) return true;
    const item = this.#formerItems.get(`${revision} ${key}`);
    return item?.value === value && item.created === createdRevision && item.version === version;
  }

  #setItem(key: string, item: NumberedValue): void {
    this.items.set(key, item);
    this.#formerItems.set(`${item.modified} ${key}`, item);
  }

  #record(revision: number, apply: () => unknown): void {
    if (revision <= this.latest.revision) return;
    const first = this.changes.length;
    const values = new Map(this.latest.values);
    this.#state.values.listener = {
      onSet: (key, value) => {
        this.#onChange({ revision, key, value, previous: values.get(key) ?? null });
        if (value === null) values.delete(key);
        else values.set(key, value);
      },
      onRestored: () => undefined,
    };
    apply();
    if (this.#state.values.hasRevisions && revision < this.revisionsFrom) this.#startRevisions(revision);
    const queues = [...this.#state.values.locks.queues()];
    this.latest = { revision, values, requests: new Map(queues.map(([name, { length }]) => [name, length])) };
    this.versions.push(this.latest);
    this.onEntry(this.changes.slice(first));
  }

  #onChange(change: StoredChange): void {
    const { revision, key, value } = change;
    const { created = revision, version = 0 } = this.items.get(key) ?? {};
    if (value === null) this.items.delete(key);
    else this.#setItem(key, { value, created, modified: revision, version: version + 1 });
    this.changes.push(change);
    this.onChange(change);
  }

  /** Enables revisions. Existing keys count as created at `revision`. */
  #startRevisions(revision: number): void {
    this.revisionsFrom = revision;
    for (const [key, { value }] of this.items)
      this.#setItem(key, { value, created: revision, modified: revision, version: 1 });
  }
}

/** The keys with this prefix as one string, for comparisons and messages. */
export function describeKeys(values: Iterable<readonly [string, string | null]>, prefix = ''): string {
  const found = [...values].filter(([key, value]) => value !== null && key.startsWith(prefix));
  return found
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join(' ');
}
