// Builds `tabraft/testing` and `tabraft/playwright`, and the two scripts that `tabraft/playwright` loads into the
// browser.

import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { builtLibrary } from './build-library.mjs';
import { ROOT } from '../setup/setup.mjs';

const COMMON = {
  checks: { pluginTimings: false },
  // The kits import a few names from the library's seam, and must not get a second library with them.
  treeshake: { moduleSideEffects: (id) => id.includes('node_modules') },
};

/** `external` are the packages that are installed beside this one. `options` are those of rolldown's output. */
export async function buildKits(outDir, external, options) {
  const bundle = await rolldown({
    ...COMMON,
    input: {
      testing: join(ROOT, 'src/rooms/test-kits/index.ts'),
      playwright: join(ROOT, 'src/rooms/test-kits/playwright/index.ts'),
    },
    platform: 'node',
    external,
    plugins: [builtLibrary()],
  });
  await bundle.write({ dir: outDir, format: 'esm', chunkFileNames: 'shared/kits-[hash].js', ...options });
  await bundle.close();
  await buildKitScripts(join(outDir, 'playwright'));
}

/** Returns the paths of the page's script and of the worker. */
export async function buildKitScripts(outDir, plugins = []) {
  const build = async (source, name, format) => {
    const input = join(ROOT, 'src/rooms/test-kits/playwright', source);
    const bundle = await rolldown({ ...COMMON, input, platform: 'browser', plugins });
    const file = join(outDir, name);
    await bundle.write({ file, format, codeSplitting: false, minify: true });
    await bundle.close();
    return file;
  };
  return {
    page: await build('page-script.ts', 'page.js', 'iife'),
    worker: await build('worker.ts', 'worker.js', 'esm'),
  };
}
