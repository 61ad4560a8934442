/** The part of Vite's build output that is needed to generate preload hints. Chunks have `code`; assets do not. */
export type BuiltFiles = Readonly<Record<string, BuiltFile | undefined>>;

export interface BuiltFile {
  readonly fileName: string;
  readonly code?: string;
  readonly imports?: readonly string[];
  readonly dynamicImports?: readonly string[];
}

/** An element that Vite adds to a page. */
export interface HintTag {
  tag: string;
  attrs: Record<string, string>;
  children?: string;
  injectTo: 'head';
}

/**
 * How many characters after a file name to search for `name: 'tabraft'`, the `new Worker` option that identifies the
 * library's worker.
 */
const OPTIONS_CHARS = 120;
/**
 * The name of the global in which `tabraft/guest` looks for an already open socket. The plugin also searches for this
 * string to detect whether a page bundles `tabraft/guest`.
 */
const EARLY_SOCKET = 'tabraft/early-socket';
/** Matches the `signaling` option in bundled code, if its value is a literal path on the page's own server. */
const SIGNALING_PATH = /\bsignaling: ?["'`](\.?(?:\/[\w.-]+)+)["'`]/;

/** Script lines that detect a guest link in the URL, or in `sessionStorage`, where `takeLink` moves it. */
const FIND_ROLE = [
  'let link = location.hash;',
  String.raw`try { if (!/\b[cg]=[\w-]{22}/.test(link)) link = sessionStorage.getItem('tabraft/link'); } catch {}`,
  String.raw`const isGuest = /\bg=[\w-]{40}/.test(link);`,
];

/** Returns tags that preload the files, or open the socket, that a page will need (docs/decisions/guests.md). */
export function hintsOf(
  entry: BuiltFile,
  bundle: BuiltFiles,
  urlOfFile: (fileName: string) => string,
): HintTag[] {
  const loaded = withImports(entry, bundle);
  const code = loaded.map((chunk) => chunk.code).join('\n');
  if (!code.includes(EARLY_SOCKET)) {
    // Preload the worker's script into the browser's cache.
    return workersOf(loaded, bundle).map((file) => ({
      tag: 'link',
      attrs: { rel: 'modulepreload', href: urlOfFile(file) },
      injectTo: 'head',
    }));
  }
  const children = scriptOf(memberFilesOf(loaded, bundle).map(urlOfFile), SIGNALING_PATH.exec(code)?.[1]);
  // Only an async module script runs without waiting for the page's style sheets or other scripts.
  return children === null
    ? []
    : [{ tag: 'script', attrs: { type: 'module', async: '' }, children, injectTo: 'head' }];
}

/**
 * Builds an inline script that opens the signaling socket for a guest, or preloads files for a member. Static tags
 * cannot do this, because the role depends on the link. Detecting the wrong role only slows loading. Returns null if
 * there is nothing to open or preload.
 */
function scriptOf(memberUrls: readonly string[], signalingPath: string | undefined): string | null {
  const lines: string[] = [];
  if (signalingPath !== undefined)
    lines.push(
      `const url = new URL('${signalingPath}', document.baseURI).href.replace('http', 'ws');`,
      `if (isGuest) globalThis[Symbol.for('${EARLY_SOCKET}')] = new WebSocket(url);`,
    );
  if (memberUrls.length > 0)
    lines.push(
      `const nonce = document.querySelector('meta[property=csp-nonce]')?.nonce ?? '';`,
      `if (!isGuest) for (const href of ${JSON.stringify(memberUrls)})`,
      `  document.head.append(Object.assign(document.createElement('link'), { rel: 'modulepreload', href, nonce }));`,
    );
  if (lines.length === 0) return null;
  return [...FIND_ROLE, ...lines].join('\n');
}

/**
 * Returns the files that only a member needs: the worker, and the dynamically imported chunks that load the library.
 */
function memberFilesOf(loaded: readonly BuiltFile[], bundle: BuiltFiles): string[] {
  const chunks = loaded
    .flatMap(({ dynamicImports = [] }) => dynamicImports)
    .flatMap((name) => bundle[name] ?? [])
    .map((chunk) => withImports(chunk, bundle).filter((each) => !loaded.includes(each)))
    .filter((added) => workersOf(added, bundle).length > 0)
    .flat();
  return [...new Set(chunks.map(({ fileName }) => fileName)), ...workersOf([...loaded, ...chunks], bundle)];
}

/** The chunk and its transitive static imports. */
function withImports(chunk: BuiltFile, bundle: BuiltFiles): BuiltFile[] {
  const loaded = new Set([chunk]);
  for (const { imports = [] } of loaded) for (const name of imports) loaded.add(bundle[name] ?? chunk);
  return [...loaded];
}

/** The files of the library's worker that these chunks start. */
function workersOf(chunks: readonly BuiltFile[], bundle: BuiltFiles): string[] {
  return Object.keys(bundle).filter(
    (name) => bundle[name]?.code === undefined && chunks.some((chunk) => startsWorker(chunk, name)),
  );
}

function startsWorker({ code = '' }: BuiltFile, fileName: string): boolean {
  const [, ...rests] = code.split(fileName.slice(fileName.lastIndexOf('/') + 1));
  return rests.some((rest) => /\bname: ?["'`]tabraft["'`]/.test(rest.slice(0, OPTIONS_CHARS)));
}

/** Returns the URL by which a page loads a built file. `page` is the HTML file's path from the site root. */
export function urlOf(fileName: string, base: string, page: string): string {
  if (base !== './' && base !== '') return base + fileName;
  return ('../'.repeat(page.split('/').length - 2) || './') + fileName;
}
