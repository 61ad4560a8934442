import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { basename } from 'node:path';
import { messageOf } from '../../../signaling/requests/log.ts';

/** How many texts are kept for tabs that have not been reloaded since an edit. */
const MAX_VERSIONS = 100;

/** Describes why a file cannot be a user's algorithm. Returns null if it can. */
export function whyNoAlgorithm(file: string): string | null {
  const read = readModule(file);
  if (typeof read === 'string') return `--algorithm: ${file}: ${read}`;
  return /\.m?js$/.test(file)
    ? null
    : `--algorithm: expected a JavaScript file (.js or .mjs), received ${file}`;
}

function readModule(file: string): Buffer | string {
  try {
    return readFileSync(file);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    return isMissing ? 'there is no such file' : `the file cannot be read: ${messageOf(error)}`;
  }
}

/** Serves a user's algorithm. Each text has its own path, so a tab keeps its version until it is reloaded. */
export class AlgorithmFile {
  /** By hash: a text of the module, or the reason why it could not be read. */
  readonly #versions = new Map<string, Buffer | string>();

  constructor(private readonly file: string) {}

  /** Reads the file again, and returns the path of its text. */
  currentPath(): string {
    const read = readModule(this.file);
    const hash = createHash('sha256').update(read).digest('hex').slice(0, 16);
    this.#versions.delete(hash);
    this.#versions.set(hash, read);
    for (const old of [...this.#versions.keys()].slice(0, -MAX_VERSIONS)) this.#versions.delete(old);
    return `algorithm/${hash}/${encodeURIComponent(basename(this.file))}`;
  }

  serve(path: string, response: ServerResponse): void {
    const hash = path.split('/')[2] ?? '';
    // A tab may have loaded its configuration before this server started.
    if (!this.#versions.has(hash)) this.currentPath();
    const version = this.#versions.get(hash) ?? 'the file has changed; reload all tabs';
    const isFound = typeof version !== 'string';
    response.writeHead(isFound ? 200 : 404, {
      'Content-Type': `text/${isFound ? 'javascript' : 'plain'}; charset=utf-8`,
      'Cache-Control': 'no-store',
    });
    response.end(version);
  }
}
