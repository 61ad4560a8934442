import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import { normalizePath, parseSync, type Plugin } from 'vite';
import { ROOT } from '../setup/setup.mjs';

export const ENGLISH = normalizePath(join(ROOT, 'src/lab/texts'));
const FALLBACK = normalizePath(join(ROOT, 'src/lab/translation/fallback.ts'));
/** The ids of generated modules start with these. The path of a texts module follows `MERGED`. */
const MERGED = '\0translated:';

/** The paths of the modules in a folder of texts. */
export function modulesIn(folder: string): string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return paths.filter((path) => path.endsWith('.ts')).map(normalizePath);
}

/** Builds the page with the texts in `folder`. Each text that it lacks stays English (docs/decisions/lab.md). */
export function translation(folder: string): Plugin {
  const root = normalizePath(resolve(folder));
  if (!existsSync(root)) throw new Error(`TEXTS: there is no folder ${folder}`);
  const translated = modulesIn(root);
  const english = modulesIn(ENGLISH);
  // The page would silently show English in their place.
  const unknown = translated.filter((path) => !english.includes(path));
  if (unknown.length > 0)
    throw new Error(`TEXTS: ${folder} has files that src/lab/texts does not have: ${unknown.join(', ')}`);

  return {
    name: 'tabraft-translation',
    enforce: 'pre',
    resolveId(source, importerId) {
      // On Windows, an id may have either separator.
      const importer = importerId === undefined ? undefined : normalizePath(importerId);
      // English texts import English helpers, so that no sentence mixes two languages.
      if (importer === undefined || importer.startsWith(`${ENGLISH}/`)) return null;
      const isTranslated = importer.startsWith(`${root}/`);
      // A translation outside the checkout cannot find packages by itself.
      if (!source.startsWith('.')) return isTranslated ? this.resolve(source, FALLBACK) : null;
      const path = posix.relative(isTranslated ? root : ENGLISH, posix.join(dirname(importer), source));
      if (!english.includes(path)) return null;
      return translated.includes(path) ? `${MERGED}${path}.js` : `${ENGLISH}/${path}`;
    },
    load(id) {
      if (!id.startsWith(MERGED)) return null;
      const path = id.slice(MERGED.length, -'.js'.length);
      return merged(`${ENGLISH}/${path}`, `${root}/${path}`);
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

/**
 * A module with the translated texts, and the English ones for all other names. Constants can still be inlined.
 *
 * A translated function replaces the English one entirely, so it has no fallback for new cases.
 */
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
