import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { GUEST_KEYS_KEY, keyPairIn } from '../../library/contract/room-keys.ts';
import { decodeText } from '../../../shared/text/decode.ts';
import { roomOfBackup, type RoomBackups } from '../backups.ts';
import { LINE_END } from '../links.ts';
import { causeOf } from '../room-state.ts';
import type { KeeperDeps } from './keeper.ts';

// Finds the room that the file of `--restore` belongs to. The app's page validates the file, because the app may use
// another release than the command.

type Fields = Partial<Record<string, unknown>>;

export interface BackupFile {
  readonly path: string;
  readonly bytes: Buffer;
  /** The parsed records, or an empty list if the file is not JSON. */
  readonly records: readonly Fields[];
  /** The room id in the header, or null if it has none, as in backups from release 0.6.0 and older. */
  readonly roomId: string | null;
  /** False for a rollback, and for an `export()` that did not include invitations. */
  readonly hasInvitations: boolean;
}

export async function readBackupFile(path: string): Promise<BackupFile> {
  const bytes = await readFile(path).catch((error: unknown) => {
    throw new Error(`--restore: ${causeOf(error)}`);
  });
  const records = recordsIn(bytes);
  const { roomId, version } = records[0] ?? {};
  // Validate the id, because it is later used in file names and regular expressions.
  const isId = typeof roomId === 'string' && /^[\da-f]{8}$/.test(roomId);
  return { path, bytes, records, roomId: isId ? roomId : null, hasInvitations: version !== 1 };
}

/** Like the library, this accepts one object per line, or one array of objects. */
function recordsIn(bytes: Buffer): Fields[] {
  try {
    const text = decodeText(bytes);
    const values = text.trimStart().startsWith('[')
      ? (JSON.parse(text) as unknown[])
      : text
          .split(LINE_END)
          .filter((line) => line.trim() !== '')
          .map((line): unknown => JSON.parse(line));
    return values.map((value) => Object(value) as Fields);
  } catch {
    return [];
  }
}

/**
 * Returns the ids of the keeper's rooms that this backup belongs to. Restoring it as a separate room would fork them. A
 * direct match of the room id takes precedence over weaker evidence, such as matching backup contents.
 */
export async function keptRoomsOf(backup: BackupFile, deps: KeeperDeps): Promise<string[]> {
  const kept = (await deps.file.rooms()).map(({ id }) => id);
  const named = [backup.roomId, roomOfBackup(backup.path)];
  const direct = named.flatMap((id) => kept.filter((each) => each === id));
  if (direct.length > 0) return direct.slice(0, 1);

  const resembles = matcherOf(backup);
  const isNamed = (id: string): boolean => id === backup.roomId || basename(backup.path).includes(id);
  const related: string[] = [];
  for (const room of kept) {
    const ids = [room, ...(await deps.file.predecessorsOf(room))];
    // An unreadable backup folder must not prevent a restore.
    const matches = await Promise.all(ids.map((id) => resembles(deps.backupsOf(id)).catch(() => false)));
    if (ids.some(isNamed) || matches.includes(true)) related.push(room);
  }
  return related;
}

/**
 * Returns a test of whether a room's stored backups include this one, or have the same key for guests. That key survives
 * restores and `startAnew()`, so it also identifies a room whose id has changed.
 */
function matcherOf({ records }: BackupFile): (stored: RoomBackups) => Promise<boolean> {
  const lineOf = (record: Fields): string => `${JSON.stringify(record)}\n`;
  const asExported = Buffer.from(records.map(lineOf).join(''));
  const guestKeys = records.find(({ key }) => key === GUEST_KEYS_KEY);
  return async (stored) => {
    if (await stored.includes(asExported)) return true;
    const newest = await stored.newest();
    if (guestKeys === undefined || newest === null) return false;
    return keyPairOf(await readFile(newest)) === keyPairIn(String(guestKeys['value']));
  };
}

/** Finds the guests' key pair in an exported backup without parsing the other lines. Returns null if it has none. */
function keyPairOf(backup: Buffer): string | null {
  const start = backup.indexOf(`{"key":${JSON.stringify(GUEST_KEYS_KEY)},`);
  const end = backup.indexOf('\n', start);
  if (start === -1 || end === -1) return null;
  try {
    return keyPairIn((JSON.parse(backup.toString('utf8', start, end)) as { value: string }).value);
  } catch {
    // One room's corrupt backup must not prevent restoring another room.
    return null;
  }
}
