import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';

const testOf = (name: string, source: string): string => `
  import { test } from 'vitest';
  import { value } from './${source}.ts';
  test('runs', () => console.log('${name} saw ' + value));`;

const PROJECT = {
  'package.json': '{ "type": "module" }',
  'vitest.config.ts': `
    import { bundledTests } from ${JSON.stringify(join(ROOT, 'tests/sim/support/bundled-tests.ts'))};
    const projectOf = (name, ...plugins) => ({ plugins, test: { name, include: ['*.' + name + '.test.ts'] } });
    export default { test: { projects: [projectOf('node'), projectOf('long'), projectOf('heavy', bundledTests)] } };`,
  'changing.ts': 'export const value = (;',
  'between.ts': `export { value } from './changing.ts';`,
  'constant.ts': 'export const value = 0;',
  'a.node.test.ts': testOf('quick', 'constant'),
  'b.long.test.ts': testOf('long', 'between'),
  'c.heavy.test.ts': testOf('heavy', 'between'),
  'd.long.test.ts': testOf('unaffected', 'constant'),
};

test('test:watch starts with the quick files, and runs the slow ones that a change affects', async ({
  onTestFinished,
}) => {
  const cwd = await realpath(await mkdtemp(join(tmpdir(), 'tabraft-watch-')));
  await symlink(join(ROOT, 'node_modules'), join(cwd, 'node_modules'), 'junction');
  for (const [name, text] of Object.entries(PROJECT)) await writeFile(join(cwd, name), text);
  const watcher = spawn(process.execPath, [join(ROOT, 'scripts/testing/watch.mjs'), '--reporter=default'], {
    cwd,
  });
  const ended = once(watcher, 'exit');
  onTestFinished(async () => {
    watcher.kill();
    await ended;
    await rm(cwd, { recursive: true });
  });
  let output = '';
  for (const stream of [watcher.stdout, watcher.stderr])
    stream.on('data', (data) => (output += String(data)));
  const untilRun = (line: string): Promise<void> =>
    expect.poll(() => output, { timeout: 90_000 }).toMatch(new RegExp(`${line}[^]*Waiting for file changes`));

  await untilRun('quick saw 0');
  for (const value of [1, 2]) {
    await writeFile(join(cwd, 'changing.ts'), `export const value = ${value};`);
    await untilRun(`long saw ${value}`);
    await untilRun(`heavy saw ${value}`);
  }
  expect(output).not.toContain('unaffected');
});
