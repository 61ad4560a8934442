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

/** Builds the lab of an earlier release. */
export function buildReleasePage(version: Version, outDir: string): Promise<void> {
  return copyBuild(version, 'page', outDir, (root, folder) =>
    build({ root, logLevel: 'warn', build: { outDir: folder, emptyOutDir: true, sourcemap: false } }),
  );
}

/** Builds `index.js`, `worker.js` and the other modules of an earlier release. */
export function buildReleaseLibrary(version: Version, outDir: string): Promise<void> {
  return copyBuild(version, 'library', outDir, async (root, folder) => {
    const script = pathToFileURL(join(root, 'scripts/package/build-library.mjs')).href;
    await ((await import(script)) as { buildLibrary: typeof buildLibrary }).buildLibrary(folder);
  });
}
