import type { Stats } from 'node:fs';
import { type FileHandle, open, readFile, realpath, stat } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { platform } from 'node:os';
import { isAbsolute, join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { Compressor, type FileVersion } from './compressor.ts';
import { answerConditions, rejectRequest, sendContent } from './file-response.ts';
import { mediaTypeOf } from './media-types.ts';
import { parseTarget } from '../../../signaling/requests/request-target.ts';
import { respond } from './services.ts';

/** The error codes for a path that leads to no file. */
const MISSING = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP']);

/** Matches a path with a segment that starts with a dot, except for `.well-known`, which is public. */
const HIDDEN = /\/\.(?!well-known\/)/;

/** The files of an app's build, with `index.html` for the routes that the app handles in the page. */
export class AppFiles {
  readonly #compressor = new Compressor();

  constructor(private readonly folder: string) {}

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { path, query } = parseTarget(request.url);
    if (HIDDEN.test(path.replace(/%2e/gi, '.').replace(/%2f|%5c|\\/gi, '/')) || !path.startsWith('/')) {
      respond(response, 404, 'Not found\n');
      return;
    }
    const name = decode(path);
    const isFolder = name.endsWith('/');
    if (await this.#send(isFolder ? [`${name}index.html`] : [name, `${name}.html`], request, response))
      return;
    if (!isFolder && (await this.#find(`${name}/index.html`)) !== null) {
      // Redirect to add the trailing slash, which the page's relative URLs need. The redirect is itself relative, so
      // that it works behind a proxy with a path prefix.
      const location = `.${path.slice(path.lastIndexOf('/'))}/${query}`;
      response.writeHead(302, { Location: location, 'Cache-Control': 'no-cache' }).end();
      return;
    }
    response.setHeader('Vary', 'Accept');
    // Fall back to `index.html` for app routes, but not for missing scripts or images. A path counts as a route if it
    // has no file extension, or if the request accepts HTML.
    const isRoute = !/\.[^/]*$/.test(name) || request.headers.accept?.includes('text/html') === true;
    if (!isRoute || !(await this.#send(['/index.html'], request, response)))
      respond(response, 404, 'Not found\n');
  }

  /** Sends the first of these files that exists. Returns false if none does. */
  async #send(
    names: readonly string[],
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<boolean> {
    for (const name of names) {
      const file = await this.#find(name);
      if (file === null) continue;
      await this.#sendFile(file, mediaTypeOf(name), request, response);
      return true;
    }
    return false;
  }

  async #sendFile(
    path: string,
    mediaType: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const handle = await open(path);
    try {
      const stats = await handle.stat();
      const file = { path, tag: tagOf(stats), mediaType, sizeBytes: stats.size, read: () => readFile(path) };
      // Do not compress range responses, because their offsets refer to the uncompressed file.
      const copy = rangeOf(request) === undefined ? await this.#compressor.copyFor(request, file) : null;
      if (copy === null) await streamFile(handle, file, request, response);
      else sendContent(request, response, mediaType, copy);
    } finally {
      await handle.close();
    }
  }

  /**
   * Returns null unless the path leads to a visible file inside the folder. The folder is resolved every time, because
   * it may be a symlink that each deployment replaces.
   */
  async #find(name: string): Promise<string | null> {
    if (!canNameFile(name)) return null;
    try {
      const [folder, file] = await Promise.all([realpath(this.folder), realpath(join(this.folder, name))]);
      const isPublic =
        isInside(folder, file) && !HIDDEN.test(`/${relative(folder, file).replaceAll(sep, '/')}`);
      return isPublic && (await stat(file)).isFile() ? file : null;
    } catch (error) {
      if (error instanceof Error && 'code' in error && MISSING.has(String(error.code))) return null;
      throw error;
    }
  }
}

export function isInside(folder: string, file: string): boolean {
  const path = relative(folder, file);
  return !isAbsolute(path) && path.split(sep)[0] !== '..';
}

/**
 * Whether the path is safe to pass to the file system. Windows reads a backslash as a separator, and a colon as a drive
 * or an alternate data stream. The stream `logo.png:Zone.Identifier`, for example, holds the URL from which that file
 * was downloaded.
 */
function canNameFile(path: string): boolean {
  return !path.includes('\0') && !(platform() === 'win32' && /[\\:]/.test(path));
}

/** Percent-decodes a path. Returns it unchanged if that fails, because an app route may contain a literal `%`. */
function decode(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/** Sends a file, or the requested range of it, without compression. */
async function streamFile(
  handle: FileHandle,
  { tag, mediaType, sizeBytes }: FileVersion,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  response.setHeader('Accept-Ranges', 'bytes');
  if (answerConditions(request, response, tag)) return;
  const { 'if-range': partOf = tag } = request.headers;
  const part = partOf === tag ? partIn(rangeOf(request), sizeBytes) : null;
  const { start, end } = part ?? { start: 0, end: sizeBytes - 1 };
  if (part !== null && start > end) {
    rejectRequest(response.setHeader('Content-Range', `bytes */${sizeBytes}`), 416);
    return;
  }
  if (part !== null) response.setHeader('Content-Range', `bytes ${start}-${end}/${sizeBytes}`);
  response.writeHead(part === null ? 200 : 206, {
    'Content-Type': mediaType,
    'Content-Length': end - start + 1,
  });
  if (request.method === 'HEAD' || sizeBytes === 0) response.end();
  else await sendRange(handle, start, end, response);
}

async function sendRange(
  handle: FileHandle,
  start: number,
  end: number,
  response: ServerResponse,
): Promise<void> {
  const content = handle.createReadStream({ start, end });
  // A build can shorten the file meanwhile. The client would then take the next response for the missing bytes.
  content.once('end', () => {
    if (content.bytesRead < end - start + 1) response.destroy();
  });
  await pipeline(content, response).catch(unlessClientLeft);
}

/** Only GET has ranges (RFC 9110, section 14.2). */
function rangeOf({ method, headers }: IncomingMessage): string | undefined {
  return method === 'GET' ? headers.range : undefined;
}

/** The file's ETag. It includes `ctime`, because some builds use a fixed `mtime`, and an edit may keep the size. */
function tagOf({ size, mtimeMs, ctimeMs }: Stats): string {
  return `"${size}-${mtimeMs}-${ctimeMs}"`;
}

/** Parses a `Range` header. Null unless it names a single range. Safari needs ranges to play audio and video. */
function partIn(range: string | undefined, size: number): { start: number; end: number } | null {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(range ?? '') ?? [];
  if (first === '') return last === '' ? null : { start: Math.max(0, size - Number(last)), end: size - 1 };
  return { start: Number(first), end: Math.min(last === '' ? Infinity : Number(last), size - 1) };
}

function unlessClientLeft(error: unknown): void {
  if (!(error instanceof Error && 'code' in error && error.code === 'ERR_STREAM_PREMATURE_CLOSE'))
    throw error;
}
