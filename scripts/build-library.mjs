// Builds the part of the package that runs in browsers: lib/index.js and lib/worker.js. Each file is complete, so
// that a page can load it from any server without a bundler.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';
import { ROOT } from './setup.mjs';

/** The path of the worker in src/cluster/browser/find-worker.ts, and its path in the package. */
const WORKER = { source: '../../node/worker.ts', built: './worker.js' };

const FILES = [
  { file: 'index.js', source: 'src/cluster/index.ts', minify: false },
  // The worker is minified because many bundlers copy it unchanged.
  { file: 'worker.js', source: 'src/node/worker.ts', minify: true },
];

/** `minifyAll`: also minifies `index.js`, as an app's bundler does. */
export async function buildLibrary(outDir, { minifyAll = false } = {}) {
  const packages = new Set();
  for (const { file, source, minify } of FILES) {
    const bundle = await rolldown({
      ...{ input: join(ROOT, source), platform: 'browser', checks: { pluginTimings: false } },
      plugins: [builtWorker()],
    });
    const { output } = await bundle.write({
      ...{ file: join(outDir, file), format: 'esm', codeSplitting: false, sourcemap: true },
      minify: minify || minifyAll,
    });
    await bundle.close();
    for (const id of output[0].moduleIds) if (id.includes('node_modules')) packages.add(packageOf(id));
  }
  // Apps start the worker and do not import it. Without a declaration, TypeScript would still refuse its name.
  await writeFile(join(outDir, 'worker.d.ts'), 'export {};\n');
  await writeFile(join(outDir, 'licenses.md'), licences([...packages].sort()));
}

function builtWorker() {
  return {
    name: 'built-worker',
    transform: {
      filter: { id: /\/src\/cluster\/browser\/find-worker\.ts$/ },
      handler(code) {
        if (!code.includes(`'${WORKER.source}'`))
          throw new Error(`find-worker.ts does not name ${WORKER.source}`);
        return { code: code.replace(`'${WORKER.source}'`, `'${WORKER.built}'`), map: null };
      },
    },
  };
}

/** Returns the folder of the package that a file belongs to. */
function packageOf(file) {
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json')) || nameOf(folder) === undefined) folder = dirname(folder);
  return folder;
}

function nameOf(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).name;
}

/** Collects the licences of the packages that are built in, because most require it. */
function licences(folders) {
  const texts = folders.map((folder) => {
    const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    if (file === undefined) throw new Error(`${folder} has no licence`);
    return `## ${nameOf(folder)}\n\n${readFileSync(join(folder, file), 'utf8').trim()}\n`;
  });
  return ['# Licences of packages that index.js and worker.js contain\n', ...texts].join('\n');
}
