import type { CatalogEntry } from '../../../tab/supervisor/platform.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { historyIdOf } from '../member/member-revisions.ts';
import { Redirects } from '../member/redirects.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { Lineage } from '../successors/lineage.ts';

/**
 * Lists this browser's rooms whose writes a successor may lack: its ancestors, and their other descendants (twins).
 * The successor's own descendants are excluded, because they replace it.
 *
 * Twins are recognized from the browser's records and redirects, because reading each room's ancestors from its state
 * would load every unrelated replica.
 */
export async function listRelatives<V>(tab: RoomTab<V>, run: AppHandle): Promise<CatalogEntry[]> {
  const { platform, app } = tab.setup;
  const ancestors = run.lineage.ancestors().map(historyIdOf);
  if (ancestors.length === 0) return [];
  const own = historyIdOf(tab.supervisor.keys);
  const rooms = await new Redirects(tab.catalog, platform.browserStorage).list();

  async function pathOf(room: CatalogEntry): Promise<readonly string[]> {
    const recorded = run.revisions.histories.paths.find((path) => path.at(-1) === historyIdOf(room));
    if (recorded !== undefined) return recorded;
    // Releases up to 0.7.0 recorded only the moves between rooms.
    const { clusterId } = await platform.deriveKeys(room.secret, app);
    const redirected = rooms.filter(({ successor }) => successor === room.secret);
    return [...new Lineage(platform, clusterId).allPredecessors, ...redirected, room].map(historyIdOf);
  }

  const relatives: CatalogEntry[] = [];
  for (const room of rooms) {
    const path = ancestors.includes(historyIdOf(room)) ? ancestors : await pathOf(room);
    if (!path.includes(own) && path.some((id) => ancestors.includes(id))) relatives.push(room);
  }
  return relatives;
}
