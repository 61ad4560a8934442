import { rename } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Plugin } from 'vite';

const TESTS = join(import.meta.dirname, '../..');
/** Vitest leaves the files in `node_modules` to Node. */
const BUNDLES = join(import.meta.dirname, '../../../node_modules/.cache/tabraft');

/**
 * Runs each test file as one bundle. Vitest otherwise calls a getter at each use of an imported name, which slows the
 * simulator down.
 */
export const bundledTests: Plugin = {
  name: 'bundled-tests',
  enforce: 'pre',
  async load(id) {
    if (!id.endsWith('.test.ts')) return null;
    const file = join(BUNDLES, `${relative(TESTS, id).replaceAll(/\W/g, '-')}.mjs`);
    const own = `${file}.${process.pid}`;
    const { metafile } = await build({
      metafile: true,
      entryPoints: [id],
      outfile: own,
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      target: 'node20',
      logLevel: 'error',
      define: {
        'import.meta.url': JSON.stringify(pathToFileURL(id).href),
        'import.meta.dirname': JSON.stringify(dirname(id)),
      },
    });
    for (const input of Object.keys(metafile.inputs)) this.addWatchFile(resolve(input));
    // Other test runners may write the same file now.
    await rename(own, file);
    return `import ${JSON.stringify(file)};`;
  },
};
