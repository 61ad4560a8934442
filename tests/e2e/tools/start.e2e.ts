import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, Tab, test } from '../support/fixtures.ts';
import { copyProject } from '../support/copy-project.ts';
import { endAll } from '../support/started.ts';

async function npmStart(
  directory: string,
  port: number,
  ...args: string[]
): Promise<ChildProcessWithoutNullStreams> {
  return spawn(process.execPath, ['scripts/start.mjs', ...args], {
    cwd: await copyProject(directory),
    env: { ...process.env, PORT: `${port}` },
  });
}

test.afterEach(endAll);

test('npm start builds, serves with the --config file, prints its URL, and exits cleanly', async ({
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

test('npm start prints a one-line error if its port is in use', async ({ profile }) => {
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
