import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import type { Plugin } from 'vite';
import { ROOT } from '../setup/setup.mjs';

const SERVICE_WORKER = join(ROOT, 'src/lab/site/service-worker.ts');
/** Files of `public/` that index.html loads. Their names have no hashes. */
const UNHASHED = /(?<=\b(?:href|src)="\.\/)[\w-][\w.-]*(?=")/g;

/**
 * Completes a build so that it works offline: `sw.js` is the service worker, and `build.json` lists the files that the
 * page may load, with their hashes. docs/decisions/lab.md has the design.
 */
export function offlineBuild(): Plugin {
  return {
    name: 'tabraft-offline',
    apply: 'build',
    writeBundle: {
      order: 'post',
      async handler({ dir }, bundle) {
        if (dir === undefined) throw new Error('The build has no folder');
        await writeList(dir, Object.keys(bundle));
        await writeServiceWorker(dir);
      },
    },
  };
}

/** `built`: the files of this build. The folder also has some of former ones. */
async function writeList(dir: string, built: readonly string[]): Promise<void> {
  const index = join(dir, 'index.html');
  const files: Record<string, string> = {};
  for (const name of built.filter((one) => one.startsWith('assets/') && !one.endsWith('.map')).sort())
    files[name] = integrityOf(await readFile(join(dir, name)));

  let html = await readFile(index, 'utf8');
  for (const name of new Set(html.match(UNHASHED))) {
    const content = await readFile(join(dir, name));
    const address = `${name}?${shortHash(content)}`;
    files[address] = integrityOf(content);
    html = html.replaceAll(`"./${name}"`, `"./${address}"`);
  }
  const build = shortHash(html + JSON.stringify(files));
  await writeFile(index, html.replace('<html ', `<html data-build="${build}" `));
  await writeFile(join(dir, 'build.json'), JSON.stringify({ build, files }, null, 1));
}

async function writeServiceWorker(dir: string): Promise<void> {
  const bundle = await rolldown({
    input: SERVICE_WORKER,
    platform: 'browser',
    checks: { bundlerTimings: false },
  });
  await bundle.write({ file: join(dir, 'sw.js'), format: 'iife', minify: true });
  await bundle.close();
}

function integrityOf(content: Buffer): string {
  return `sha256-${createHash('sha256').update(content).digest('base64')}`;
}

function shortHash(content: Buffer | string): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 8);
}
