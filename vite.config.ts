import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig, normalizePath, type Plugin } from 'vite';
import { keepFormerBuilds } from './scripts/page/former-builds.ts';
import { offlineBuild } from './scripts/page/offline-build.ts';
import { PEER_ALIASES } from './scripts/package/peer-aliases.mjs';
import { WORKER_MINIFY } from './scripts/package/worker-minify.mjs';
import { translation } from './scripts/texts/translation.ts';
import { startServices } from './src/cli/serve/services.ts';

const CHECKERS = /\/(?:src\/instruments\/check|src\/harness\/workloads|node_modules\/edn-data)\//;

/** In `npm run dev`, what `npm start` serves beside the page: signaling, configuration, health. */
function signalingPlugin(): Plugin {
  return {
    name: 'tabraft-signaling',
    apply: 'serve',
    configureServer({ httpServer, middlewares, config }) {
      const services = startServices({
        configFile: join(config.root, 'config.json'),
        // The page may be served beneath a path (`vite --base`).
        path: `${config.base}signaling`,
        // Vite's own upgrades, for hot reload, stay with its listener.
        ...(httpServer === null ? {} : { server: httpServer }),
      });
      middlewares.use(config.base, (request, response, next) => services.serveData(request, response, next));
      httpServer?.on('close', () => void services.signaling.close());
    },
  };
}

/**
 * The library's buttons and fields import its icons, for looks that the page does not ask of them: as much again as all
 * that is used of it, and fetched from elsewhere if ever shown. As no name of theirs is used, they can be left out.
 */
function isUnusedIcon(id: string): boolean {
  return (
    normalizePath(id).includes('/@awesome.me/webawesome/dist/chunks/') &&
    /^\/\/ src\/components\/(icon|spinner)\//m.test(readFileSync(id, 'utf8'))
  );
}

/**
 * What only people read in the styles of components, which are strings, where no minifier looks for it: comments and
 * indentation. Their lines stay, for the source map.
 */
function shortStyles(): Plugin {
  const linesOf = (text: string): string => text.replace(/[^\n]/g, '');
  const shorten = (style: string): string =>
    style.replace(/\/\*[^]*?\*\//g, linesOf).replace(/^[ \t]+/gm, '');
  return {
    name: 'tabraft-styles',
    apply: 'build',
    transform: {
      filter: { id: /\/src\/lab\//, code: 'css`' },
      handler: (code) => ({ code: code.replace(/\bcss`[^`]*`/g, shorten), map: null }),
    },
  };
}

/**
 * If all texts of a file are put where they are used, nothing is left of it but the requests for it. The server refuses empty
 * files, because one may still be being written.
 */
function noEmptyFiles(): Plugin {
  return {
    name: 'tabraft-no-empty-files',
    apply: 'build',
    generateBundle: (_options, bundle) => {
      for (const file of Object.values(bundle))
        if (file.type === 'chunk' && file.code.trim() === '') file.code = ';\n';
    },
  };
}

/** The folder of a translation, for the build to take in place of src/lab/texts. */
const texts = process.env['TEXTS'];

export default defineConfig({
  // The build may be served beneath any path.
  base: './',
  plugins: [
    texts ? translation(texts) : null,
    signalingPlugin(),
    shortStyles(),
    noEmptyFiles(),
    keepFormerBuilds(),
    offlineBuild(),
  ],
  resolve: { alias: PEER_ALIASES },
  build: {
    target: 'es2022',
    sourcemap: true,
    // The page holds other people's code, whose licences want to go with it.
    license: { fileName: 'licenses.md' },
    rolldownOptions: {
      // A busy machine would get a warning that no user can act on.
      checks: { bundlerTimings: false },
      treeshake: { moduleSideEffects: (id) => !isUnusedIcon(id) },
      // Each text goes where it is used, and not into the first file that needs one of its module.
      optimization: { inlineConst: true },
      // The first paint is one file. Otherwise each import on demand may split it, and the pieces compress worse.
      output: { codeSplitting: { groups: [{ name: 'page', tags: ['$initial'] }] } },
    },
  },
  worker: {
    format: 'es',
    // A node's worker needs the methods of the workloads, but not the checkers that the same files import.
    rolldownOptions: {
      treeshake: { moduleSideEffects: (id) => !CHECKERS.test(normalizePath(id)) },
      output: { minify: WORKER_MINIFY },
    },
  },
  server: {
    port: Number(process.env['PORT'] ?? 5173),
    strictPort: true,
    host: process.env['HOST'] ?? 'localhost',
  },
});
