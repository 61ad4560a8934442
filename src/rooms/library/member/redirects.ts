import type { BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { Catalog, CatalogEntry, HintStorage } from '../../../tab/supervisor/platform.ts';
import { readSeenWrite } from './seen-writes.ts';

/**
 * Validates the redirects from old rooms to their successors in the browser's room catalog
 * (docs/decisions/recovery.md). A redirect makes the old room's replicas inaccessible, so they are checked for missing
 * writes before it is stored. However, another tab may keep running one of them, regain a quorum and write more.
 * `SeenWrites` records every write before the app sees it, so this class can detect that case and undo the redirect.
 * Redirecting only after all tabs have moved would leave a reloaded tab in the dead room.
 */
export class Redirects {
  constructor(
    private readonly catalog: Catalog,
    private readonly hints: HintStorage<BrowserKey>,
  ) {}

  /** Lists the catalog, and undoes each redirect that would hide a write. */
  async list(): Promise<CatalogEntry[]> {
    const entries = await this.catalog.list();
    const outdated = entries.filter((entry) => this.hidesWrite(entry));
    // Ignore errors, so that the room still opens on a full disk. The next call retries.
    for (const { secret } of outdated) await this.catalog.undoRedirect(secret).catch(() => undefined);
    return entries.map((entry) =>
      outdated.includes(entry) ? { secret: entry.secret, openedAt: entry.openedAt } : entry,
    );
  }

  hidesWrite({ examined = [] }: CatalogEntry): boolean {
    return examined.some(
      ({ clusterId, member, seenIndex }) =>
        (readSeenWrite(this.hints, clusterId, member)?.index ?? 0) > seenIndex,
    );
  }
}
