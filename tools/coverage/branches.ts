import { mkdir, rm, writeFile } from 'node:fs/promises';
import { Session } from 'node:inspector/promises';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { convert, type Options } from 'ast-v8-to-istanbul';
import { build } from 'esbuild';
import { normalizePath, parseSync } from 'vite';

/** One arm of an `if`, a `?:` or a `switch`, an operand of `&&`, `||` or `??`, or a default value. */
export interface Branch {
  /** Relative to the root, with forward slashes. */
  readonly file: string;
  /** Lines start at 1, and columns at 0. */
  readonly line: number;
  readonly column: number;
  /** An arm of an `if` has the place of that statement. */
  readonly arm: 'then' | 'else' | null;
  readonly isTaken: boolean;
}

type FileCoverage = Awaited<ReturnType<typeof convert>>[string];

/** Loads a module as one bundle, and lets `use` call it. V8 counts the branches of all files that it imports. */
export async function measureBranches(
  root: string,
  entry: string,
  use: (exports: unknown) => Promise<void>,
): Promise<Branch[]> {
  // From here, Node finds the packages that the bundle imports.
  const file = join(root, `node_modules/.cache/tabraft/coverage-${process.pid}.mjs`);
  const url = pathToFileURL(file).href;
  const { code, sourceMap } = await bundle(join(root, entry), file);
  const session = new Session();
  session.connect();
  try {
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, code);
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    await use(await import(url));
    const { result } = await session.post('Profiler.takePreciseCoverage');
    const coverage = result.find((script) => script.url === url);
    // A loader that rewrites the bundle would move all ranges.
    if (coverage?.functions[0]?.ranges[0]?.endOffset !== code.length)
      throw new Error('V8 has not run the bundle as it was written.');
    const files = await convert({
      code,
      sourceMap,
      coverage,
      ast: parseSync(file, code, { preserveParens: false }).program,
    });
    return Object.values(files).flatMap((each) => branchesOf(root, each));
  } finally {
    session.disconnect();
    await rm(file, { force: true });
  }
}

async function bundle(
  entry: string,
  outfile: string,
): Promise<Required<Pick<Options, 'code' | 'sourceMap'>>> {
  const { outputFiles } = await build({
    entryPoints: [entry],
    outfile,
    write: false,
    bundle: true,
    // Code that nothing calls must count too.
    treeShaking: false,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node20',
    sourcemap: 'external',
  });
  const textOf = (ending: string): string =>
    outputFiles.find(({ path }) => path.endsWith(ending))?.text ?? '';
  return { code: textOf('.mjs'), sourceMap: JSON.parse(textOf('.map')) as Required<Options>['sourceMap'] };
}

function branchesOf(root: string, { path, branchMap, b: counts }: FileCoverage): Branch[] {
  const file = normalizePath(relative(root, path));
  return Object.entries(branchMap).flatMap(([id, { type, loc, locations }]) =>
    locations.map((location, at): Branch => {
      const isTaken = (counts[id]?.[at] ?? 0) > 0;
      if (type === 'if') return { file, ...loc.start, arm: at === 0 ? 'then' : 'else', isTaken };
      return { file, ...location.start, arm: null, isTaken };
    }),
  );
}
