import { existsSync, statSync } from 'node:fs';
import { readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Plugin } from 'vite';

/** Tabs that were opened before a build load some of their files only later. */
const KEPT_MS = 7 * 24 * 3_600_000;
const KEPT_FILES = 200;
const NPM_IGNORE = '.npmignore';

/**
 * Keeps the hashed files of `assets/` that tabs of former builds may still load. Each stays for a week after the first
 * build without it. The folder is never emptied, so that nothing is missing while a build is being written. An
 * `.npmignore` keeps those files out of the package.
 */
export function keepFormerBuilds(): Plugin {
  return {
    name: 'tabraft-former-builds',
    apply: 'build',
    config: ({ build }) => ({ build: { emptyOutDir: build?.emptyOutDir ?? false } }),
    writeBundle: {
      order: 'pre',
      async handler({ dir }, bundle) {
        if (dir === undefined) throw new Error('The build has no folder');
        const assets = join(dir, 'assets');
        const isOld = (name: string): boolean => !Object.hasOwn(bundle, `assets/${name}`);
        const old = (await readdir(assets)).filter((name) => name !== NPM_IGNORE && isOld(name));
        await retire(
          assets,
          (await lastBuild(dir)).filter((name) => old.includes(name)),
        );
        await removeLongRetired(assets, old);
        await writeFile(join(assets, NPM_IGNORE), old.map((name) => `/${name}\n`).join(''));
      },
    },
  };
}

/** The files of the build that was in the folder before, as `offline-build.ts` has listed them. */
async function lastBuild(dir: string): Promise<string[]> {
  const list = join(dir, 'build.json');
  if (!existsSync(list)) return []; // the first build here
  const text = await readFile(list, 'utf8');
  // An interrupted build may have left a part of the list. The names in that part are still valid.
  return [...text.matchAll(/"assets\/([^"]+)"/g)].map(([, name = '']) => name);
}

/** The modification time of a retired file says when it was retired. */
async function retire(folder: string, names: readonly string[]): Promise<void> {
  const now = new Date();
  for (const name of names) await utimes(join(folder, name), now, now);
}

async function removeLongRetired(folder: string, names: readonly string[]): Promise<void> {
  // Another build that runs at the same time may have removed a file already.
  const files = names.map((name) => ({
    name,
    retiredAt: statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0,
  }));
  files.sort((a, b) => b.retiredAt - a.retiredAt);
  const isKept = ({ name, retiredAt }: (typeof files)[number], at: number): boolean =>
    !name.endsWith('.map') && at < KEPT_FILES && Date.now() - retiredAt < KEPT_MS;
  for (const [at, file] of files.entries())
    if (!isKept(file, at)) await rm(join(folder, file.name), { force: true });
}
