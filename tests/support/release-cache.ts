import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { withSources } from './release-sources.ts';
import { RELEASE_COMMITS, type Version } from './releases.ts';

const CACHE = join(ROOT, 'node_modules/.cache/tabraft/releases');

/** Builds the sources in `root` into `outDir`. */
export type Builder = (root: string, outDir: string) => Promise<unknown>;

interface Recipe {
  readonly part: string;
  /** The files that define `builder`. */
  readonly recipeFiles: readonly string[];
  readonly builder: Builder;
}

/**
 * Returns the folder with a build of a release. Only the first caller builds it. A build depends on its commit, on
 * today's packages and on its recipe.
 */
export async function cachedBuild(version: Version, { part, recipeFiles, builder }: Recipe): Promise<string> {
  const hash = createHash('sha256');
  for (const file of [join(ROOT, 'package-lock.json'), ...recipeFiles]) hash.update(await readFile(file));

  const cached = join(CACHE, `${RELEASE_COMMITS[version]}-${part}-${hash.digest('hex').slice(0, 12)}`);
  if (existsSync(cached)) return cached;
  await mkdir(CACHE, { recursive: true });
  const unfinished = await mkdtemp(`${cached}.`);
  try {
    await withSources(version, (root) => builder(root, unfinished));
    await rename(unfinished, cached);
  } catch (error) {
    await rm(unfinished, { recursive: true, force: true });
    // Another worker may have finished the same build first.
    if (!existsSync(cached)) throw error;
  }
  return cached;
}
