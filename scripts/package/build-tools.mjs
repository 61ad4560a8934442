// Prepares the tools of src/cli/commands for the installed package, which has no sources and no Vite.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildTimeline } from './build-timeline.mjs';
import { ROOT } from '../setup/setup.mjs';

/** Makes the tools name the package's commands and manual instead of a checkout's. */
export function packageHome() {
  return {
    name: 'package-home',
    resolveId: {
      order: 'pre',
      handler: (source) =>
        source.endsWith('/home/checkout.ts') ? join(ROOT, 'src/cli/commands/home/package.ts') : null,
    },
  };
}

/** Writes the timeline for `tabraft monitor --format html`. Returns the files that it contains. */
export async function writeTimeline(outDir) {
  const { moduleIds, ...timeline } = await buildTimeline();
  await writeFile(join(outDir, 'timeline.json'), JSON.stringify(timeline));
  return moduleIds;
}
