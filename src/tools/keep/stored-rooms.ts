import type { Page } from 'playwright';

const TOO_OLD = 'The app is built with tabraft 0.5.0, which cannot do this. Deploy it with a newer one.';

export async function listRooms(page: Page): Promise<string[]> {
  const rooms = await page.evaluate(() => tabraftKeeper.lent().list?.());
  if (rooms === undefined) throw new Error(TOO_OLD);
  return rooms.map(({ invitation }) => invitation.slice('#c='.length));
}

export async function eraseRoom(page: Page, secret: string): Promise<void> {
  if (!(await page.evaluate(() => 'erase' in tabraftKeeper.lent()))) throw new Error(TOO_OLD);
  await page.evaluate((room) => tabraftKeeper.lent().erase?.(room), secret);
}
