import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';
import type * as Library from '../../../scripts/package/build-library.mjs';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { pluginOf } from '../build.ts';

const HERE = join(ROOT, 'tools/bench/peers');

const ENTRIES = {
  member: 'apps/member.ts',
  host: 'apps/host.ts',
  guest: 'apps/guest.ts',
  tutorial: 'apps/tutorial.ts',
  server: 'apps/server-client.ts',
  yjs: 'products/yjs-app.js',
  dexie: 'products/dexie-app.js',
};

export type ComparedApp = keyof typeof ENTRIES;

/**
 * Builds each app on its own, into a folder of `outDir`. Downloads count here, so tabraft is the package that the sources in
 * `root` give.
 */
export async function buildComparedApps(root: string, outDir: string): Promise<void> {
  const library = `${outDir}-library`;
  const script = pathToFileURL(join(root, 'scripts/package/build-library.mjs')).href;
  await ((await import(script)) as typeof Library).buildLibrary(library);
  for (const [app, entry] of Object.entries(ENTRIES))
    await build({
      root: join(HERE, 'apps'),
      base: `/${app}/`,
      configFile: false,
      logLevel: 'error',
      plugins: [await pluginOf(root)],
      resolve: {
        alias: [
          { find: /^\/app$/, replacement: join(HERE, entry) },
          { find: /^tabraft$/, replacement: join(library, 'index.js') },
          { find: /^tabraft\/(\w+)$/, replacement: join(library, '$1.js') },
        ],
      },
      build: { outDir: join(outDir, app), emptyOutDir: true },
    });
  // A served folder needs a start page.
  await writeFile(join(outDir, 'index.html'), '<!doctype html><link rel="icon" href="data:,">');
}
