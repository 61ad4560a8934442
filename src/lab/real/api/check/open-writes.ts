import { inMicrotask } from '../../../../shared/base/microtask.ts';
import { scriptOf } from '../../../../shared/base/script-keys.ts';
import { STORAGE_KEYS } from '../../../../shared/base/storage-keys.ts';
import type { Platform } from '../../../../tab/index.ts';
import { scopeOfKey, type Call, type TabState } from './entries.ts';

const MAX_SCOPES = 500;
const ALL_KEYS = '';

/**
 * This page's writes that are in flight, or whose outcome was unknown. They can take effect during a later check, which
 * would then blame the algorithm for a value that it cannot explain. They are saved as they change, because a page that
 * is killed gets no chance to save them.
 */
export class OpenWrites {
  /** How many writes are in flight for each scope. */
  readonly #inFlight = new Map<string, number>();
  #unknown: readonly string[] = [];
  /** The stored scopes that this page has added to those of the member's earlier pages. */
  #added = { key: '', scopes: new Set<string>() };
  #isSaveDue = false;
  /** Whether the last change came while the page had no member. */
  #isUnsaved = false;

  constructor(
    private readonly storage: Platform['browserStorage'],
    private readonly owner: () => Pick<TabState, 'clusterId' | 'memberId'>,
  ) {}

  /** Tracks a write until its result is known. */
  async track<R extends object>(scopes: readonly string[], write: () => Promise<R>): Promise<R> {
    this.#count(scopes, 1);
    let end: unknown;
    try {
      return (end = await write());
    } catch (error) {
      end = error;
      throw error;
    } finally {
      if ((end as { outcome?: string } | null)?.outcome === 'unknown')
        this.#unknown = union(this.#unknown, scopes);
      this.#count(scopes, -1);
    }
  }

  #count(scopes: readonly string[], change: 1 | -1): void {
    for (const scope of scopes) {
      const count = (this.#inFlight.get(scope) ?? 0) + change;
      if (count === 0) this.#inFlight.delete(scope);
      else this.#inFlight.set(scope, count);
    }
    if (scopes.length === 0 || this.#isSaveDue) return;
    // Save once for a whole batch of writes or results.
    this.#isSaveDue = true;
    inMicrotask(() => this.save());
  }

  get scopes(): readonly string[] {
    return this.#inFlight.size > MAX_SCOPES ? [ALL_KEYS] : union(this.#unknown, [...this.#inFlight.keys()]);
  }

  /** Saves the changes that came while the page had no member, or another one. */
  onChange(): void {
    const { clusterId, memberId } = this.owner();
    if (memberId === null) return;
    const isNewMember = this.#added.key !== STORAGE_KEYS.labOpenWrites.key(clusterId, memberId);
    if (this.#isUnsaved || (isNewMember && this.#inFlight.size + this.#unknown.length > 0)) this.save();
  }

  save(): void {
    this.#isSaveDue = false;
    const { clusterId, memberId } = this.owner();
    this.#isUnsaved = memberId === null;
    if (memberId === null) return;
    const key = STORAGE_KEYS.labOpenWrites.key(clusterId, memberId);
    const isOwn = (scope: string): boolean => this.#added.key === key && this.#added.scopes.has(scope);
    const earlier = new Set(
      union(
        this.saved(clusterId, memberId).filter((scope) => !isOwn(scope)),
        [],
      ),
    );
    const own = this.scopes.filter((scope) => !earlier.has(scope));
    this.#added = { key, scopes: new Set(own) };
    if (earlier.size + own.length === 0) this.storage.removeItem(key);
    else this.storage.setItem(key, JSON.stringify([...earlier, ...own]));
  }

  /** The scopes that the member's pages have saved. */
  saved(clusterId: string, memberId: string): string[] {
    return JSON.parse(
      this.storage.getItem(STORAGE_KEYS.labOpenWrites.key(clusterId, memberId)) ?? '[]',
    ) as string[];
  }
}

/** Omits the keys of tests and lessons, which no check accepts. */
export function scopesOf({ algorithm, instructions }: Call & { f: 'write' }): string[] {
  const changes = instructions.filter(({ op, key }) => op === 'SET' && scriptOf(key) === null);
  return changes.map(({ key }) => scopeOfKey(algorithm, key));
}

function union(some: readonly string[], others: readonly string[]): readonly string[] {
  const all = new Set([...some, ...others]);
  return all.size > MAX_SCOPES || all.has(ALL_KEYS) ? [ALL_KEYS] : [...all];
}
