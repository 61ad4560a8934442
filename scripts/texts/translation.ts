import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import { normalizePath, parseSync, type Plugin } from 'vite';
import { ROOT } from '../setup/setup.mjs';

const LAB = normalizePath(join(ROOT, 'src/lab'));
const FALLBACK = normalizePath(join(ROOT, 'src/lab/translation/fallback.ts'));
/** The ids of generated modules start with these. The path of a texts module follows `MERGED`. */
const MERGED = '\0translated:';

/** The English modules, by their path below `texts`. A translation has the same paths in one folder. */
export function englishModules(): [path: string, file: string][] {
  return readdirSync(LAB, { recursive: true, encoding: 'utf8' }).flatMap((file) => {
    const [match, path] = /^[^/]+\/texts\/(.+\.ts)$/.exec(normalizePath(file)) ?? [];
    return path === undefined ? [] : [[path, `${LAB}/${match ?? ''}`] satisfies [string, string]];
  });
}

/** Builds the page with the texts in `folder`. Each text that it lacks stays English (docs/decisions/lab.md). */
export function translation(folder: string): Plugin {
  const root = normalizePath(resolve(folder));
  if (!existsSync(root)) throw new Error(`TEXTS: there is no folder ${folder}`);
  const english = new Map(englishModules());
  const paths = new Map([...english].map(([path, file]) => [file, path]));
  const has = (path: string): boolean => existsSync(`${root}/${path}`);
  const moduleAt = (path: string): string | undefined => {
    if (!has(path)) return english.get(path);
    return english.has(path) ? `${MERGED}${path}.js` : `${root}/${path}`;
  };

  /** Resolves an import of a translated module. The result does not depend on the feature that has the module today. */
  const importOf = (path: string, source: string): string | undefined => {
    const target = posix.join(posix.dirname(path), source);
    if (!target.startsWith('../')) return moduleAt(target);
    const [, ofOtherFeature] = target.split('/texts/');
    return ofOtherFeature === undefined ? undefined : moduleAt(ofOtherFeature);
  };

  return {
    name: 'tabraft-translation',
    enforce: 'pre',
    resolveId(source, importerId) {
      // On Windows, an id may have either separator.
      const importer = importerId === undefined ? undefined : normalizePath(importerId);
      // English texts import English helpers, so that no sentence mixes two languages.
      if (importer === undefined || paths.has(importer)) return null;
      if (importer.startsWith(`${root}/`))
        return source.startsWith('.')
          ? importOf(posix.relative(root, importer), source)
          : this.resolve(source, FALLBACK);
      if (!source.startsWith('.')) return null;
      const file = posix.join(dirname(importer), source);
      const path = paths.get(file);
      return path === undefined ? null : moduleAt(path);
    },
    load(id) {
      if (!id.startsWith(MERGED)) return null;
      const path = id.slice(MERGED.length, -'.js'.length);
      return merged(english.get(path) ?? '', `${root}/${path}`);
    },
  };
}

/** The names of a module's exported values. True: the value is a table of texts, which is an object literal. */
function exportsOf(file: string): Map<string, boolean> {
  const code = readFileSync(file, 'utf8');
  const { module, program } = parseSync(file, code);
  const values = module.staticExports.flatMap(({ entries }) => entries).filter(({ isType }) => !isType);
  const names = new Map(values.flatMap(({ exportName: { name } }) => (name === null ? [] : [[name, false]])));
  for (const node of program.body) {
    if (node.type !== 'ExportNamedDeclaration' || node.declaration?.type !== 'VariableDeclaration') continue;
    for (const { id, init } of node.declaration.declarations)
      if (id.type === 'Identifier' && init !== null) names.set(id.name, code[init.start] === '{');
  }
  return names;
}

/** A module with the translated texts, and the English ones for all other names. Constants can still be inlined. */
function merged(englishFile: string, translatedFile: string): string {
  const english = JSON.stringify(englishFile);
  const translated = JSON.stringify(translatedFile);
  const isTable = exportsOf(englishFile);
  return [
    `import { withFallback } from ${JSON.stringify(FALLBACK)};`,
    `import * as $english from ${english};`,
    `import * as $translated from ${translated};`,
    `export * from ${english};`,
    ...[...exportsOf(translatedFile).keys()].map((name) =>
      isTable.get(name) === true
        ? `export const ${name} = /* @__PURE__ */ withFallback($translated.${name}, $english.${name});`
        : `export { ${name} } from ${translated};`,
    ),
  ].join('\n');
}
