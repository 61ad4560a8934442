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
const GUEST_SOCKET = 'tabraft/early-socket';
/** The name of the global in which `tabraft` looks for an already open socket. */
const MEMBER_SOCKET = 'tabraft/member-socket';
/** How long an open socket waits for the library. The server would reject it after ten seconds. */
const UNUSED_SOCKET_MS = 8000;
/** Matches the `signaling` option in bundled code, if its value is a literal path on the page's own server. */
const SIGNALING_PATH = /\bsignaling: ?["'`](\.?(?:\/[\w.-]+)+)["'`]/;

/**
 * Script lines that detect a link in the URL, or in `sessionStorage`, where `takeLink` moves it. Detecting the wrong
 * role only slows loading.
 */
const FIND_ROLE = [
  'let link = location.hash;',
  String.raw`try { if (!/\b[cg]=[\w-]{22}/.test(link)) link = sessionStorage.getItem('tabraft/link'); } catch {}`,
  String.raw`const isGuest = /\bg=[\w-]{40}/.test(link);`,
  String.raw`const isMember = !isGuest && /\bc=[\w-]{22}/.test(link);`,
];

/** Returns tags that preload the files, or open the socket, that a page will need. */
export function hintsOf(
  entry: BuiltFile,
  bundle: BuiltFiles,
  urlOfFile: (fileName: string) => string,
): HintTag[] {
  const loaded = withImports(entry, bundle);
  const code = loaded.map((chunk) => chunk.code).join('\n');
  const hasGuests = code.includes(GUEST_SOCKET);
  const memberUrls = (hasGuests ? memberFilesOf(loaded, bundle) : workersOf(loaded, bundle)).map(urlOfFile);
  const path = SIGNALING_PATH.exec(code)?.[1];
  const sockets = [
    ...(hasGuests ? [`if (isGuest) connect(Symbol.for('${GUEST_SOCKET}'));`] : []),
    ...(memberUrls.length > 0 ? [`if (isMember) connect(Symbol.for('${MEMBER_SOCKET}'));`] : []),
  ];
  // Static tags cannot depend on the link, so a page for both roles needs the script for its preloads too.
  const lines = [
    ...(hasGuests && memberUrls.length > 0 ? preloadLines(memberUrls) : []),
    ...(path !== undefined && sockets.length > 0 ? [...connectLines(path), ...sockets] : []),
  ];
  const tags = (hasGuests ? [] : memberUrls).map((href): HintTag => ({
    tag: 'link',
    attrs: { rel: 'modulepreload', href },
    injectTo: 'head',
  }));
  if (lines.length === 0) return tags;
  // Only an async module script runs without waiting for the page's style sheets or other scripts.
  const children = [...FIND_ROLE, ...lines].join('\n');
  return [...tags, { tag: 'script', attrs: { type: 'module', async: '' }, children, injectTo: 'head' }];
}

/** Script lines that define `connect`, which opens a socket for `withEarlySocket`, and closes it unless it is taken. */
function connectLines(signalingPath: string): string[] {
  return [
    'const connect = (key) => {',
    '  if (key in globalThis) return;',
    `  const socket = new WebSocket(new URL('${signalingPath}', document.baseURI).href.replace('http', 'ws'));`,
    `  socket.onopen = () => setTimeout(() => globalThis[key] === socket && socket.close(), ${UNUSED_SOCKET_MS});`,
    '  globalThis[key] = socket;',
    '};',
  ];
}

function preloadLines(memberUrls: readonly string[]): string[] {
  return [
    `const nonce = document.querySelector('meta[property=csp-nonce]')?.nonce ?? '';`,
    `if (!isGuest) for (const href of ${JSON.stringify(memberUrls)})`,
    `  document.head.append(Object.assign(document.createElement('link'), { rel: 'modulepreload', href, nonce }));`,
  ];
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
