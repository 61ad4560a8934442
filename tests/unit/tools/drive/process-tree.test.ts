import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { AS_TREE, killTree } from '../../../../src/tools/drive/process-tree.ts';

const GRANDCHILD = `console.log('runs'); setTimeout(() => console.log('has survived'), 60_000);`;
const CHILD = `child_process.spawn(process.execPath, ['-e', ${JSON.stringify(GRANDCHILD)}], { stdio: 'inherit' });`;

test('a child ends together with its own children', async () => {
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
