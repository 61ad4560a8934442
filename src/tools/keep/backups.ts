import { mkdir, readdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { RESERVED } from '../../core/kv/reserved.ts';
import { writePrivateFile } from './private-file.ts';

export interface BackupPolicy {
  readonly folder: string;
  readonly everyMs: number;
  readonly count: number;
}

const NAME = /^([\da-f]{8})-\d{8}T\d{9}Z(?:-empty)?\.jsonl$/;
const EMPTY = '-empty.jsonl';

/** The id of the room whose backup has this path. */
export function roomOfBackup(file: string): string | undefined {
  return NAME.exec(basename(file))?.[1];
}

/** The backups of one room. Other files in the folder are left alone. */
export class RoomBackups {
  constructor(
    private readonly policy: BackupPolicy,
    private readonly room: string,
    private readonly now: () => number = Date.now,
  ) {}

  /** The files decide, so that frequent restarts push no older backups out. */
  async isDue(): Promise<boolean> {
    const from = this.#stemAt(this.now() - this.policy.everyMs + 1);
    const to = this.#stemAt(this.now() + 1);
    return !(await this.#names()).some((name) => name > from && name < to);
  }

  /** Deletes older backups only once this one is durable. An empty one replaces only empty ones. */
  async add(text: string): Promise<void> {
    const { folder, count } = this.policy;
    const isEmpty = !hasAppKeys(text);
    const older = (await this.#names()).filter((name) => name.endsWith(EMPTY) === isEmpty);
    const name = this.#stemAt(this.now()) + (isEmpty ? EMPTY : '.jsonl');
    // The next backup removes what a killed command has left of this one.
    await writePrivateFile(join(folder, name), text, join(folder, `${this.room}.part`));
    for (const surplus of older.slice(count - 1)) await rm(join(folder, surplus), { force: true });
  }

  /** The path of the room's newest backup. Null: it has none. */
  async newest(): Promise<string | null> {
    const [name] = await this.#names();
    return name === undefined ? null : join(this.policy.folder, name);
  }

  #stemAt(time: number): string {
    return `${this.room}-${new Date(time).toISOString().replaceAll(/[-:.]/g, '')}`;
  }

  /** The newest comes first. */
  async #names(): Promise<string[]> {
    await mkdir(this.policy.folder, { recursive: true, mode: 0o700 });
    const names = await readdir(this.policy.folder);
    return names
      .filter((name) => roomOfBackup(name) === this.room)
      .sort()
      .reverse();
  }
}

/** Throws if the backup is not whole. */
function hasAppKeys(text: string): boolean {
  const lines = text.trimEnd().split('\n');
  if (!/^\{"end":true.*\}$/.test(lines.at(-1) ?? '')) throw new Error('The export is truncated.');
  return lines.some((line) => (JSON.parse(line) as { key?: string }).key?.startsWith(RESERVED) === false);
}
