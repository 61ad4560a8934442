import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build, type BuildOptions } from 'esbuild';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { messageOf } from '../../src/core/common/error-text.ts';
import { extract, type Commit } from '../bench/earlier.ts';
import { hashOf, type Cache } from './cache.ts';
import { WITHOUT_WEBRTC } from './without-webrtc.ts';

/** A bundle in the cache. Equal code has equal hashes, whichever commit it comes from. */
export interface Bundle {
  readonly file: string;
  readonly hash: string;
}

const PLAY_FOLDER = join(ROOT, 'tools/compare/play');

/** Bundles the apps, rooms and conditions. */
export async function bundlePlayer(cache: Cache): Promise<Bundle> {
  const entryPoints = [join(PLAY_FOLDER, 'process.ts')];
  return store(cache, await bundle(ROOT, { entryPoints, platform: 'node', minifyWhitespace: true }));
}

/** Bundles the library and the simulator of the working tree. */
export async function bundleWorkingTree(cache: Cache): Promise<Bundle> {
  return store(cache, await bundleRelease(ROOT));
}

/**
 * Bundles the library and the simulator of a commit, unless the cache has them. Each version runs in its own simulator,
 * which matches its internal interfaces. The sources are bundled directly, because the public test kit hides the
 * devices.
 */
export async function bundleCommit(cache: Cache, commit: Commit): Promise<Bundle> {
  const packages = readFileSync(join(ROOT, 'package-lock.json'), 'utf8');
  const name = `commit-${hashOf(commit.hash, releaseEntry(), packages)}.mjs`;
  let code = cache.read(name);
  if (code === null) {
    const folder = mkdtempSync(join(tmpdir(), 'tabraft-compare-'));
    try {
      extract(commit, join(folder, 'sources'));
      code = await bundleRelease(join(folder, 'sources'));
    } catch (cause) {
      throw new Error(`${commit.name} does not build.\n${messageOf(cause)}`, { cause });
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
    cache.write(name, code);
  }
  return { file: cache.pathOf(name), hash: hashOf(code) };
}

/** The text of `release.ts`, with paths that are relative to a checkout's root. */
function releaseEntry(): string {
  return readFileSync(join(PLAY_FOLDER, 'release.ts'), 'utf8').replaceAll("'../../../", "'./");
}

function bundleRelease(root: string): Promise<string> {
  return bundle(root, { stdin: { contents: releaseEntry(), resolveDir: root }, plugins: [WITHOUT_WEBRTC] });
}

async function bundle(root: string, options: BuildOptions): Promise<string> {
  const { outputFiles } = await build({
    ...options,
    // The code contains the paths of its sources. These two options make them the same in every checkout.
    absWorkingDir: root,
    preserveSymlinks: true,
    bundle: true,
    format: 'esm',
    logLevel: 'silent',
    write: false,
  });
  return outputFiles.map(({ text }) => text).join('');
}

function store(cache: Cache, code: string): Bundle {
  const hash = hashOf(code);
  cache.write(`${hash}.mjs`, code);
  return { file: cache.pathOf(`${hash}.mjs`), hash };
}
