// Bundles the timeline of the lab's page for the file that `monitor --format html` writes.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'vite';
import { ROOT } from '../setup/setup.mjs';
import { hasSideEffects } from './side-effects.mjs';

/** Returns one script, its style, and the files that the script contains. */
export async function buildTimeline() {
  const result = await build({
    configFile: false,
    root: ROOT,
    logLevel: 'error',
    // Vite does not replace this value in a library build, but this page needs it.
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      write: false,
      target: 'es2022',
      rolldownOptions: { treeshake: { moduleSideEffects: hasSideEffects } },
      lib: {
        entry: join(ROOT, 'src/lab/inspect/timeline/file.ts'),
        formats: ['iife'],
        name: 'tabraftTrace',
      },
    },
  });
  const outputs = Array.isArray(result) ? result.flatMap(({ output }) => output) : [];
  const chunk = outputs.find((output) => output.type === 'chunk');
  if (chunk === undefined)
    throw new Error('The page’s script could not be built: run npm ci, and try again.');
  const style = await readFile(join(ROOT, 'src/lab/common/look/theme.css'), 'utf8');
  return { script: chunk.code, style, moduleIds: chunk.moduleIds };
}
