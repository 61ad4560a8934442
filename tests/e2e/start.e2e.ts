import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { cp, symlink, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { runSource } from './support/command.ts';
import { expect, ROOT, Tab, test } from './support/fixtures.ts';

const LEFT_BEHIND = ['.git', 'node_modules', 'dist', 'logs', 'test-results'];

/** In a copy of the project: it builds, and beside it other tests load what is built here. */
async function npmStart(
  directory: string,
  port: number,
  ...args: string[]
): Promise<ChildProcessWithoutNullStreams> {
  const copy = join(directory, 'project');
  await cp(ROOT, copy, {
    recursive: true,
    preserveTimestamps: true,
    filter: (file) => !LEFT_BEHIND.some((name) => file === join(ROOT, name)),
  });
  await symlink(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');
  return spawn(process.execPath, ['scripts/start.mjs', ...args], {
    cwd: copy,
    env: { ...process.env, PORT: `${port}` },
  });
}

test('npm start builds, serves with the configuration that --config names, says where, and ends cleanly', async ({
  context,
  profile,
}) => {
  const config = join(profile, 'own.json');
  await writeFile(config, '{"servers":[{"name":"Ada"}]}');
  const child = await npmStart(profile, 0, '--config', config);
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await expect.poll(() => /http:\/\/localhost:\d+\//.exec(output)?.[0], { timeout: 120_000 }).toBeDefined();
  const address = /http:\/\/localhost:\d+\//.exec(output)?.[0] ?? '';
  const tab = await Tab.open(context, address);
  expect(await tab.ready()).toMatchObject({ role: 'leader', name: 'Ada' });
  const exited = once(child, 'exit');
  child.kill('SIGTERM');
  expect(await exited).toEqual([0, null]);
});

test('npm start at a taken port says so in one line', async ({ profile }) => {
  const taken = createServer();
  await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve));
  const { port } = taken.address() as AddressInfo;
  const child = await npmStart(profile, port);
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  expect(await once(child, 'exit')).toEqual([1, null]);
  expect(errors.trim().split('\n').at(-1)).toMatch(new RegExp(`${port}.*(in use|taken)`));
  taken.close();
});

test('the installed command at a taken port says what to type instead', async () => {
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const { port } = taken.address() as AddressInfo;
  const results = await Promise.all(
    ['exec', 'run-script'].map((npm_command) =>
      runSource('src/tools/cli/tabraft.ts', ['--port', `${port}`], { ...process.env, npm_command }),
    ),
  );
  taken.close();
  const advice = `Port ${port} is taken: stop what uses it, or choose another, as in`;
  expect(results).toEqual([
    { status: 1, out: '', err: `${advice} npx tabraft --port 5174\n` },
    { status: 1, out: '', err: `${advice} tabraft --port 5174\n` },
  ]);
});
