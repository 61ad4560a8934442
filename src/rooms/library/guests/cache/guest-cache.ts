import type { DeviceClock } from '../../../../shared/base/clock.ts';
import { windowId, type WindowScope } from '../../../../node/contract/windows.ts';
import type { InvitationTerms } from '../../api/types.ts';
import type { CachedView, ViewCache } from '../../data/views/view-cache.ts';
import type { CacheRecord, CacheStore, StoredView } from './cache-store.ts';

/** Changes within this interval are batched into one write. */
const WRITE_DELAY_MS = 250;

/**
 * A guest tab's cache. Only a member's `welcome` creates a record, so a tab that is unaware
 * of a revocation cannot restore what another tab has erased.
 */
export class GuestCache implements ViewCache {
  /** The invitation's terms as cached by an earlier page, or null if there are none. */
  readonly terms: InvitationTerms | null;
  /** The views that have not been written to storage yet, keyed by `windowId`. */
  readonly #unwritten = new Map<string, StoredView>();
  #cancelWrite: (() => void) | null = null;

  constructor(
    private readonly store: CacheStore,
    private readonly clock: DeviceClock,
  ) {
    this.terms = this.#read()?.terms ?? null;
  }

  load(scope: WindowScope): CachedView | null {
    const id = windowId(scope);
    const record = this.#read();
    if (record === null) return null;
    return this.#unwritten.get(id) ?? record.views.find((view) => view.scope === id) ?? null;
  }

  save(scope: WindowScope, view: CachedView): void {
    const id = windowId(scope);
    this.#unwritten.set(id, { ...view, scope: id });
    this.#cancelWrite ??= this.clock.after(WRITE_DELAY_MS, () => this.flush());
  }

  /** Called when a member has confirmed the guest's permissions. `time` is the cluster time. */
  onWelcome(terms: InvitationTerms, time: number): void {
    const expiresOn = terms.expiresAt === null ? null : this.clock.deviceNow() + terms.expiresAt - time;
    this.store.write({ terms, expiresOn, views: this.store.read()?.views ?? [] });
    // The unwritten views may predate these terms, so let the store check them before `load` can return one.
    this.flush();
  }

  /** Writes the pending views now, and preserves the other views in the record. */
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

  /** Returns the cached record. If the invitation has expired by the device's clock, erases it and returns null. */
  #read(): CacheRecord | null {
    const record = this.store.read();
    if (this.clock.deviceNow() < (record?.expiresOn ?? Infinity)) return record;
    this.store.erase();
    return null;
  }
}
