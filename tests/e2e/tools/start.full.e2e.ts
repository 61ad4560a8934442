import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { runSource } from '../support/command.ts';
import { expect, test } from '../support/fixtures.ts';
import { copyProject, npmStart } from '../support/copy-project.ts';
import { endAll, LOCAL_URL, start } from '../support/started.ts';
import { visit } from '../support/visit.ts';

test.afterEach(endAll);

test('npm run example seats serves an app that sells each seat once, including after a link is pasted', async ({
  otherBrowser,
  profile,
}) => {
  const copy = await copyProject(profile);
  const { url } = await start(
    copy,
    [process.execPath, 'scripts/example.mjs', 'seats', '--port', '0'],
    LOCAL_URL,
    150_000,
  );
  const host = await visit(await otherBrowser(), url);
  const visitor = await visit(await otherBrowser(), url);
  for (const page of [host, visitor])
    await expect(page.locator('#cluster')).toHaveText('Tabs in this cluster: 1');
  await visitor.goto(url + ((await host.locator('#invitation').getAttribute('href')) ?? ''));
  await expect(visitor.locator('#cluster')).toHaveText('Tabs in this cluster: 2');
  for (const [page, response] of [
    [host, 'You have seat 1.'],
    [visitor, 'Somebody else has seat 1.'],
  ] as const) {
    await page.locator('[id="seat/1"]').click();
    await expect(page.locator('#message')).toHaveText(response);
  }
});

test('the installed command suggests what to run instead if its port is in use', async () => {
  const taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const { port } = taken.address() as AddressInfo;
  const results = await Promise.all(
    ['exec', 'run-script'].map((npm_command) =>
      runSource('src/cli/commands/tabraft.ts', ['--port', `${port}`, '--config', 'config.json'], {
        ...process.env,
        npm_command,
      }),
    ),
  );
  taken.close();
  const advice = `Port ${port} is taken: stop the program that is using it, or choose another port, as in`;
  expect(results).toEqual([
    { status: 1, out: '', err: `${advice} npx --no-install tabraft --port 5174 --config config.json\n` },
    { status: 1, out: '', err: `${advice} tabraft --port 5174 --config config.json\n` },
  ]);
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
