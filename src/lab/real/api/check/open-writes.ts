import { scriptOf } from '../../../../shared/base/script-keys.ts';
import { STORAGE_KEYS, type BrowserKey } from '../../../../shared/base/storage-keys.ts';
import type { Platform } from '../../../../tab/index.ts';
import { covers, scopeOfKey, type Call, type TabState } from './entries.ts';

const MAX_SCOPES = 500;
/** Low, because each new scope costs a save before its write can start. */
const MAX_BUSY_SCOPES = 8;

/**
 * This page's writes that are in flight, or whose outcome was unknown. They can take effect during a later check, which
 * would then blame the algorithm for a value that it cannot explain.
 *
 * A live page tells the check itself. For later pages, it saves each unknown write, which includes those in flight when
 * it unloads. A page that is killed cannot do that, so it also saves scopes that cover all writes since it was last idle.
 * They only widen, so a steady load soon saves nothing.
 */
export class OpenWrites {
  readonly #inFlight = new Set<readonly string[]>();
  #unknown: readonly string[] = [];
  #busy: readonly string[] = [];
  #isIdleCheckDue = false;
  /** The last save of `#busy`. Its key identifies the member. */
  #lastSave: { readonly key: BrowserKey; readonly text: string | null } | null = null;
  /** Whether the last change came while the page had no member. */
  #isUnsaved = false;

  constructor(
    private readonly platform: Pick<Platform, 'browserStorage' | 'clock'>,
    private readonly owner: () => Pick<TabState, 'clusterId' | 'memberId'>,
  ) {}

  /** Tracks a write until its result is known. Each write needs its own array. */
  async track<R extends object>(scopes: readonly string[], write: () => Promise<R>): Promise<R> {
    if (scopes.length === 0) return write();
    this.#inFlight.add(scopes);
    if (!coversAll(this.#busy, scopes)) this.#setBusy(union(this.#busy, scopes, MAX_BUSY_SCOPES));
    let end: unknown;
    try {
      return (end = await write());
    } catch (error) {
      end = error;
      throw error;
    } finally {
      const isUnknown = (end as { outcome?: string } | null)?.outcome === 'unknown';
      if (isUnknown && !coversAll(this.#unknown, scopes)) {
        this.#unknown = union(this.#unknown, scopes);
        this.#save();
      }
      this.#inFlight.delete(scopes);
      if (this.#inFlight.size === 0) this.#clearIfStillIdle();
    }
  }

  get scopes(): readonly string[] {
    return union(this.#unknown, [...this.#inFlight].flat());
  }

  /** The scopes of the unknown writes that the member's pages have saved. */
  saved(clusterId: string, memberId: string): string[] {
    return this.#read(STORAGE_KEYS.labOpenWrites.key(clusterId, memberId));
  }

  /** Saves the changes that came while the page had no member, or another one. */
  onChange(): void {
    const { clusterId, memberId } = this.owner();
    if (memberId === null) return;
    if (this.#isUnsaved || !this.#holdsLastSave(STORAGE_KEYS.labBusyWrites.key(clusterId, memberId)))
      this.#save();
  }

  onPageHide(): void {
    this.#unknown = this.scopes;
    this.#setBusy([]);
  }

  /** Waits for a later task, because a caller often follows a result with its next write. */
  #clearIfStillIdle(): void {
    if (this.#isIdleCheckDue) return;
    this.#isIdleCheckDue = true;
    this.platform.clock.after(0, () => {
      this.#isIdleCheckDue = false;
      if (this.#inFlight.size === 0) this.#setBusy([]);
    });
  }

  #setBusy(scopes: readonly string[]): void {
    this.#busy = scopes;
    this.#save();
  }

  #save(): void {
    const { clusterId, memberId } = this.owner();
    this.#isUnsaved = memberId === null;
    if (memberId === null) return;
    const storage = this.platform.browserStorage;
    const busyKey = STORAGE_KEYS.labBusyWrites.key(clusterId, memberId);
    // If the member's previous page was killed while it was busy, the outcomes of its writes are unknown.
    const unknown = this.#holdsLastSave(busyKey) ? this.#unknown : [...this.#read(busyKey), ...this.#unknown];
    if (unknown.length > 0) {
      const all = union(this.saved(clusterId, memberId), unknown);
      storage.setItem(STORAGE_KEYS.labOpenWrites.key(clusterId, memberId), JSON.stringify(all));
    }
    const text = this.#busy.length === 0 ? null : JSON.stringify(this.#busy);
    if (text === null) storage.removeItem(busyKey);
    else storage.setItem(busyKey, text);
    this.#lastSave = { key: busyKey, text };
  }

  /** The key alone does not tell, because another page can run the member while this page's node is down. */
  #holdsLastSave(key: BrowserKey): boolean {
    return key === this.#lastSave?.key && this.platform.browserStorage.getItem(key) === this.#lastSave.text;
  }

  #read(key: BrowserKey): string[] {
    return JSON.parse(this.platform.browserStorage.getItem(key) ?? '[]') as string[];
  }
}

/** Omits the keys of tests and lessons, which no check accepts. */
export function scopesOf({ algorithm, instructions }: Call & { f: 'write' }): string[] {
  const changes = instructions.filter(({ op, key }) => op === 'SET' && scriptOf(key) === null);
  return changes.map(({ key }) => scopeOfKey(algorithm, key));
}

const coversAll = (wide: readonly string[], scopes: readonly string[]): boolean =>
  scopes.every((scope) => covers(wide, scope));

/** More than `max` scopes are replaced with their common prefix, which covers them all. */
function union(some: readonly string[], others: readonly string[], max = MAX_SCOPES): readonly string[] {
  const all = [...new Set([...some, ...others])];
  return all.length > max ? [all.reduce(commonPrefix)] : all;
}

function commonPrefix(one: string, other: string): string {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return one.slice(0, length);
}
