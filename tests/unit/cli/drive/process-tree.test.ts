import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AS_TREE, killTree } from '../../../../src/cli/drive/process-tree.ts';

const GRANDCHILD = `console.log('runs'); setTimeout(() => console.log('has survived'), 60_000);`;
const CHILD = `child_process.spawn(process.execPath, ['-e', ${JSON.stringify(GRANDCHILD)}], { stdio: 'inherit' });`;

test('killing a child process also kills its children', async () => {
  const child = spawn(process.execPath, ['-e', CHILD], AS_TREE);
  let printed = '';
  child.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString()));
  await once(child.stdout, 'data');
  expect(killTree(child, 'SIGKILL')).toBe(true);
  // The pipe closes only when the grandchild has ended too.
  await once(child, 'close');
  expect(printed).toBe('runs\n');
  expect(killTree(child, 'SIGKILL')).toBe(false);
});

test.skipIf(process.platform === 'win32')(
  'taskkill is used on Windows, and the child is killed even if taskkill fails',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, 'taskkill'), '#!/bin/sh\necho "$@" >"$0.args"\nexit 1\n', { mode: 0o755 });
    const child = spawn(process.execPath, ['-e', GRANDCHILD]);
    const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'win32' });
    vi.stubEnv('PATH', folder);
    try {
      killTree(child, 'SIGKILL');
    } finally {
      Object.defineProperty(process, 'platform', { value: platform });
      vi.unstubAllEnvs();
    }
    expect(await once(child, 'exit')).toEqual([null, 'SIGTERM']);
    expect(await readFile(join(folder, 'taskkill.args'), 'utf8')).toBe(`/pid ${child.pid} /T /F\n`);
  },
);
