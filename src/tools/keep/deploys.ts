import { createHash } from 'node:crypto';

/** A page's HTML, or one of its scripts. */
export interface CodeFile {
  readonly url: string;
  readonly kind: 'document' | 'script';
  /** The result of `digestsOf`. */
  readonly digests: readonly string[];
}

const CODE_IN_HTML = /<script\b[^]*?<\/script|<link\b[^>]*modulepreload[^>]*/gi;
const NONCE = /\snonce=["']?([^\s"'>]+)/i;

/** One digest for each piece of code in a file. The text of a page and its nonce do not count. */
export function digestsOf(kind: CodeFile['kind'], bytes: Uint8Array): string[] {
  const text = new TextDecoder().decode(bytes);
  const pieces =
    kind === 'script' ? [text] : text.replaceAll(NONCE.exec(text)?.[1] ?? '', '').match(CODE_IN_HTML);
  return (pieces ?? []).map((piece) => createHash('sha256').update(piece).digest('base64'));
}

/** Compares the code that a page has loaded with what its server has now (docs/decisions/0080). */
export class DeployWatch {
  /** The new code that the last check has found. */
  #seen: readonly string[] = [];
  /** The code that has caused the last reload. If the page still lacks it, another reload would not help. */
  #reloadedFor: readonly string[] = [];
  readonly #cache = new WeakMap<CodeFile, { readonly etag: string; readonly digests: readonly string[] }>();

  constructor(private readonly request: typeof fetch = fetch) {}

  /** New code counts once two checks in a row have found it. A token or a time in a script differs each time. */
  async hasNewCode(loaded: readonly CodeFile[], timeoutMs: number): Promise<boolean> {
    const known = new Set(loaded.flatMap(({ digests }) => digests));
    const signal = AbortSignal.timeout(timeoutMs);
    // A server that is down has no new code, and the page must stay.
    const served = await Promise.all(loaded.map((file) => this.#fetch(file, signal).catch(() => [])));
    const fresh = served.flat().filter((digest) => !known.has(digest));
    const stable = fresh.filter((digest) => this.#seen.includes(digest));
    this.#seen = fresh;
    // A deploy that was rolled back may come again.
    this.#reloadedFor = this.#reloadedFor.filter((digest) => fresh.includes(digest));
    if (stable.every((digest) => this.#reloadedFor.includes(digest))) return false;
    this.#reloadedFor = stable;
    return true;
  }

  async #fetch(file: CodeFile, signal: AbortSignal): Promise<readonly string[]> {
    const cached = this.#cache.get(file);
    const headers = {
      accept: file.kind === 'document' ? 'text/html' : '*/*',
      'cache-control': 'max-age=0',
      ...(cached && { 'if-none-match': cached.etag }),
    };
    const response = await this.request(file.url, { headers, signal, redirect: 'error' });
    const bytes = new Uint8Array(await response.arrayBuffer());
    if (cached && response.status === 304) return cached.digests;
    if (!response.ok) return [];
    const digests = digestsOf(file.kind, bytes);
    const etag = response.headers.get('etag');
    if (etag !== null) this.#cache.set(file, { etag, digests });
    return digests;
  }
}
