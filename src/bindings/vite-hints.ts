/** The part of Vite's build output that the hints need. A chunk has code, and an asset has none. */
export type BuiltFiles = Readonly<Record<string, BuiltFile | undefined>>;

export interface BuiltFile {
  readonly fileName: string;
  readonly code?: string;
  readonly imports?: readonly string[];
}

/** The options of the library's `new Worker` follow the file's name within this many characters. */
const OPTIONS_CHARS = 120;

/** The files of the library's worker that a page's own scripts start. Those that it imports on demand do not count. */
export function workersOf(entry: BuiltFile, bundle: BuiltFiles): string[] {
  const loaded = new Set([entry]);
  for (const { imports = [] } of loaded) for (const name of imports) loaded.add(bundle[name] ?? entry);
  return Object.keys(bundle).filter(
    (name) => bundle[name]?.code === undefined && [...loaded].some((chunk) => startsWorker(chunk, name)),
  );
}

function startsWorker({ code = '' }: BuiltFile, fileName: string): boolean {
  const [, ...rests] = code.split(fileName.slice(fileName.lastIndexOf('/') + 1));
  return rests.some((rest) => /\bname: ?["'`]tabraft["'`]/.test(rest.slice(0, OPTIONS_CHARS)));
}

/** `page`: the path of the HTML file, from the site's root. */
export function urlOf(fileName: string, base: string, page: string): string {
  if (base !== './' && base !== '') return base + fileName;
  return ('../'.repeat(page.split('/').length - 2) || './') + fileName;
}
