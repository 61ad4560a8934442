import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupPolicy } from '../backups.ts';
import type { LinkLimits } from '../links.ts';
import { writePrivateFile } from '../private-file.ts';

/** The flags of a keeper. All paths are absolute. */
export interface KeeperSettings extends LinkLimits {
  readonly links: string;
  readonly backups: BackupPolicy;
  readonly deployEveryMs: number;
  readonly timeoutMs: number;
}

const FILE = 'settings.json';

/** Saves the settings in the profile, so that other commands can use them while the keeper is stopped. */
export function saveSettings(profile: string, settings: KeeperSettings): Promise<void> {
  return writePrivateFile(join(profile, FILE), JSON.stringify(settings, null, 2));
}

/** Returns the saved settings, or null if the profile has none that can be read. */
export function loadSettings(profile: string): Promise<KeeperSettings | null> {
  return readFile(join(profile, FILE), 'utf8')
    .then((text) => JSON.parse(text) as KeeperSettings)
    .catch(() => null);
}
