import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { waitsFor } from '../../../src/cli/common/npm-shell.mjs';
import { ROOT } from '../../../scripts/setup/setup.mjs';

test.each([
  ['tabraft', true],
  ['"tabraft"', true],
  ['tabraft --serve dist > log 2>&1', true],
  ['vite build && PORT=80 tabraft --serve dist', true],
  ['tabraft --serve dist &', false],
  ['tabraft --serve dist & sleep 1', false],
  ['pm2 start tabraft', false],
  ['tabraft-deploy', false],
  ['', false],
])('the check whether the npm script %j waits for the server returns %s', (script, expected) => {
  expect(waitsFor(script, 'tabraft')).toBe(expected);
});

/** An app whose command `tabraft` runs the sources. */
async function createApp(): Promise<string> {
  const app = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(app, { recursive: true }));
  await mkdir(join(app, 'node_modules/.bin'), { recursive: true });
  await writeFile(join(app, 'index.html'), 'the page');
  await writeFile(join(app, 'package.json'), '{"scripts":{"start":"tabraft"}}');
  const command = `cd "${ROOT}" && exec "${process.execPath}" --import tsx src/cli/commands/tabraft.ts "$@"`;
  await writeFile(join(app, 'node_modules/.bin/tabraft'), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
  return app;
}

test.skipIf(process.platform === 'win32').each([
  ['npx', ['tabraft']],
  ['npm', ['start', '--']],
])('the server stops when %s gets SIGTERM', async (command, args) => {
  const app = await createApp();
  // `npm test` sets variables that would make this npm work on the project.
  const inherited = Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name));
  const env = {
    ...Object.fromEntries(inherited),
    npm_config_offline: 'true',
    npm_config_update_notifier: 'false',
  };
  const child = spawn(command, [...args, '--serve', app, '--port', '0'], { cwd: app, env, detached: true });
  // The output closes only when all processes have ended, the server too.
  let hasEnded = false;
  const ended = once(child, 'close').then(() => (hasEnded = true));
  onTestFinished(() => {
    if (!hasEnded && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => (output += String(chunk)));
  await expect.poll(() => output, { timeout: 240_000 }).toContain('Ctrl-C stops the server');

  child.kill('SIGTERM');
  await ended;
  expect(output).toContain('Stopping.');
});
