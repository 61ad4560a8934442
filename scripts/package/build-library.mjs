// Builds the part of the package that runs in browsers. Each file is complete, so that a page can load it from any
// server without a bundler. Only the bindings for React import others.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';
import { ROOT } from '../setup/setup.mjs';
import { PEER_ALIASES } from './peer-aliases.mjs';
import { WORKER_MINIFY } from './worker-minify.mjs';

/** The path of the worker in src/rooms/library/browser/find-worker.ts, and its path in the package. */
const WORKER = { source: '../worker/worker.ts', built: './worker.js' };

/** The package's entries that its other entries import, by source file. */
const ENTRIES = new Map([
  [join(ROOT, 'src/rooms/library/index.ts'), 'tabraft'],
  [join(ROOT, 'src/rooms/library/guest.ts'), 'tabraft/guest'],
  [join(ROOT, 'src/rooms/library/actions/index.ts'), 'tabraft/actions'],
]);

/**
 * The oldest browsers that docs/browsers.md names. Safari parses static blocks only from 16.4, and the compiler writes such
 * blocks even where the source has none.
 */
const FOR_BROWSERS = { target: ['chrome110', 'firefox126', 'safari16'] };

const FILES = [
  { file: 'index.js', source: 'src/rooms/library/index.ts', minify: false },
  { file: 'guest.js', source: 'src/rooms/library/guest.ts', minify: false },
  // The worker is minified because many bundlers copy it unchanged.
  { file: 'worker.js', source: 'src/rooms/library/worker/worker.ts', minify: WORKER_MINIFY },
  // The worker loads this file only for a member that is stored in OPFS.
  { file: 'worker-opfs.js', source: 'src/node/platform/opfs-file.ts', minify: true },
  {
    file: 'devtools.js',
    source: 'src/rooms/devtools/index.ts',
    minify: false,
    options: {
      // Lit's build for Node also runs in browsers, but can be imported without a DOM.
      platform: 'neutral',
      resolve: { conditionNames: ['node', 'import', 'default'] },
      // This omits LitElement and its DOM shims, which define globals.
      treeshake: { moduleSideEffects: false },
    },
  },
];

/**
 * `minifyAll`: also minifies the modules that an app imports, as an app's bundler does. `alsoBuiltIn`: the source files of the other modules
 * in `outDir`, for the list of licences.
 */
export async function buildLibrary(outDir, { minifyAll = false, alsoBuiltIn = [] } = {}) {
  const packages = new Set(alsoBuiltIn.filter((id) => id.includes('node_modules')).map(packageOf));
  for (const { file, source, minify, options } of FILES) {
    const bundle = await rolldown({
      input: join(ROOT, source),
      platform: 'browser',
      transform: FOR_BROWSERS,
      checks: { pluginTimings: false },
      plugins: [builtWorker(), opfsOnDemand()],
      resolve: { alias: PEER_ALIASES },
      optimization: { inlineConst: true },
      // The page imports some constants from the node's modules, and must not get their tables with them.
      treeshake: { moduleSideEffects: (id) => id.includes('node_modules') },
      ...options,
    });
    const { output } = await bundle.write({
      file: join(outDir, file),
      format: 'esm',
      codeSplitting: false,
      // Property names must not be mangled, because stored data and the tabs of other releases depend on them.
      minify: minify || minifyAll,
    });
    await bundle.close();
    for (const id of output[0].moduleIds) if (id.includes('node_modules')) packages.add(packageOf(id));
  }
  const actions = await rolldown({
    input: join(ROOT, 'src/rooms/library/actions/index.ts'),
    transform: FOR_BROWSERS,
    checks: { pluginTimings: false },
    // The add-on takes a few helpers from the seam, and must not get the library's other modules with them.
    treeshake: { moduleSideEffects: false },
  });
  await actions.write({
    file: join(outDir, 'actions.js'),
    format: 'esm',
    minify: minifyAll,
  });
  await actions.close();
  const react = await rolldown({
    input: ['react.ts', 'guest-react.ts'].map((name) => join(ROOT, 'src/rooms/library/bindings', name)),
    external: 'react',
    transform: FOR_BROWSERS,
    plugins: [builtLibrary()],
  });
  // With this directive, a server component can render the provider. The two entries share their contexts and hooks.
  await react.write({
    dir: outDir,
    chunkFileNames: 'react-hooks.js',
    format: 'esm',
    banner: "'use client';",
  });
  await react.close();
  // Apps do not import these files. Without declarations, TypeScript would still reject their names.
  for (const name of ['worker', 'worker-opfs']) await writeFile(join(outDir, `${name}.d.ts`), 'export {};\n');
  await writeFile(join(outDir, 'licenses.md'), licences([...packages].sort()));
}

/** Makes a binding or a test kit import the built library, so that an app has one copy of it. */
export function builtLibrary() {
  return {
    name: 'built-library',
    resolveId: {
      order: 'pre',
      handler(source, importer) {
        const id = importer === undefined ? undefined : ENTRIES.get(join(dirname(importer), source));
        return id === undefined ? null : { id, external: true };
      },
    },
  };
}

function builtWorker() {
  return {
    name: 'built-worker',
    transform: {
      filter: { id: /\/src\/rooms\/library\/browser\/find-worker\.ts$/ },
      handler(code) {
        if (!code.includes(`'${WORKER.source}'`))
          throw new Error(`find-worker.ts does not name ${WORKER.source}`);
        return { code: code.replace(`'${WORKER.source}'`, `'${WORKER.built}'`), map: null };
      },
    },
  };
}

function opfsOnDemand() {
  return {
    name: 'opfs-on-demand',
    resolveId: {
      filter: { id: /^\.\/load-opfs\.ts$/ },
      handler: () => join(ROOT, 'src/node/platform/load-opfs-file.ts'),
    },
  };
}

/** Returns the folder of the package that a file belongs to. */
function packageOf(file) {
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json')) || nameOf(folder) === undefined) folder = dirname(folder);
  return folder;
}

function nameOf(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).name;
}

/** Collects the licences of the packages that are built in, because most require it. */
function licences(folders) {
  const texts = folders.map((folder) => {
    const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    if (file === undefined) throw new Error(`${folder} has no licence`);
    return `## ${nameOf(folder)}\n\n${readFileSync(join(folder, file), 'utf8').trim()}\n`;
  });
  return ['# Licences of packages that the files in this folder contain\n', ...texts].join('\n');
}
