import { mkdir, open, readFile, realpath, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { messageOf } from '../../../core/common/error-text.ts';
import { decodeText } from '../../../shared/text/decode.ts';
import { LINE_END, parseLink, parseLinks, roomsIn, type BadLink, type RoomLink } from '../links.ts';
import { writePrivateFile } from '../private-file.ts';

/**
 * Error codes that mean the file cannot be replaced but may be writable in place, as when it is a mount point or its
 * folder belongs to another user.
 */
const NOT_REPLACEABLE = ['EBUSY', 'EXDEV', 'EACCES', 'EPERM', 'EROFS'];

const RESTORED = /^# Room (\w{8}) was restored as (\w{8})/gm;

/** The replacement for a room's line. */
export interface Retirement {
  /**
   * The start of the comment that replaces the line. If null, the line is deleted, along with all comments that contain
   * its link.
   */
  readonly note: string | null;
  /** The link of a replacement room, to insert after the comment. */
  readonly successor?: string | undefined;
}

/** The file of links. Edits are idempotent, and leave other lines unchanged. */
export class LinkFile {
  #editing: Promise<unknown> = Promise.resolve();

  constructor(readonly path: string) {}

  async text(): Promise<string> {
    const bytes = await readFile(this.path);
    try {
      return decodeText(bytes);
    } catch (cause) {
      // A command such as --restore reads another file too.
      throw new Error(`${this.path}: ${messageOf(cause)}`, { cause });
    }
  }

  /** Parses the file. A missing file counts as empty. */
  async lines(): Promise<(RoomLink | BadLink)[]> {
    return parseLinks(await this.#textIfAny());
  }

  /** The lines that name a room. */
  async rooms(): Promise<RoomLink[]> {
    return (await this.lines()).filter((line) => 'id' in line);
  }

  /** Returns the room's link, or null if the file does not list it. */
  async find(id: string): Promise<RoomLink | null> {
    return (await this.rooms()).find((link) => link.id === id) ?? null;
  }

  /** Returns the comment that `--restore` or `--release` wrote in place of the room's line, or null. */
  async noteOf(
    id: string,
  ): Promise<{ readonly text: string; readonly isRestored: boolean; readonly link: RoomLink | null } | null> {
    const pattern = new RegExp(`^# (Room ${id} was (restored)?[\\w ]+)(?:: (\\S+))?`, 'm');
    const [, text, restored, url = ''] = pattern.exec(await this.#textIfAny()) ?? [];
    const link = parseLink(url, 0);
    return text === undefined
      ? null
      : { text, isRestored: restored !== undefined, link: 'id' in link ? link : null };
  }

  /**
   * Returns the ids of the rooms that this one replaced through a chain of restores, oldest first. Omits rooms that are
   * listed in the file again.
   */
  async predecessorsOf(id: string): Promise<string[]> {
    const notes = [...(await this.#textIfAny()).matchAll(RESTORED)];
    const listed = (await this.rooms()).map((link) => link.id);
    const chain = new Set([id]);
    for (const room of chain)
      for (const [, former = '', next] of notes)
        if (next === room && !listed.includes(former)) chain.add(former);
    return [...chain].slice(1).reverse();
  }

  /** Throws unless the file is writable. Commands call this before they change a room. */
  async expectWritable(mayCreate: boolean): Promise<void> {
    try {
      await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
      await (await open(this.path, mayCreate ? 'a' : 'r+', 0o600)).close();
      // Read the file too, to reject a directory, which Windows allows to be opened for writing.
      await readFile(this.path);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      throw new Error(`${this.path} cannot be written (${code}), so nothing was changed.`, { cause: error });
    }
  }

  /**
   * Appends the link if `check` returns true for the current lines. No other edit runs between the check and the write.
   */
  add(url: string, check: (lines: readonly (RoomLink | BadLink)[]) => boolean): Promise<void> {
    return this.#edit((lines) => (check(parseLinks(lines.join('\n'))) ? appended(lines, [url]) : lines));
  }

  retire(id: string, { note, successor }: Retirement): Promise<void> {
    const isActive = (line: string): boolean =>
      parseLinks(line).some((link) => 'id' in link && link.id === id);
    return this.#edit((lines) => {
      if (note === null) {
        const isComment = (line: string): boolean => parseLinks(line).length === 0;
        const names = (line: string): boolean =>
          roomsIn(line).includes(id) || line.startsWith(`# Room ${id} was`);
        return lines.filter((line) => !isActive(line) && !(isComment(line) && names(line)));
      }
      const first = lines.findIndex(isActive);
      const added = successor === undefined || lines.includes(successor) ? [] : [successor];
      if (first === -1) return added.length === 0 ? lines : appended(lines, [`# ${note}`, ...added]);
      const changed = lines.map((line) => (isActive(line) ? `# ${note}: ${line}` : line));
      return changed.toSpliced(first + 1, 0, ...added);
    });
  }

  #edit(change: (lines: string[]) => string[]): Promise<void> {
    const done = this.#editing.then(async () => {
      const text = await this.text();
      const changed = change(text.split(LINE_END)).join(LINE_END.exec(text)?.[0] ?? '\n');
      if (changed !== text) await this.#write(Buffer.from(changed));
    });
    this.#editing = done.catch(() => undefined);
    return done;
  }

  async #write(bytes: Buffer): Promise<void> {
    const path = await realpath(this.path);
    try {
      await writePrivateFile(path, bytes);
    } catch (error) {
      if (!NOT_REPLACEABLE.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
      await overwrite(path, bytes);
    }
  }

  #textIfAny(): Promise<string> {
    return this.text().catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
      throw error;
    });
  }
}

/** Ends the file with a newline, so that its owner can also append a link. */
function appended(lines: readonly string[], added: readonly string[]): string[] {
  return [...(lines.at(-1) === '' ? lines.slice(0, -1) : lines), ...added, ''];
}

/**
 * Overwrites a file in place. It first pads the file with newlines to the new length, so that a full disk cannot cut
 * the main write short. That write covers all of the old content, so a kill before the final truncation leaves only
 * extra empty lines.
 *
 * A power failure can still leave the write incomplete.
 */
async function overwrite(path: string, bytes: Buffer): Promise<void> {
  const handle = await open(path, 'r+');
  try {
    const { size } = await handle.stat();
    const padded = Buffer.alloc(Math.max(bytes.length, size), '\n');
    await writeFrom(handle, padded, size);
    bytes.copy(padded);
    await writeFrom(handle, padded, 0);
    await handle.truncate(bytes.length);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function writeFrom(handle: FileHandle, content: Buffer, position: number): Promise<void> {
  const length = content.length - position;
  const { bytesWritten } = await handle.write(content, position, length, position);
  if (bytesWritten < length) throw new Error('The disk is full.');
}
