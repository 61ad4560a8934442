import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transform } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { buildLibrary } from '../../../scripts/package/build-library.mjs';

/** Safari parses both only from 16.4. A build cannot rewrite a lookbehind. */
const STATIC_BLOCK_OR_LOOKBEHIND = /\bstatic\s*\{|\(\?<[=!]/g;

test('the built library has no syntax that Safari 16.0 lacks, and no import that a bundler would rewrite', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await buildLibrary(folder);
  const scripts = (await readdir(folder)).filter((name) => name.endsWith('.js'));
  expect(scripts).toEqual(expect.arrayContaining(['index.js', 'guest.js', 'actions.js', 'worker.js']));
  for (const name of scripts) {
    // This removes the comments, which may name such syntax.
    const { code } = await transform(await readFile(join(folder, name), 'utf8'), { minifyWhitespace: true });
    expect(code.match(STATIC_BLOCK_OR_LOOKBEHIND), name).toBeNull();
  }
  const worker = await readFile(join(folder, 'worker.js'), 'utf8');
  const imports = worker.match(/\bimport\((?:\s*\/\*.*?\*\/)*/g);
  expect(imports).toEqual([expect.stringMatching(/@vite-ignore.*webpackIgnore: true/s)]);
});
