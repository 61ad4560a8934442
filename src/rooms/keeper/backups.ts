import { mkdir, open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { RESERVED } from '../../core/kv/reserved.ts';
import type { PageRollback } from './page/page-rollbacks.ts';
import { writePrivateFile } from './private-file.ts';

export interface BackupPolicy {
  readonly folder: string;
  readonly everyMs: number;
  readonly count: number;
}

const NAME = /^([\da-f]{8})-\d{8}T\d{9}Z(?:-manual)?(?:-empty|-last)?\.jsonl$/;
const ROLLBACK_NAME = /^([\da-f]{8})-\d{8}T\d{9}Z-rollback-[\da-f]{8}\.jsonl$/;
const MAX_ROLLBACK_FILES = 10;
const EMPTY = '-empty.jsonl';
const MANUAL = '-manual';
const LAST = '-last.jsonl';
/** A backup's first line is shorter than this. */
const HEADER_BYTES = 4096;

/** The id of the room whose backup has this path. */
export function roomOfBackup(file: string): string | undefined {
  return NAME.exec(basename(file))?.[1];
}

/**
 * The backup files that `tabraft keep` writes for one room, named by the room's id and the time. There are three kinds:
 * regular ones, `-last` from a stop of the keeper, and `-empty` without any key of the app. A new file pushes out only
 * older ones of its kind, so neither restarts nor an emptied room can displace good backups. Other files are left
 * alone. A backup that an operator asked for has `-manual` in its name, and takes no part in this rotation.
 *
 * Rollbacks share the folder, but never count as backups, because they have data that the room has discarded.
 */
export class RoomBackups {
  /**
   * True while the keeper is stopping. Backups with data then get the suffix `-last`, and only one of those is kept.
   */
  isStopping = false;
  /** A restore is replacing the room. No backup is deleted then, because the owner may try an older one next. */
  isRoomReplaced = false;

  constructor(
    private readonly policy: BackupPolicy,
    private readonly room: string,
    private readonly now: () => number = Date.now,
  ) {}

  /**
   * A backup is due if no file is newer than the interval. A `-last` file does not count, or frequent restarts would
   * prevent regular backups. Files dated in the future are also ignored, in case the clock was set back.
   */
  async isDue(): Promise<boolean> {
    const from = this.#stemAt(this.now() - this.policy.everyMs + 1);
    const to = this.#stemAt(this.now() + 1);
    return !(await this.#names()).some((name) => name > from && name < to && !name.endsWith(LAST));
  }

  /**
   * The path of the newest backup that has data, or else of the newest empty one. Null: there is none. The keeper names
   * it to the owner of a room whose data is lost. The health check, `--max-rooms` and `--forget` take any backup as a
   * sign that the room was kept before.
   */
  async newest(): Promise<string | null> {
    const names = await this.#names();
    const name = names.find((each) => !each.endsWith(EMPTY)) ?? names[0];
    return name === undefined ? null : join(this.policy.folder, name);
  }

  /** Whether one of the room's backups has exactly this content. */
  async includes(content: Buffer): Promise<boolean> {
    for (const name of await this.#names()) {
      const file = join(this.policy.folder, name);
      if ((await stat(file)).size === content.length && content.equals(await readFile(file))) return true;
    }
    return false;
  }

  /**
   * Writes a backup, and returns its path. Deletes the surplus of its kind only once the new file is durable. A later
   * file can have older data, from a lagging replica or a reverted profile, so it never replaces one with a higher
   * revision.
   */
  async add(text: string): Promise<string> {
    const { folder, count } = this.policy;
    const ending = hasAppKeys(text) ? (this.isStopping ? LAST : '.jsonl') : EMPTY;
    const file = join(folder, this.#stemAt(this.now()) + ending);
    // Exclude a file from the same millisecond, because the new backup overwrites it.
    const older = (await this.#names()).filter(
      (name) => name.endsWith(`Z${ending}`) && name !== basename(file),
    );
    // If this write is interrupted, the next backup removes the partial file.
    await writePrivateFile(file, text, this.#partFile);
    for (const surplus of this.isRoomReplaced ? [] : older.slice(ending === LAST ? 0 : count - 1))
      if (await this.isSuperseded(surplus, revisionOf(text)))
        await rm(join(folder, surplus), { force: true });
    return file;
  }

  /** Writes a backup that rotation never deletes, and returns its path. */
  async addManual(text: string): Promise<string> {
    const ending = MANUAL + (hasAppKeys(text) ? '.jsonl' : EMPTY);
    const file = join(this.policy.folder, this.#stemAt(this.now()) + ending);
    await this.#createFolder();
    await writePrivateFile(file, text, this.#partFile);
    return file;
  }

  /** Whether a backup at `revision` may replace the file. An unreadable file is kept. */
  isSuperseded(name: string, revision: number): Promise<boolean> {
    return readHeader(join(this.policy.folder, name)).then(
      (header) => revisionOf(header) <= revision,
      () => false,
    );
  }

  /**
   * Takes all rollbacks that the browser has, and writes those that the folder lacks. Calls `onSaved` for each new
   * file.
   */
  async addRollbacks(rollbacks: readonly PageRollback[], onSaved?: (file: string) => void): Promise<void> {
    if (rollbacks.length === 0) return;
    const { folder } = this.policy;
    const stored = await this.#names(ROLLBACK_NAME);
    const current = new Map(
      rollbacks.map((each) => [`${this.#stemAt(each.savedAt)}-rollback-${each.digest}.jsonl`, each]),
    );
    for (const [name, rollback] of current) {
      if (stored.includes(name)) continue;
      await writePrivateFile(join(folder, name), await rollback.text(), this.#partFile);
      onSaved?.(join(folder, name));
    }
    // Never prune a rollback that the browser still has, whatever its date, because the clock may have been set back.
    const earlier = stored.filter((name) => !current.has(name));
    for (const surplus of earlier.slice(MAX_ROLLBACK_FILES - current.size))
      await rm(join(folder, surplus), { force: true });
  }

  /** Called for `--forget`, which deletes all that the keeper has of a room. */
  async deleteAll(): Promise<void> {
    const names = [...(await this.#names(ROLLBACK_NAME)), ...(await this.#names())];
    for (const name of names) await rm(join(this.policy.folder, name), { force: true });
    await rm(this.#partFile, { force: true });
  }

  /** The temporary file that a backup is written to before it gets its name. */
  get #partFile(): string {
    return join(this.policy.folder, `${this.room}.part`);
  }

  /** A file's name without its ending. These names sort by time. */
  #stemAt(time: number): string {
    return `${this.room}-${new Date(time).toISOString().replaceAll(/[-:.]/g, '')}`;
  }

  async #createFolder(): Promise<void> {
    await mkdir(this.policy.folder, { recursive: true, mode: 0o700 });
  }

  /** The names of this room's backups or rollbacks, newest first. Creates the folder if it is missing. */
  async #names(pattern = NAME): Promise<string[]> {
    await this.#createFolder();
    const names = await readdir(this.policy.folder);
    return names
      .filter((name) => pattern.exec(name)?.[1] === this.room)
      .sort()
      .reverse();
  }
}

/** Whether a backup has any key besides the library's reserved ones. Throws if it is truncated. */
function hasAppKeys(text: string): boolean {
  const lines = text.trimEnd().split('\n');
  if (!/^\{"end":true.*\}$/.test(lines.at(-1) ?? '')) throw new Error('The export is truncated.');
  return lines.some((line) => (JSON.parse(line) as { key?: string }).key?.startsWith(RESERVED) === false);
}

async function readHeader(file: string): Promise<string> {
  const handle = await open(file, 'r');
  try {
    const buffer = Buffer.alloc(HEADER_BYTES);
    let length = 0;
    // A read may return fewer bytes than the file has, and a truncated revision would make the backup look older.
    while (length < HEADER_BYTES) {
      const { bytesRead } = await handle.read(buffer, length, HEADER_BYTES - length, length);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return buffer.toString('utf8', 0, length);
  } finally {
    await handle.close();
  }
}

/** The revision in a backup's first line, or 0 if it has none. */
function revisionOf(text: string): number {
  return Number(/^[^\n]*"revision":(\d+)/.exec(text)?.[1] ?? 0);
}
