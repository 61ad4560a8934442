import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { rowOf, type Benchmark } from './benchmark.ts';

interface Sizes {
  readonly parts: readonly { readonly part: string; readonly gzip: number }[];
}

const KB = 1024;
const APP_PARTS = ['library', 'library worker'];

export const size: Benchmark = {
  name: 'size',
  about: 'the JavaScript that the lab’s page loads first, and that the library adds to an app',
  note: 'Each file is minified and compressed with gzip. `npm run size` fails if a part exceeds its limit in `scripts/size.mjs`.',
  importsSources: true,
  run: async () => {
    // The script fails if a size is over its limit, but prints the sizes all the same.
    const command = [join(ROOT, 'scripts/size.mjs'), '--json'];
    const { stdout } = await promisify(execFile)(process.execPath, command).catch((error: unknown) => {
      if (error instanceof Error && 'stdout' in error && error.stdout !== '')
        return { stdout: String(error.stdout) };
      throw error;
    });
    const { parts } = JSON.parse(stdout) as Sizes;
    const appBytes = parts.reduce((sum, { part, gzip }) => sum + (APP_PARTS.includes(part) ? gzip : 0), 0);
    const app = rowOf('size', {
      figure: 'library and worker together',
      unit: 'KB',
      values: [appBytes / KB],
    });
    const rows = parts.map(({ part, gzip }) =>
      rowOf('size', { figure: part, unit: 'KB', values: [gzip / KB] }),
    );
    return [...rows, app];
  },
};
