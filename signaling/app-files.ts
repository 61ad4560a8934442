import type { Stats } from 'node:fs';
import { open, realpath, stat } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isAbsolute, join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { mediaTypeOf } from './media-types.ts';
import { respond } from './services.ts';

/** The error codes for a path that leads to no file. */
const MISSING = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP']);

/** A part of the path starts with a dot. `.well-known` is exempt, because it is public. */
const HIDDEN = /\/\.(?!well-known\/)/;

/** The files of an app's build, with `index.html` for the routes that the app handles in the page. */
export class AppFiles {
  constructor(private readonly folder: string) {}

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, path = '', query = ''] = /^([^?]*)(.*)$/.exec(request.url ?? '') ?? [];
    if (HIDDEN.test(path.replace(/%2e/gi, '.').replace(/%2f|%5c|\\/gi, '/')) || !path.startsWith('/')) {
      respond(response, 404, 'Not found\n');
      return;
    }
    const name = decode(path);
    const isFolder = name.endsWith('/');
    if (await this.#send(isFolder ? [`${name}index.html`] : [name, `${name}.html`], request, response))
      return;
    if (!isFolder && (await this.#find(`${name}/index.html`)) !== null) {
      // Relative URLs in that page need the slash. A relative redirect also works beneath a proxy's path.
      response.writeHead(302, { Location: `.${path.slice(path.lastIndexOf('/'))}/${query}` }).end();
      return;
    }
    response.setHeader('Vary', 'Accept');
    // A missing script or image must not get a page. A route may have a dot too, but then a browser asks for HTML.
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
      await sendFile(file, mediaTypeOf(name), request, response);
      return true;
    }
    return false;
  }

  /**
   * Returns null unless the path leads to a visible file inside the folder. The folder may be a link that each deploy
   * replaces.
   */
  async #find(name: string): Promise<string | null> {
    if (name.includes('\0')) return null;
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

/** A route may have a `%` that starts no escape. */
function decode(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/** Browsers must revalidate each file, because the server cannot tell whether a name contains a hash of the content. */
async function sendFile(
  file: string,
  type: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const handle = await open(file);
  try {
    const stats = await handle.stat();
    const tag = tagOf(stats);
    const { 'if-none-match': known, 'if-range': partOf = tag, range } = request.headers;
    response
      .setHeader('ETag', tag)
      .setHeader('Cache-Control', 'no-cache')
      .setHeader('Accept-Ranges', 'bytes');
    // A proxy that compresses puts `W/` before the tag.
    if (known?.includes(tag) === true) {
      response.writeHead(304).end();
      return;
    }
    const part = partOf === tag ? partIn(range, stats.size) : null;
    const { start, end } = part ?? { start: 0, end: stats.size - 1 };
    if (part !== null && start > end) {
      response.writeHead(416, { 'Content-Range': `bytes */${stats.size}` }).end();
      return;
    }
    if (part !== null) response.setHeader('Content-Range', `bytes ${start}-${end}/${stats.size}`);
    response.writeHead(part === null ? 200 : 206, {
      'Content-Type': type,
      'Content-Length': end - start + 1,
    });
    if (request.method === 'HEAD' || stats.size === 0) response.end();
    else await pipeline(handle.createReadStream({ start, end }), response).catch(unlessClientLeft);
  } finally {
    await handle.close();
  }
}

/** Some builders give all files one fixed `mtime`, and a new `index.html` often has the size of the old one. */
function tagOf({ size, mtimeMs, ctimeMs }: Stats): string {
  return `"${size}-${mtimeMs}-${ctimeMs}"`;
}

/** Safari plays audio and video only from a server that supports ranges. Null: the header names no single range. */
function partIn(range: string | undefined, size: number): { start: number; end: number } | null {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(range ?? '') ?? [];
  if (first === '') return last === '' ? null : { start: Math.max(0, size - Number(last)), end: size - 1 };
  return { start: Number(first), end: Math.min(last === '' ? Infinity : Number(last), size - 1) };
}

function unlessClientLeft(error: unknown): void {
  if (!(error instanceof Error && 'code' in error && error.code === 'ERR_STREAM_PREMATURE_CLOSE'))
    throw error;
}
