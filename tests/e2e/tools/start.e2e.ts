import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, Tab, test } from '../support/fixtures.ts';
import { npmStart } from '../support/copy-project.ts';
import { endAll } from '../support/started.ts';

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
