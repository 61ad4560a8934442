import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { hasReleases, withSources } from '../../support/release-sources.ts';
import { readReleasedExports, RELEASED_EXPORTS_FILE } from '../../support/released-exports.ts';
import { RELEASE_COMMITS, type Version } from '../../support/releases.ts';

// After a release, update the list with `REWRITE=1 npm run test:unit -- released-exports`.

type Names = Record<'values' | 'types', string[]>;

/** These entry points are scripts. */
const WITHOUT_EXPORTS = ['worker', 'worker-opfs'];

/** Maps each module of the package to its source file, if it has exports. Building every release would take minutes. */
async function sourcesOf(folder: string): Promise<Map<string, string | null>> {
  const { exports = {} } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')) as {
    exports?: Record<string, string | { types: string }>;
  };
  const sources = new Map<string, string | null>();
  for (const [path, target] of Object.entries(exports)) {
    if (typeof target === 'string') continue;
    const name = basename(target.types, '.d.ts');
    const build = await readFile(join(folder, 'scripts/build-package.mjs'), 'utf8');
    const source = new RegExp(`[ '{]${name}'?: '([\\w/-]+\\.ts)'`).exec(build)?.[1];
    expect(source === undefined, name).toBe(WITHOUT_EXPORTS.includes(name));
    sources.set(`tabraft${path.slice(1)}`, source === undefined ? null : join(folder, source));
  }
  return sources;
}

/** Whether an alias is, or passes through, an `export type`, which hides the value of a class. */
function isTypeOnly(symbol: ts.Symbol): boolean {
  return symbol.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration) === true;
}

async function addExports(folder: string, modules: Record<string, Names>): Promise<void> {
  const sources = await sourcesOf(folder);
  const program = ts.createProgram(
    [...sources.values()].flatMap((source) => source ?? []),
    {
      module: ts.ModuleKind.Preserve,
      noLib: true,
      types: [],
    },
  );
  const checker = program.getTypeChecker();
  for (const [name, source] of sources) {
    modules[name] ??= { values: [], types: [] };
    if (source === null) continue;
    const file = program.getSourceFile(source) ?? expect.unreachable(source);
    const module = checker.getSymbolAtLocation(file) ?? expect.unreachable(source);
    for (const symbol of checker.getExportsOfModule(module)) {
      const { flags } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      if (flags & ts.SymbolFlags.Value && !isTypeOnly(symbol)) modules[name].values.push(symbol.name);
      if (flags & ts.SymbolFlags.Type) modules[name].types.push(symbol.name);
    }
  }
}

it.skipIf(!hasReleases())(
  'the list of released exports matches the releases',
  { timeout: 600_000 },
  async () => {
    const releases = Object.keys(RELEASE_COMMITS) as Version[];
    const modules: Record<string, Names> = {};
    for (const release of releases) await withSources(release, (folder) => addExports(folder, modules));
    for (const names of Object.values(modules)) {
      names.values = [...new Set(names.values)].sort();
      names.types = [...new Set(names.types)].sort();
    }
    if (process.env['REWRITE'] === '1')
      await writeFile(RELEASED_EXPORTS_FILE, `${JSON.stringify({ releases, modules }, null, 2)}\n`);
    expect(readReleasedExports()).toEqual({ releases, modules });
  },
);
