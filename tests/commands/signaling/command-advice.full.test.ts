import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { changedCommandLine } from '../../../src/cli/common/start-options.ts';
import { shellWord } from '../../../src/shared/text/shell.mjs';
import { adviceIn, wordsOf } from '../../support/advice.ts';
import { serveFolder } from '../../support/served-folder.ts';

// Each test runs the command that an error advises, and expects the app.

const TSX = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;
const COMMAND = resolve('src/cli/commands/tabraft.ts');

/** A project whose only file is its app's page. */
async function projectWith(page: string): Promise<string> {
  const project = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(project, { recursive: true }));
  await mkdir(dirname(join(project, page)), { recursive: true });
  await writeFile(join(project, page), 'the app');
  return project;
}

/** Returns the page that the command serves, or else its error. */
async function run(project: string, line: string): Promise<string> {
  const env = { ...process.env, npm_command: 'exec' };
  const child = spawn(process.execPath, ['--import', TSX, COMMAND, ...wordsOf(line)], { cwd: project, env });
  const closed = once(child, 'close');
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  await Promise.race([once(child.stdout, 'readable'), closed]);
  const [url] = /http:\S+/.exec(String(child.stdout.read())) ?? [];
  const page = url === undefined ? null : await (await fetch(url)).text();
  if (page !== null) child.kill();
  child.stdout.resume();
  await closed;
  return page ?? errors.trim();
}

const commandIn = (error: string): string => adviceIn(error, /as in npx --no-install tabraft (.+)$/);

test('the command suggested when the port is in use keeps the other options', async () => {
  const project = await projectWith('my $build/index.html');
  const { port } = await serveFolder('an app');
  const advised = commandIn(await run(project, `--serve 'my $build' --origin "*" --port ${port}`));
  expect(advised).toBe(`--serve ${shellWord('my $build')} --origin ${shellWord('*')} --port 5174`);
  // Another program of this machine may have the advised port.
  expect(await run(project, advised.replace('5174', '0'))).toBe('the app');
});

test('the command suggested when the STUN port is in use keeps its address and the other options', async () => {
  const project = await projectWith('dist/index.html');
  const taken = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => void taken.close());
  await once(taken, 'listening');
  const line = `--serve dist --port 0 --stun 127.0.0.1:${taken.address().port}`;
  const advised = commandIn(await run(project, line));
  expect(advised).toBe('--serve dist --port 0 --stun 127.0.0.1:3480');
  expect(await run(project, advised.replace('3480', '0'))).toBe('the app');
});

test('the command suggested for a folder without index.html serves the build folder', async () => {
  const project = await projectWith('dist/index.html');
  expect(await run(project, commandIn(await run(project, '--serve . --port 0')))).toBe('the app');
});

test('the command that has just failed is never suggested', async () => {
  const project = await projectWith('dist/browser/index.html');
  expect(await run(project, '--serve dist --port 0')).toBe(
    "dist has no index.html: specify the app's build folder",
  );
});

test('a suggested command contains no secrets', () => {
  const args = ['--turn-secret=north', '--redis', 'redis://:south@10.0.0.5', '--no-relay', '--stun'];
  expect(changedCommandLine('start', args, '--port 5174')).toBe(
    'npm start -- --turn-secret SECRET --redis URL --no-relay --stun --port 5174',
  );
});
