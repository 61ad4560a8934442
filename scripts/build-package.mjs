// Builds the content of the installed package: dist/ has the page, and lib/ has ES modules that need no build step.
//
//   node scripts/build-package.mjs
//
// npm also runs this as the package's `prepare` script, with --prepare, in three cases. Two of them need the build: npm
// packs this folder (npm pack, npm publish), or it installs the package from a git URL, for which it packs a clone. In
// the third case, a developer installs a checkout (npm ci, npm install). The build would then only cost time, because
// npm start and npm test build what they need. npm sets npm_package_resolved to a folder only when it packs. All
// unknown cases get the build, because an unnecessary build is better than an empty package.

import { rmSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build as buildPage, ROOT } from './setup/setup.mjs';
import { hasSideEffects } from './package/side-effects.mjs';
import { PEER_ALIASES } from './package/peer-aliases.mjs';

/** The modules for Node. They share common code. */
const MODULES = {
  command: 'src/cli/commands/tabraft.ts',
  'sim-worker': 'src/cli/commands/sim-worker.ts',
  signaling: 'signaling/index.ts',
  vite: 'src/rooms/library/bindings/vite.ts',
};
const keepNames = { function: true, class: true };
/** Shortens the code by a third. Line breaks and the names of functions and classes stay, for stack traces. */
const COMPACT = {
  comments: { legal: false, jsdoc: false, annotation: true },
  minify: { compress: { keepNames }, mangle: { keepNames }, codegen: { removeWhitespace: false } },
};
/** The modules that programs import get types. Those of the library stand alone, and the others import them. */
const TYPED = {
  index: 'src/rooms/library/index.ts',
  guest: 'src/rooms/library/guest.ts',
  actions: 'src/rooms/library/actions/index.ts',
  devtools: 'src/rooms/devtools/index.ts',
  react: 'src/rooms/library/bindings/react.ts',
  'guest-react': 'src/rooms/library/bindings/guest-react.ts',
  signaling: MODULES.signaling,
  vite: MODULES.vite,
  testing: 'src/rooms/test-kits/index.ts',
  playwright: 'src/rooms/test-kits/playwright/index.ts',
};
/** The library's types use `Symbol.asyncDispose`, which TypeScript knows only with this reference. */
const DISPOSABLE = '/// <reference lib="esnext.disposable" />\n';

const { npm_command: npmCommand, npm_package_resolved: packedFolder } = process.env;
const isInstallation = ['ci', 'install'].includes(npmCommand) && packedFolder === undefined;
if (!process.argv.includes('--prepare') || !isInstallation) {
  await buildPage();
  await buildModules();
}

async function buildModules() {
  // Imported on demand, because an installation without development packages also runs this script.
  const { rolldown } = await import('rolldown');
  const { dts } = await import('rolldown-plugin-dts');
  const { buildLibrary, builtLibrary } = await import('./package/build-library.mjs');
  const { packageHome, writeTimeline } = await import('./package/build-tools.mjs');
  const { buildKits } = await import('./package/build-kits.mjs');
  const outDir = join(ROOT, 'lib');
  rmSync(outDir, { recursive: true, force: true });
  const { dependencies } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
  const external = [
    new RegExp(`^(?:${Object.keys(dependencies).join('|')})(?:/|$)`),
    /^node:/,
    'react',
    '@playwright/test',
  ];

  const write = async (modules, plugins, options = {}) => {
    const sources = Object.entries(modules).map(([name, source]) => [name, join(ROOT, source)]);
    const bundle = await rolldown({
      input: Object.fromEntries(sources),
      platform: 'node',
      external,
      checks: { pluginTimings: false },
      plugins,
      resolve: { alias: PEER_ALIASES },
      treeshake: { moduleSideEffects: hasSideEffects },
    });
    const { output } = await bundle.write({
      dir: outDir,
      format: 'esm',
      chunkFileNames: 'shared/[name]-[hash].js',
      ...options,
    });
    await bundle.close();
    return output.flatMap(({ moduleIds = [] }) => moduleIds);
  };
  const builtIn = [
    ...(await write(MODULES, [packageHome(), requireInCommonJs()], COMPACT)),
    ...(await writeTimeline(outDir)),
  ];
  const types = () => dts({ cwd: ROOT, tsconfig: join(ROOT, 'tsconfig.json'), emitDtsOnly: true });
  await write(TYPED, [builtLibrary(), typesOfMembers(), types()]);
  // Built separately, so that the library's types do not move into a shared chunk. This entry has no code.
  await write({ lab: 'src/lab/model/api.ts' }, [builtLibrary(), types()]);
  await writeFile(join(outDir, 'lab.js'), 'export {};\n');
  await buildKits(outDir, external, COMPACT);
  for (const name of ['index.d.ts', 'lab.d.ts']) {
    const file = join(outDir, name);
    await writeFile(file, DISPOSABLE + (await readFile(file, 'utf8')));
  }
  await buildLibrary(outDir, { alsoBuiltIn: builtIn });
}

/** An app may bundle its server as CommonJS, where `import.meta.url` is undefined. Rolldown's runtime reads it on import. */
function requireInCommonJs() {
  return {
    name: 'require-in-commonjs',
    renderChunk: (code) =>
      code.replaceAll('createRequire(import.meta.url)', 'createRequire(import.meta.url ?? __filename)'),
  };
}

/** The entries for guests import the types that they share with members, so that each type has one declaration. */
function typesOfMembers() {
  const entryFor = (source, importer = '') => {
    if (/bindings[\\/]guest-react\./.test(importer)) return source.startsWith('./react/') && 'tabraft/react';
    const isOfGuest = /library[\\/](guest|api[\\/]guest-types)(\.d)?\.ts$/.test(importer);
    return isOfGuest && source !== './api/guest-types.ts' && 'tabraft';
  };
  const handler = (source, importer) => {
    const id = entryFor(source, importer);
    return id ? { id, external: true } : null;
  };
  return { name: 'types-of-members', resolveId: { order: 'pre', handler } };
}
