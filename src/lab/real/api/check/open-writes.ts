import { scriptOf } from '../../../../shared/base/script-keys.ts';
import { STORAGE_KEYS } from '../../../../shared/base/storage-keys.ts';
import type { Platform } from '../../../../tab/index.ts';
import { scopeOfKey, type Call } from './entries.ts';

const MAX_SCOPES = 500;
const ALL_KEYS = '';

/**
 * This page's writes that are in flight, or whose outcome was unknown. They can take effect during a later check, which
 * would then blame the algorithm for a value that it cannot explain.
 */
export class OpenWrites {
  readonly #inFlight = new Set<() => string[]>();
  #unknown: readonly string[] = [];

  constructor(private readonly storage: Platform['browserStorage']) {}

  /** Tracks a write until its result is known. `scopes` is called only if the write stays open. */
  async track<R extends object>(scopes: () => string[], write: Promise<R>): Promise<R> {
    this.#inFlight.add(scopes);
    try {
      const result = await write;
      this.#onEnd(scopes, result);
      return result;
    } catch (error) {
      this.#onEnd(scopes, error);
      throw error;
    }
  }

  #onEnd(scopes: () => string[], end: unknown): void {
    this.#inFlight.delete(scopes);
    if ((end as { outcome?: string } | null)?.outcome === 'unknown')
      this.#unknown = union(this.#unknown, scopes());
  }

  get scopes(): readonly string[] {
    return union(
      this.#unknown,
      [...this.#inFlight].flatMap((scopes) => scopes()),
    );
  }

  /** Call this when the page unloads. */
  save(clusterId: string, memberId: string): void {
    const scopes = union(this.saved(clusterId, memberId), this.scopes);
    if (scopes.length > 0)
      this.storage.setItem(STORAGE_KEYS.labOpenWrites.key(clusterId, memberId), JSON.stringify(scopes));
  }

  /** The scopes that the member's earlier pages have saved. */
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
