import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildKitScripts } from '../../../scripts/package/build-kits.mjs';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { WORKER_PATH } from '../../../src/rooms/test-kits/playwright/bridge.ts';
import { placeExample } from '../support/example-builds.ts';
import { runPlaywright } from '../support/example-tests.ts';
import { expect, test } from '../support/fixtures.ts';
import { runAsUser } from '../support/user-command.ts';

// `tabraft/testing` and `tabraft/playwright` in the examples, as projects that have the package from its tarball.

let installation: string;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
});

for (const name of ['seats', 'game', 'auction']) {
  test(`the unit tests of the ${name} pass`, async () => {
    const { code, output } = await runAsUser(await placeExample(installation, name), 'npm', 'test');
    expect([code, output]).toEqual([0, expect.stringMatching(/Tests +\d passed/)]);
    expect(output).not.toContain('tabraft:');
  });
}

test('the Playwright test of the seats passes', async () => {
  const results = Object.values(await runPlaywright(await placeExample(installation), 'js'));
  expect(results).toMatchObject([{ status: 'passed', errors: [], attachments: [] }]);
});

test('the unit tests of the todo app pass', async () => {
  const { code, output } = await runAsUser(await placeExample(installation, 'todo'), 'npm', 'test');
  expect([code, output]).toEqual([0, expect.stringMatching(/Tests +\d+ passed/)]);
});

const GET_THEN_PUT = `const applied = (await cluster.get(seat)) === null;
    if (applied) await cluster.put(seat, buyer);`;

/** The third person is cut off, and wants a seat that was sold meanwhile. */
const VERDICTS = `import { expect, test } from 'tabraft/playwright';
for (const name of ['the real worker', 'a mutant'])
  test(name, async ({ tabraft, context, page }) => {
    if (name === 'a mutant') await context.route('**${WORKER_PATH}', (route) => route.fulfill({ path: 'mutant/worker.js' }));
    const host = await tabraft.openPerson('/');
    await page.goto('/' + (await tabraft.invitation(host)));
    await tabraft.ready();
    await tabraft.isolate(page);
    for (const each of [host, page]) {
      await each.getByRole('button', { name: 'seat 1 free' }).click();
      await expect(each.getByRole('status')).not.toHaveText('Choose a seat.');
    }
  });
test('no hit', async ({ tabraft }) => {
  const page = await tabraft.openPerson('/');
  await tabraft.isolate(page);
  await page.getByRole('button', { name: 'seat 1 free' }).click();
  await expect(page.getByRole('status')).toHaveText('You have seat 1.');
});
test('no call', ({ tabraft }) => tabraft.openPeople(1, '/'));`;

/** Every read of this worker is a local one. */
const STALE_READS = {
  name: 'stale-reads',
  transform: (code: string, id: string) =>
    id.endsWith('node-operations.ts') ? code.replace('if (this.#isLocal(consistency))', 'if (true)') : null,
};

test('a seats app with a read-then-write race fails in both kits, and a wrong or empty run fails with details', async () => {
  const project = await placeExample(installation);
  const source = await readFile(join(project, 'seats.js'), 'utf8');
  await writeFile(join(project, 'seats.js'), source.replace(/const \{ applied \}.*?\}\);/s, GET_THEN_PUT));
  const unit = await runAsUser(project, 'npm', 'test', '--', '-t', 'sold twice');
  expect([unit.code, unit.output]).toEqual([
    1,
    expect.stringMatching(/Seed 1 fails: expected [23] to be less than 2/),
  ]);

  await buildKitScripts(join(project, 'mutant'), [STALE_READS]);
  await writeFile(join(project, 'verdicts.e2e.js'), VERDICTS);
  const results = await runPlaywright(project, 'js');
  const failure = (message: RegExp) => ({
    status: 'failed',
    error: { message: expect.stringMatching(message) as unknown },
  });
  expect(results).toMatchObject({
    'no seat is sold twice on slow links, or after a partition': failure(/toHaveLength/),
    'the real worker': { status: 'passed' },
    'a mutant': failure(/is not linearizable.*\n.*key "seat\/1".*\n.*get, read nothing/),
    'no hit': failure(/The fault isolate\(tab 1\) hit no message/),
    'no call': failure(/The history is empty/),
  });
  const attached = async (name: string) =>
    readFile(results['a mutant']?.attachments.find((each) => each.name === name)?.path ?? name, 'utf8');
  expect(await attached('history.html')).toMatch(/✗ not linearizable.*<svg/s);
  expect(await attached('trace.log')).toMatch(/^# A runs in tab 2\n.* to B is dropped/s);
});

test('the test kit needs no test runner, lets its process exit, and is not bundled into apps', async () => {
  const script = `delete globalThis.TextEncoder; // as in Jest's jsdom
    delete globalThis.TextDecoder;
    const { ClusterError } = await import('tabraft');
    const { createTestNetwork } = await import('tabraft/testing');
    const network = createTestNetwork();
    const [first, second] = await network.openTabs(2, { app: 'test' });
    await second.cluster.presence('people').set('here');
    await first.crash();
    void second.cluster.presence('people').set('retried for ever');
    console.log(await second.cluster.put('key', 'value').catch((error) => error instanceof ClusterError));`;
  expect(await runAsUser(installation, process.execPath, '--input-type=module', '-e', script)).toEqual({
    code: 0,
    output: 'true\n',
  });

  const hasProxy = async (file: string) =>
    (await readFile(join(installation, 'node_modules/tabraft/lib', file), 'utf8')).includes('hold-overflow');
  expect(await Promise.all(['index.js', 'worker.js', 'playwright/worker.js'].map(hasProxy))).toEqual([
    false,
    false,
    true,
  ]);
});

test('CommonJS can require the package, and the kit works if the timers were faked before', async () => {
  const script = `require('node:test').mock.timers.enable();
    globalThis.queueMicrotask = () => undefined; // as with Jest's fake timers
    for (const name of ['', '/guest', '/actions', '/signaling', '/vite']) require('tabraft' + name);
    const network = require('tabraft/testing').createTestNetwork();
    network.openTabs(2, { app: 'test' }).then(async ([first, second]) => {
      await second.cluster.put('key', 'value');
      console.log((await first.cluster.get('key')).value);
    });`;
  // Node 20 warns that its fake timers are experimental.
  const flags = ['--input-type=commonjs', '--disable-warning=ExperimentalWarning'];
  expect(await runAsUser(installation, process.execPath, ...flags, '-e', script)).toEqual({
    code: 0,
    output: 'value\n',
  });
});
