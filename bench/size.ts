import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../scripts/setup.mjs';
import { rowOf, type Benchmark } from './benchmark.ts';

interface Sizes {
  readonly parts: readonly { readonly part: string; readonly gzip: number; readonly limit: number }[];
}

const KB = 1024;
const APP_PARTS = ['library', 'library worker'];
const APP_TARGET_KB = 110;

export const size: Benchmark = {
  name: 'size',
  about: 'JavaScript that the lab’s page loads at first, and what an app gets of the library, compressed',
  recordedIn: 'scripts/size.mjs',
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
      target: { bound: 'at most', limit: APP_TARGET_KB, of: 'value' },
    });
    const rows = parts.map(({ part, gzip, limit }) =>
      rowOf('size', {
        figure: part,
        unit: 'KB',
        values: [gzip / KB],
        target: { bound: 'at most', limit: limit / KB, of: 'value' },
      }),
    );
    return [...rows, app];
  },
};
