import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { WITHOUT_WEBRTC } from '../../tools/compare/without-webrtc.ts';
import { cachedBuild, type Builder } from './release-cache.ts';
import type { Version } from './releases.ts';

/** Bundles and imports the module `entry`, whose paths are relative to the root of a release's sources. */
export async function importRelease(version: Version, entry: string): Promise<unknown> {
  const builder: Builder = (resolveDir, outDir) =>
    build({
      stdin: { contents: entry, resolveDir },
      plugins: [WITHOUT_WEBRTC],
      bundle: true,
      format: 'esm',
      outfile: join(outDir, 'code.js'),
    });
  const part = createHash('sha256').update(entry).digest('hex').slice(0, 8);
  const recipeFiles = [fileURLToPath(import.meta.url), join(ROOT, 'tools/compare/without-webrtc.ts')];
  const folder = await cachedBuild(version, { part, recipeFiles, builder });
  const code = await readFile(join(folder, 'code.js'), 'base64');
  return import(`data:text/javascript;base64,${code}`);
}
