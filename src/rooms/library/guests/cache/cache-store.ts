import { STORAGE_KEYS, type BrowserKey } from '../../../../shared/base/storage-keys.ts';
import { crc32 } from '../../../../core/raft/checksum.ts';
import type { InvitationTerms } from '../../api/types.ts';
import type { CachedView } from '../../data/views/view-cache.ts';
import type { HintStorage } from '../../../../tab/supervisor/platform.ts';
import { tabOf, type Grant } from '../protocol/grants.ts';
import { Permit } from '../protocol/rights.ts';

const INDEX_KEY = STORAGE_KEYS.guestCacheIndex.key();
const FORMAT = 1;
const MAX_RECORDS = 4;
const MAX_RECORD_CHARS = 256 * 1024;
const CHECKSUM_CHARS = 8;

export interface StoredView extends CachedView {
  /** The view's `windowId`. */
  readonly scope: string;
}

/** The data that a browser caches for one invitation. */
export interface CacheRecord {
  readonly terms: InvitationTerms;
  /** The invitation's expiry time on the device's wall clock, or null if it never expires. */
  readonly expiresOn: number | null;
  /** The cached views, most recently saved first. */
  readonly views: readonly StoredView[];
}

export interface CacheStoreDeps {
  /** Returns the browser's storage. Both this function and the storage's methods may throw. */
  storage(): HintStorage<BrowserKey>;
  readonly app: string;
  readonly grant: Grant;
  warn(text: string): void;
}

/**
 * Reads and writes one invitation's cache record, which all tabs of a browser share. No method throws.
 *
 * It uses `localStorage`, because synchronous access fills the first render and works while the page closes. The cached
 * terms serve only the UI, and grant nothing.
 */
export class CacheStore {
  readonly #key: BrowserKey;
  /** Caches the decoded record, because a page opens many views at once and each reads it. */
  #lastRead: { readonly text: string; readonly record: CacheRecord | null } = { text: '', record: null };
  #hasWarned = false;

  constructor(private readonly deps: CacheStoreDeps) {
    this.#key = STORAGE_KEYS.guestCache.key(deps.grant.invitation);
  }

  /** Returns the record, or null if it is missing, corrupt or belongs to another guest. */
  read(): CacheRecord | null {
    return this.#attempt((storage) => {
      const text = storage.getItem(this.#key) ?? '';
      if (text !== this.#lastRead.text) this.#lastRead = { text, record: this.#decode(text) };
      return this.#lastRead.record;
    });
  }

  /** Stores the record, without the views that contain keys that its terms no longer cover. */
  write(record: CacheRecord): void {
    if (this.#tryToWrite(withinLimit(this.#permitted(record)))) return;
    // Drop the cached views, which would otherwise stay outdated for as long as the storage is full.
    if (!this.#tryToWrite({ ...record, views: [] })) this.erase();
    if (!this.#hasWarned)
      this.deps.warn('localStorage is full or blocked, so this guest’s views are not cached.');
    this.#hasWarned = true;
  }

  erase(): void {
    this.#attempt((storage) => {
      storage.removeItem(this.#key);
      const others = this.#otherInvitations(storage);
      if (others.length === 0) storage.removeItem(INDEX_KEY);
      else storage.setItem(INDEX_KEY, others.join());
    });
  }

  #tryToWrite(record: CacheRecord): boolean {
    const json = JSON.stringify(record);
    if (CHECKSUM_CHARS + json.length > MAX_RECORD_CHARS) return false;
    const isWritten = this.#attempt((storage) => {
      const invitations = [this.deps.grant.invitation, ...this.#otherInvitations(storage)];
      for (const evicted of invitations.splice(MAX_RECORDS))
        storage.removeItem(STORAGE_KEYS.guestCache.key(evicted));
      storage.setItem(INDEX_KEY, invitations.join());
      storage.setItem(this.#key, this.#checksumOf(json) + json);
      return true;
    });
    return isWritten !== null;
  }

  #otherInvitations(storage: HintStorage<BrowserKey>): string[] {
    const all = storage.getItem(INDEX_KEY)?.split(',') ?? [];
    return all.filter((id) => id !== this.deps.grant.invitation);
  }

  #decode(text: string): CacheRecord | null {
    const json = text.slice(CHECKSUM_CHARS);
    return text.startsWith(this.#checksumOf(json)) ? this.#permitted(JSON.parse(json) as CacheRecord) : null;
  }

  #permitted(record: CacheRecord): CacheRecord {
    const permit = new Permit(record.terms, tabOf(this.deps.grant, ''));
    const views = record.views.filter(({ items }) => items.every(({ key }) => permit.allows({ key })));
    return { ...record, views };
  }

  /**
   * Computes a record's checksum. The format, app, invitation and guest are hashed too, so a record is rejected if any
   * of them differs.
   */
  #checksumOf(json: string): string {
    const { app, grant } = this.deps;
    const bytes = new TextEncoder().encode([FORMAT, app, grant.invitation, grant.guest, json].join());
    return crc32(bytes).toString(16).padStart(CHECKSUM_CHARS, '0');
  }

  /** Calls `use` with the storage. Returns null if anything throws. */
  #attempt<T>(use: (storage: HintStorage<BrowserKey>) => T): T | null {
    try {
      return use(this.deps.storage());
    } catch {
      return null;
    }
  }
}

/**
 * Omits the views that exceed the size limit. Views are never truncated, because that would show a state that the
 * cluster never had.
 */
function withinLimit(record: CacheRecord): CacheRecord {
  const views: StoredView[] = [];
  let freeChars = MAX_RECORD_CHARS - CHECKSUM_CHARS - JSON.stringify({ ...record, views }).length;
  for (const view of record.views) {
    // Check a lower bound first, to avoid serializing a view that is far too large.
    const leastChars = view.items.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    const chars = leastChars > freeChars ? leastChars : `${JSON.stringify(view)},`.length;
    if (chars > freeChars) continue;
    freeChars -= chars;
    views.push(view);
  }
  return { ...record, views };
}
