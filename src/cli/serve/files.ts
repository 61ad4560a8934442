import { open } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { platform } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Compressor } from './compressor.ts';
import { sendContent } from './file-response.ts';
import { mediaTypeOf } from './media-types.ts';
import { parseTarget } from '../../../signaling/requests/request-target.ts';
import { respond } from './services.ts';

/** The paths that may be served. Escapes and segments that start with a dot are excluded, to prevent path traversal. */
const PLAIN_PATH = /^(?:\/[\w-][\w.-]*)*\/?$/;

/** The error codes for a missing file. */
const MISSING = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG']);
/** Windows reports these codes while another process copies or deletes the file. */
const IN_USE = new Set(['EBUSY', 'EPERM']);

/** A file that was written this recently may not be complete. */
const SETTLED_MS = 100;
/** How long a request waits for a file that is being written. */
const MAX_WAIT_MS = 3000;
/** How soon a browser retries while the page is being built. */
const REFRESH_SECONDS = 2;

interface Copy {
  /** Changes with the content. */
  readonly tag: string;
  readonly content: Buffer;
}

/**
 * Serves the files of the built page. A build may rewrite them at any time, so this class ensures that each response
 * contains either one complete version of a file or an error.
 */
export class PageFiles {
  /** Clients that read slowly share one copy of a file. The copy is freed when the last of them ends. */
  readonly #copies = new Map<string, { readonly tag: string; readonly content: WeakRef<Buffer> }>();
  readonly #compressor = new Compressor();

  constructor(private readonly folder: string) {}

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { path } = parseTarget(request.url);
    const name = path.endsWith('/') ? `${path}index.html` : path;
    const file = join(this.folder, name);
    const copy = PLAIN_PATH.test(path) ? await this.#read(file) : 'missing';
    // `index.html` existed at startup, so if it is missing now, a build is in progress. Ask the browser to retry.
    if (copy === 'changing' || (copy === 'missing' && name === '/index.html')) {
      response.setHeader('Retry-After', REFRESH_SECONDS);
      response.setHeader('Refresh', REFRESH_SECONDS);
      respond(response, 503, 'The page is being built. It will load automatically when it is ready.\n');
    } else if (copy === 'missing') {
      respond(response, 404, 'Not found\n');
    } else {
      const { tag, content } = copy;
      const mediaType = mediaTypeOf(name);
      const version = {
        path: file,
        tag,
        mediaType,
        sizeBytes: content.length,
        read: () => Promise.resolve(content),
      };
      sendContent(request, response, mediaType, (await this.#compressor.copyFor(request, version)) ?? copy);
    }
  }

  async #read(file: string): Promise<Copy | 'missing' | 'changing'> {
    const deadlineMs = performance.now() + MAX_WAIT_MS;
    for (;;) {
      const copy = await this.#readOnce(file);
      if (copy !== 'changing' || performance.now() > deadlineMs) return copy;
      await sleep(SETTLED_MS);
    }
  }

  async #readOnce(file: string): Promise<Copy | 'missing' | 'changing'> {
    const handle = await open(file).catch(whyUnopened);
    if (typeof handle === 'string') return handle;
    try {
      const before = await handle.stat();
      if (!before.isFile()) return 'missing';
      const { size, mtimeMs } = before;
      // A build first empties a file that it replaces. No file of a finished build is empty.
      if (size === 0 || Math.abs(Date.now() - mtimeMs) < SETTLED_MS) return 'changing';
      const tag = `"${size}-${mtimeMs}"`;
      const known = this.#copies.get(file);
      const shared = known?.tag === tag ? known.content.deref() : undefined;
      if (shared !== undefined) return { tag, content: shared };

      const content = await handle.readFile();
      const after = await handle.stat();
      if (content.length !== size || after.size !== size || after.mtimeMs !== mtimeMs) return 'changing';
      this.#copies.set(file, { tag, content: new WeakRef(content) });
      return { tag, content };
    } finally {
      await handle.close();
    }
  }
}

function whyUnopened(error: unknown): 'missing' | 'changing' {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (MISSING.has(code)) return 'missing';
  if (platform() === 'win32' && IN_USE.has(code)) return 'changing';
  throw error;
}
