import type { BrowserKey } from '../../shared/base/storage-keys.ts';
import type { Catalog, CatalogEntry, HintStorage } from '../../tab/supervisor/platform.ts';
import { readSeenWrite } from './seen-writes.ts';

/**
 * A redirect hides the old room's replicas, which the moving tab has examined. Another tab may still run one, and
 * regain its majority at any time. That tab notes each write before its app learns of it, so the reader of a redirect
 * can check that it hides nothing, whichever tab acted first (docs/decisions/recovery.md).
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
    // The room must also open on a full disk. The next reader then tries again.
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
