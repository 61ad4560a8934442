import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { keepFormerBuilds } from '../../../scripts/page/former-builds.ts';

const DAY_MS = 24 * 3_600_000;

let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'tabraft-builds-'));
  await mkdir(join(dir, 'assets'));
});

afterEach(() => rm(dir, { recursive: true }));

async function write(name: string, ageMs = 0): Promise<void> {
  const time = new Date(Date.now() - ageMs);
  await writeFile(join(dir, 'assets', name), name);
  await utimes(join(dir, 'assets', name), time, time);
}

/** Writes one build as Vite does, over what is there. Returns the files that are there then. */
async function build(...names: string[]): Promise<string[]> {
  for (const name of names) await write(name);
  const paths = names.map((name) => `assets/${name}`);
  const { writeBundle } = keepFormerBuilds();
  const { handler } = writeBundle as unknown as {
    handler: (options: { dir: string }, bundle: object) => Promise<void>;
  };
  await handler({ dir }, Object.fromEntries(paths.map((path) => [path, {}])));
  await writeFile(
    join(dir, 'build.json'),
    JSON.stringify({ files: Object.fromEntries(paths.map((path) => [path, 'hash'])) }),
  );
  return (await readdir(join(dir, 'assets'))).filter((name) => name !== '.npmignore').sort();
}

test('assets that old tabs may still load are kept for a week after their build is replaced', async () => {
  await build('worker-1.js', 'worker-1.js.map', 'same.js');
  // The build was in use for a year.
  await write('worker-1.js', 365 * DAY_MS);
  expect(await build('worker-2.js', 'same.js')).toEqual(['same.js', 'worker-1.js', 'worker-2.js']);
  expect(await build('worker-3.js', 'same.js')).toEqual([
    'same.js',
    'worker-1.js',
    'worker-2.js',
    'worker-3.js',
  ]);
  // A build that was interrupted has left half a list.
  await writeFile(join(dir, 'build.json'), '{"files":{"assets/worker-3.js":"hash","assets/sa');
  await write('worker-1.js', 8 * DAY_MS);
  expect(await build('worker-3.js', 'same.js')).toEqual(['same.js', 'worker-2.js', 'worker-3.js']);
});

test('the package excludes files from previous builds', async () => {
  await build('worker-1.js', 'same.js');
  await build('worker-2.js', 'same.js');
  await build('worker-1.js', 'same.js');
  expect(await readFile(join(dir, 'assets/.npmignore'), 'utf8')).toBe('/worker-2.js\n');
});

test('two builds can remove the same old files at the same time', async () => {
  for (let number = 0; number < 30; number += 1) await write(`old-${number}.js.map`);
  expect(await Promise.all([build('new.js'), build('new.js')])).toEqual([['new.js'], ['new.js']]);
});
