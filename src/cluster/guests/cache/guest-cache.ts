import type { DeviceClock } from '../../../base/clock.ts';
import { scopeId, type KeyScope } from '../../../node/contract/key-scope.ts';
import type { InvitationTerms } from '../../api/types.ts';
import type { CachedView, ViewCache } from '../../data/reads/view-cache.ts';
import type { CacheRecord, CacheStore, StoredView } from './cache-store.ts';

/** The changes of this time share one write. */
const WRITE_DELAY_MS = 250;

/**
 * The cache of one tab of a guest (docs/decisions/guests.md). Only a welcome creates a record. So a tab that has not heard of a
 * revocation cannot bring back what another tab has erased.
 */
export class GuestCache implements ViewCache {
  /** What a member has told an earlier page. Null: nothing is cached. */
  readonly terms: InvitationTerms | null;
  /** By `scopeId`. */
  readonly #unwritten = new Map<string, StoredView>();
  #cancelWrite: (() => void) | null = null;

  constructor(
    private readonly store: CacheStore,
    private readonly clock: DeviceClock,
  ) {
    this.terms = this.#read()?.terms ?? null;
  }

  load(scope: KeyScope): CachedView | null {
    const id = scopeId(scope);
    const record = this.#read();
    if (record === null) return null;
    return this.#unwritten.get(id) ?? record.views.find((view) => view.scope === id) ?? null;
  }

  save(scope: KeyScope, view: CachedView): void {
    const id = scopeId(scope);
    this.#unwritten.set(id, { ...view, scope: id });
    this.#cancelWrite ??= this.clock.after(WRITE_DELAY_MS, () => this.flush());
  }

  /** A member has confirmed the guest's right at this time of the cluster. */
  onWelcome(terms: InvitationTerms, time: number): void {
    const expiresOn = terms.expiresAt === null ? null : this.clock.deviceNow() + terms.expiresAt - time;
    this.store.write({ terms, expiresOn, views: this.store.read()?.views ?? [] });
  }

  /** Writes now. The views of other tabs stay. */
  flush(): void {
    if (this.#cancelWrite === null) return;
    this.#cancelWrite();
    this.#cancelWrite = null;
    const record = this.#read();
    if (record !== null) {
      const others = record.views.filter(({ scope }) => !this.#unwritten.has(scope));
      this.store.write({ ...record, views: [...this.#unwritten.values(), ...others] });
    }
    this.#unwritten.clear();
  }

  /** A guest needs no member to learn that its invitation has expired. */
  #read(): CacheRecord | null {
    const record = this.store.read();
    if (this.clock.deviceNow() < (record?.expiresOn ?? Infinity)) return record;
    this.store.erase();
    return null;
  }
}
