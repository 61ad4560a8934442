import type { StoredChange } from '../../core/kv/history.ts';
import type { Item } from '../../core/kv/item.ts';

type Violate = (invariant: string, detail: string) => void;

/** Only who holds a lock writes these keys, and writes its token. */
export const GUARDED = 'guarded/';

/** What the log has made of the keys, as the first node that applied each entry has told it. */
export class Truth {
  readonly changes: StoredChange[] = [];
  readonly #items = new Map<string, Pick<Item, 'value' | 'created' | 'modified' | 'version'>>();
  /** The run of a node that tells of the newest entry. */
  #teller: object | null = null;
  /** The entry from which on all nodes know the same revisions. */
  raisedAt = Number.POSITIVE_INFINITY;

  constructor(private readonly violate: Violate) {}

  onUpgraded(revision: number): void {
    if (this.raisedAt !== Number.POSITIVE_INFINITY) return;
    this.raisedAt = revision;
    for (const item of this.#items.values())
      Object.assign(item, { created: revision, modified: revision, version: 1 });
  }

  /** `teller` differs between two runs of one node, because the second one applies some entries again. */
  onSet(teller: object, revision: number, key: string, value: string | null): void {
    const newest = this.changes.at(-1)?.revision ?? 0;
    if (revision < newest || (revision === newest && teller !== this.#teller)) return;
    this.#teller = teller;
    const item = this.#items.get(key);
    if (key.startsWith(GUARDED) && Number(value) < Number(item?.value ?? 0))
      this.violate('tokens keep late writers out', `"${key}" was ${item?.value}, and then ${value}`);
    this.changes.push({ revision, key, value, previous: item?.value ?? null });
    if (value === null) this.#items.delete(key);
    else
      this.#items.set(key, {
        value,
        created: item?.created ?? revision,
        modified: revision,
        version: (item?.version ?? 0) + 1,
      });
  }

  /** Whether the entry `revision` has set `key` to `value`. */
  has(revision: number, key: string, value: string): boolean {
    return this.changes.some(
      (change) => change.revision === revision && change.key === key && change.value === value,
    );
  }

  /** The keys and values after the entry `revision`. */
  stateAt(revision: number): Map<string, string> {
    const state = new Map<string, string>();
    for (const { revision: at, key, value } of this.changes) {
      if (at > revision) break;
      if (value === null) state.delete(key);
      else state.set(key, value);
    }
    return state;
  }

  /** Compares what a node knows of each key, once it has applied everything. */
  checkItem(who: string, key: string, { value, created, modified, version }: Readonly<Item>): void {
    const known = this.#items.get(key);
    const found = { value, created, modified, version };
    if (JSON.stringify(known) === JSON.stringify(found)) return;
    const detail = `${who} has "${key}" as ${JSON.stringify(found)}`;
    this.violate('each key knows its revisions', `${detail}, and the log says ${JSON.stringify(known)}`);
  }
}
