import type { Page } from 'playwright';
import { openHeaps } from './heaps.ts';

/** Collects the garbage of a page and of its worker. A browser with memory to spare may keep it for minutes. */
export async function collectGarbage(page: Page): Promise<void> {
  const heaps = await openHeaps(page);
  await heaps.page('collectGarbage');
  await heaps.worker('collectGarbage');
  await heaps.close();
}
