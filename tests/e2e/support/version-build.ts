import { cp, mkdtemp, rm } from 'node:fs/promises';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { ROOT } from './fixtures.ts';

/** The folder of each version that this process has built. */
const builds = new Map<string, string>();

/** Puts the page as a release of this version would be in place of what the folder has. */
export async function buildVersion(version: string, outDir: string): Promise<void> {
  const built = builds.get(version) ?? (await buildOnce(version));
  await rm(outDir, { recursive: true, force: true });
  await cp(built, outDir, { recursive: true });
}

async function buildOnce(version: string): Promise<string> {
  const outDir = await mkdtemp(join(tmpdir(), 'tabraft-version-'));
  process.once('exit', () => rmSync(outDir, { recursive: true }));
  await build({
    root: ROOT,
    logLevel: 'warn',
    plugins: [
      {
        name: 'other-version',
        enforce: 'pre',
        transform: {
          filter: { id: /\/package\.json$/ },
          handler: (code) => ({
            code: code.replace(/"version": "[^"]+"/, `"version": "${version}"`),
            map: null,
          }),
        },
      },
    ],
    build: { outDir, emptyOutDir: true, sourcemap: false },
  });
  builds.set(version, outDir);
  return outDir;
}
