import type { Page } from 'playwright';

// Lists and deletes the rooms in the browser of `tabraft keep`, through the app's call of `openCluster`.

/** Returns the secrets of the rooms that have no successor. */
export async function listRooms(page: Page): Promise<string[]> {
  const rooms = await page.evaluate(() => tabraftKeeper.pendingOpening().list());
  return rooms.map(({ invitation }) => invitation.slice('#c='.length));
}

/** Deletes a room together with its predecessors and successors, and hands over no vote. */
export function eraseRoom(page: Page, secret: string): Promise<void> {
  return page.evaluate((room) => tabraftKeeper.pendingOpening().erase(room), secret);
}
