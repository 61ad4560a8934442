import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A short name for the given contents. */
export function hashOf(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 24);
}

/** A folder of files whose names are hashes of all their inputs, so that no file is ever outdated. */
export class Cache {
  constructor(private readonly folder: string) {
    mkdirSync(folder, { recursive: true });
  }

  pathOf(name: string): string {
    return join(this.folder, name);
  }

  read(name: string): string | null {
    return existsSync(this.pathOf(name)) ? readFileSync(this.pathOf(name), 'utf8') : null;
  }

  /** The write is atomic, because the command may be interrupted, or run in several worktrees at once. */
  write(name: string, text: string): void {
    const draft = this.pathOf(`${name}.${process.pid}`);
    writeFileSync(draft, text);
    renameSync(draft, this.pathOf(name));
  }
}
