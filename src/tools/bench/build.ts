import { join } from 'node:path';
import { build } from 'vite';
import { ROOT } from '../../../scripts/setup.mjs';

const HERE = join(ROOT, 'src/tools/bench');

/** Builds the page from the current sources, because dist/ may be older. */
export async function buildProduct(outDir: string): Promise<void> {
  await build({ root: ROOT, logLevel: 'error', build: { outDir, emptyOutDir: true, sourcemap: false } });
}

/** `floor`: tabs without Raft. `app`: tabs of an app that has nothing but the library. */
export type BenchPage = 'floor' | 'app';

export async function buildPage(page: BenchPage, outDir: string): Promise<void> {
  await build({
    ...{ root: join(HERE, page), configFile: false, logLevel: 'error' },
    build: { outDir, emptyOutDir: true, target: 'es2022' },
    worker: { format: 'es' },
  });
}

/** Builds the script that a page runs during a measurement, and returns its text. */
export async function buildLoad(): Promise<string> {
  const built = await build({
    ...{ root: join(HERE, 'load'), configFile: false, logLevel: 'error' },
    build: {
      ...{ write: false, target: 'es2022' },
      lib: { entry: 'page.ts', formats: ['iife'], name: 'benchScript' },
    },
  });
  const outputs = (Array.isArray(built) ? built : [built]).flatMap((one) =>
    'output' in one ? one.output : [],
  );
  const chunk = outputs.find((output) => output.type === 'chunk');
  if (chunk === undefined) throw new Error('Vite has made no script of page.ts.');
  return chunk.code;
}
