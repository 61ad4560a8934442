import { createHash } from 'node:crypto';

// `tabraft keep` holds an app's page open for weeks. This file detects a *deploy*: the app's server has code that the
// page lacks.

/** A page's HTML, or one of its scripts. */
export interface CodeFile {
  readonly url: string;
  readonly kind: 'document' | 'script';
  /** The result of `digestsOf`. */
  readonly digests: readonly string[];
}

export interface ServedFile {
  readonly status: number;
  readonly etag: string | null;
  readonly text: string;
}

export interface LoadedPage {
  /** The HTML, and the scripts of its own site that the page has loaded. */
  readonly code: readonly CodeFile[];
  /** Requests a file as the page would, but bypasses the browser's cache. */
  fetch(url: string, headers: Record<string, string>): Promise<ServedFile>;
}

/**
 * Matches scripts and `modulepreload` links. It also matches HTML comments, so that commented-out scripts are skipped.
 */
const ELEMENTS =
  /<!--[^]*?-->|<script\b((?:"[^"]*"|'[^']*'|[^"'>])*)>[^]*?<\/script|<link\b[^>]*modulepreload[^>]*/gi;
const ATTRIBUTES = /([^\s=]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S*))/g;
/** Matches the script types that count as code. Any other type marks a data block, which the browser does not run. */
const CODE_TYPE = /^(?:|module|importmap|(?:text|application)\/(?:x-)?(?:java|ecma)script)$/i;
const NONCE = /\snonce=["']?([^\s"'>]+)/i;
/** These statuses are not errors for a script, because a deploy may remove the previous version's scripts. */
const REMOVED = [403, 404, 410];

/** Returns one digest per piece of code in a file. For HTML, it ignores text content, data blocks and the CSP nonce. */
export function digestsOf(kind: CodeFile['kind'], text: string): string[] {
  const pieces = kind === 'script' ? [text] : codeIn(text.replaceAll(NONCE.exec(text)?.[1] ?? '', ''));
  return pieces.map((piece) => createHash('sha256').update(piece).digest('base64'));
}

/** The text of each script element that the browser would run, and of each `modulepreload` link. */
function codeIn(html: string): string[] {
  return [...html.matchAll(ELEMENTS)]
    .filter(([element, attributes = '']) => !element.startsWith('<!--') && CODE_TYPE.test(typeIn(attributes)))
    .map(([element]) => element);
}

/** The value of the `type` attribute, however it is quoted. Empty: there is none. */
function typeIn(attributes: string): string {
  const type = [...attributes.matchAll(ATTRIBUTES)].find(([, name]) => name?.toLowerCase() === 'type');
  return (type?.slice(2).join('') ?? '').trim();
}

/**
 * Compares the code that a page has loaded with what its server has now.
 *
 * Comparing the HTML would miss unhashed scripts, and react to per-request tokens. Unhashed third-party scripts and
 * inline scripts with tokens are blind spots, so a member with newer actions also triggers an update.
 */
export class DeployWatch {
  /** The new code that the last check has found. */
  #seen: readonly string[] = [];
  /** Whether the last check found new code, none of which matched the previous check's. */
  #wasUnsure = false;
  readonly #cache = new WeakMap<CodeFile, { readonly etag: string; readonly digests: readonly string[] }>();

  /**
   * Returns the digests of the code that the server has and the page lacks. Two consecutive checks must find the same
   * code, because a script may embed a token or timestamp that changes on every request. Returns null if that
   * confirmation is pending. Throws if a file cannot be fetched, unless another file has confirmed new code.
   */
  async findNewCode(page: LoadedPage): Promise<readonly string[] | null> {
    const { code } = page;
    const known = new Set(code.flatMap(({ digests }) => digests));
    const results = await Promise.allSettled(code.map((file) => this.#fetchDigests(page, file)));
    const served = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    const fresh = served.filter((digest) => !known.has(digest));
    const stable = fresh.filter((digest) => this.#seen.includes(digest));
    this.#seen = fresh;
    // One file that fails must not hide the new code of the others.
    const failure = results.find((result) => result.status === 'rejected');
    if (failure && stable.length === 0) throw failure.reason;
    // Never return null twice in a row. Code that differs in every check contains a token, and is not a deploy.
    const wasUnsure = this.#wasUnsure;
    this.#wasUnsure = fresh.length > 0 && stable.length === 0;
    return this.#wasUnsure && !wasUnsure ? null : stable;
  }

  /**
   * The digests of the file as the server has it now, or none for a removed script. `max-age=0` asks caches on the way
   * to revalidate. An ETag saves the download of an unchanged file.
   */
  async #fetchDigests(page: LoadedPage, file: CodeFile): Promise<readonly string[]> {
    const cached = this.#cache.get(file);
    const { status, etag, text } = await page.fetch(file.url, {
      accept: file.kind === 'document' ? 'text/html' : '*/*',
      'cache-control': 'max-age=0',
      ...(cached && { 'if-none-match': cached.etag }),
    });
    if (cached && status === 304) return cached.digests;
    if (file.kind === 'script' && REMOVED.includes(status)) return [];
    if (status !== 200)
      throw new Error(`The ${file.kind} ${new URL(file.url).pathname} returned status ${status}.`);
    const digests = digestsOf(file.kind, text);
    if (etag !== null) this.#cache.set(file, { etag, digests });
    return digests;
  }
}
