import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Retirement } from './link-file.ts';
import { writePrivateFile } from '../private-file.ts';

/**
 * The step that a command is about to take for a room. Each step may be repeated. `url` is the room's link.
 *
 * - `leave`: the keeper hands its votes over. It is done if the keeper no longer has the room.
 * - `found`: a restore creates a room. Until its link is in the file, that room is deleted again. `stored` has the
 *   secrets of the rooms that the profile had before.
 * - `unlist`: the room's line changes. From here on, the command only goes forward. Without `url`, the replicas stay.
 * - `erase`: the profile's copies of the room are deleted.
 */
export type TaskStep =
  | { readonly step: 'leave' | 'erase'; readonly url: string }
  | { readonly step: 'found'; readonly url: string; readonly stored: readonly string[] }
  | ({ readonly step: 'unlist'; readonly url: string | null } & Retirement);

const NAME = /^task-([\da-f]{8})\.json$/;

/** Remembers unfinished commands in the profile, so that the next start finishes or undoes one that was killed. */
export class TaskJournal {
  constructor(private readonly folder: string) {}

  /** The ids of the rooms that have an unfinished command. */
  async rooms(): Promise<string[]> {
    return (await readdir(this.folder)).flatMap((name) => NAME.exec(name)?.[1] ?? []);
  }

  async read(id: string): Promise<TaskStep | null> {
    if (!(await this.rooms()).includes(id)) return null;
    return JSON.parse(await readFile(this.#fileOf(id), 'utf8')) as TaskStep;
  }

  /** Records the room's next step. Pass null to delete the record once the command has ended. */
  async write(id: string, step: TaskStep | null): Promise<void> {
    if (step === null) await rm(this.#fileOf(id), { force: true });
    else await writePrivateFile(this.#fileOf(id), JSON.stringify(step));
  }

  #fileOf(id: string): string {
    return join(this.folder, `task-${id}.json`);
  }
}
