import { rm } from 'node:fs/promises';
import { join } from 'node:path';

/** The files in which Chromium records visited URLs, including the journals of its databases. */
const HISTORY = [
  ...['History', 'Top Sites', 'Favicons'].flatMap((name) => [`Default/${name}`, `Default/${name}-journal`]),
  ...['Sessions', 'Sessions_Encrypted', 'Session Storage'].map((name) => `Default/${name}`),
  'segmentation_platform',
];

/**
 * Deletes the browsing history of a profile, because its addresses contain the secrets of rooms, even of deleted ones.
 * Call it only while no browser runs in the folder.
 */
export async function deleteHistory(folder: string): Promise<void> {
  for (const name of HISTORY) await rm(join(folder, name), { recursive: true, force: true });
}
