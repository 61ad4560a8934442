import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { build, type BuildFailure, type BuildOptions, type Message } from 'esbuild';
import { messageOf } from '../../core/common/error-text.ts';
import { GLOBALS, TIMERS } from '../../harness/module/bundle.ts';
import { decodeText } from '../../shared/text/decode.ts';

/** A user's module, bundled with its imports. */
export interface BundledModule {
  /**
   * `algorithm/HASH/FILE?VERSION`. The hash covers only the user's files, because it also names the module's stored
   * data. The version covers the whole bundle, which differs between releases.
   */
  readonly path: string;
  /** An ES module of the type `Bundle`. */
  readonly text: string;
  readonly sourceMap: string;
}

const SHADOWED = [...TIMERS, ...GLOBALS];

/** Wraps the code in a function. The inner one lets a module use top-level `await`, and declare a shadowed name. */
const AS_FACTORY = {
  format: 'esm',
  banner: {
    js: `export default (__scope, { ${SHADOWED.join(', ')} } = __scope) => (async (__exported) => {`,
  },
  footer: { js: 'return __exported; })();' },
  define: Object.fromEntries([
    // A tab's worker has this name, and Node does not.
    ['self', 'globalThis'],
    ...SHADOWED.flatMap((name) =>
      ['globalThis', 'self'].map((global): [string, string] => [`${global}.${name}`, `__scope.${name}`]),
    ),
  ]),
} satisfies BuildOptions;

/** Throws an error that names the file and line of each problem. */
export async function bundleModule(file: string): Promise<BundledModule> {
  if (!/\.m?[jt]s$/.test(file))
    throw new Error(`expected a JavaScript or TypeScript file (.js, .mjs, .ts or .mts), received ${file}`);
  const entry = resolve(file);
  const folder = dirname(entry);
  readModule(entry, file);
  const sources = new Map<string, Buffer>();
  const { outputFiles, warnings } = await build({
    ...AS_FACTORY,
    stdin: {
      contents: `import * as all from ${JSON.stringify(`./${basename(entry)}`)}; __exported = all;`,
      resolveDir: folder,
    },
    absWorkingDir: folder,
    outfile: 'bundle.js',
    write: false,
    bundle: true,
    target: 'es2022',
    sourcemap: 'external',
    logLevel: 'silent',
    plugins: [
      {
        name: 'sources',
        setup(bundler) {
          bundler.onResolve({ filter: /^(https?:)?\/\// }, () => ({
            errors: [{ text: 'A URL cannot be imported. Save the file, or install its package.' }],
          }));
          bundler.onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
            const { bytes, text } = readModule(path, relative(folder, path));
            sources.set(relative(folder, path).replaceAll('\\', '/'), bytes);
            return { contents: text, loader: 'default' };
          });
        },
      },
    ],
  }).catch((cause: unknown) => {
    const { errors } = cause as Partial<BuildFailure>;
    throw new Error(errors?.map(describeMessage).join('\n') ?? messageOf(cause), { cause });
  });
  const missing = warnings.find(({ id }) => id === 'import-is-undefined');
  if (missing !== undefined) throw new Error(describeMessage(missing));
  const [sourceMap = '', code] = outputFiles.map(({ text }) => text);
  const text = `${code}export const sourceMap = ${sourceMap};\n`;
  const path = pathOf(
    file,
    Buffer.concat([...sources.keys()].sort().flatMap((name) => sources.get(name) ?? [])),
    text,
  );
  return { path, text: `${text}//# sourceURL=${path}\n`, sourceMap };
}

export function pathOf(file: string, sources: Buffer | string, bundle: string): string {
  const hash = (data: Buffer | string): string => createHash('sha256').update(data).digest('hex');
  return `algorithm/${hash(sources).slice(0, 16)}/${encodeURIComponent(basename(file))}?${hash(bundle).slice(0, 8)}`;
}

function readModule(path: string, name: string): { readonly bytes: Buffer; readonly text: string } {
  try {
    const bytes = readFileSync(path);
    return { bytes, text: decodeText(bytes) };
  } catch (cause) {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    throw new Error(`${name}: ${isMissing ? 'there is no such file' : messageOf(cause)}`, { cause });
  }
}

function describeMessage({ location, text, detail }: Message): string {
  // An error of `readModule` already names its file.
  if (location === null || detail instanceof Error) return text;
  const hint = text.includes('resolve "node:') ? '. A module runs in a browser, without Node’s modules.' : '';
  return `${location.file}:${location.line}:${location.column + 1}: ${text}${hint}`;
}
