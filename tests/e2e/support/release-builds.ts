import { existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';
import type { buildLibrary } from '../../../scripts/package/build-library.mjs';
import { cachedBuild, type Builder } from '../../support/release-cache.ts';
import type { Version } from '../../support/releases.ts';

export { hasReleases } from '../../support/release-sources.ts';

/** Copies a build of a release into `outDir`. */
async function copyBuild(version: Version, part: string, outDir: string, builder: Builder): Promise<void> {
  const cached = await cachedBuild(version, { part, recipeFiles: [import.meta.filename], builder });
  await cp(cached, outDir, { recursive: true });
}

const withOwnConfig: Builder = (root, outDir) =>
  build({ root, logLevel: 'warn', build: { outDir, emptyOutDir: true, sourcemap: false } });

const PAGE_BUILDERS = {
  '0.0.1': (root, outDir) =>
    build({
      root,
      configFile: false,
      logLevel: 'warn',
      worker: { format: 'es' },
      build: { target: 'es2022', outDir, emptyOutDir: true, sourcemap: false },
    }),
  '0.3.0': withOwnConfig,
  '0.4.0': withOwnConfig,
  '0.5.0': withOwnConfig,
  '0.6.0': withOwnConfig,
  '0.7.0': withOwnConfig,
  '0.8.0': withOwnConfig,
  '0.9.0': withOwnConfig,
  '1.0.0': withOwnConfig,
} satisfies Partial<Record<Version, Builder>>;

/** Builds the page of an earlier release. */
export function buildReleasePage(version: keyof typeof PAGE_BUILDERS, outDir: string): Promise<void> {
  return copyBuild(version, 'page', outDir, PAGE_BUILDERS[version]);
}

/** Builds `index.js`, `worker.js` and the other modules of an earlier release. */
export function buildReleaseLibrary(version: Exclude<Version, '0.0.1'>, outDir: string): Promise<void> {
  return copyBuild(version, 'library', outDir, async (root, folder) => {
    // Releases before 0.5.0 have all scripts in one folder.
    const scripts = existsSync(join(root, 'scripts/package')) ? 'scripts/package' : 'scripts';
    const script = pathToFileURL(join(root, scripts, 'build-library.mjs')).href;
    await ((await import(script)) as { buildLibrary: typeof buildLibrary }).buildLibrary(folder);
  });
}
