import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';
import { ROOT } from '../../scripts/setup/setup.mjs';
import tabraft from '../../src/rooms/library/bindings/vite.ts';

const HERE = join(ROOT, 'tools/bench');
const ENTRIES = ['src/rooms/library/index.ts', 'src/rooms/library/actions/index.ts'];

/** Builds the page from the sources in `root`, because dist/ may be older. */
export async function buildProduct(root: string, outDir: string): Promise<void> {
  await build({ root, logLevel: 'error', build: { outDir, emptyOutDir: true, sourcemap: false } });
}

/**
 * `baseline`: tabs without Raft. `app`: tabs of an app that has nothing but the library. `uplink`: an app that transfers megabytes.
 * `interfaces`: an app with members, guests and React.
 */
export type BenchPage = 'baseline' | 'app' | 'uplink' | 'interfaces';

/** The page is always this checkout's. It gets the library from the sources in `root`. */
export async function buildPage(root: string, page: BenchPage, outDir: string): Promise<void> {
  const alias = ENTRIES.map((path) => ({
    find: `../../../${path}`,
    replacement: join(root, path),
  }));
  await build({
    root: join(HERE, page),
    configFile: false,
    logLevel: 'error',
    resolve: { alias },
    // An earlier library may lack calls that only other benchmarks use.
    build: {
      outDir,
      emptyOutDir: true,
      target: 'es2022',
      rolldownOptions: { shimMissingExports: root !== ROOT },
    },
    worker: { format: 'es' },
  });
}

/** The Vite plugin of the sources in `root`. */
export async function pluginOf(root: string): Promise<ReturnType<typeof tabraft>> {
  if (root === ROOT) return tabraft();
  const url = pathToFileURL(join(root, 'src/rooms/library/bindings/vite.ts')).href;
  return ((await import(url)) as { default: typeof tabraft }).default();
}

/** Builds the script that a page runs during a measurement, and returns its text. */
export async function buildLoad(): Promise<string> {
  const built = await build({
    root: join(HERE, 'load'),
    configFile: false,
    logLevel: 'error',
    build: {
      write: false,
      target: 'es2022',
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
