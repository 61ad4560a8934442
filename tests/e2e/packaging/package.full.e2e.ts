import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import {
  installAll,
  type InstalledPackage,
  installPackage,
} from '../../../scripts/testing/install-package.mjs';
import { type CommandResult, runNode } from '../support/command.ts';
import { expect, openCluster, ROOT, Tab, test } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { end, endAll, LOCAL_URL, start } from '../support/started.ts';

const run = promisify(execFile);

let installed: InstalledPackage;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installed = await installPackage();
});

test.afterEach(endAll);
test.describe.configure({ mode: 'parallel' });

async function installFromGit(): Promise<string> {
  test.setTimeout(600_000); // npm and another build
  return (await installAll()).fromGit;
}

// The gate leaves out the tests that have "git URL" in their titles.
for (const [source, install] of [
  ['a tarball', () => Promise.resolve(installed.fromTarball)],
  ['a git URL', installFromGit],
] as const) {
  test(`npx tabraft, installed from ${source}, serves a cluster of three tabs`, async ({ context }) => {
    const { child, url } = await start(await install(), ['npx', 'tabraft', '--port', '0'], LOCAL_URL);
    const [first, second, third] = await openCluster(context, url, 3);
    expect(await first?.put('greeting', 'hello')).toMatchObject({ outcome: 'ok' });
    expect(await third?.get('greeting')).toMatchObject({ outcome: 'ok', value: 'hello' });
    expect(await second?.put('greeting', 'hello again')).toMatchObject({ outcome: 'ok' });
    expect(await first?.get('greeting')).toMatchObject({ outcome: 'ok', value: 'hello again' });
    const exited = once(child, 'exit');
    end(child);
    await exited;
  });

  test(`an installation from ${source} contains no development dependencies`, async () => {
    const packages = await readdir(join(await install(), 'node_modules'));
    expect(packages).toContain('tabraft');
    for (const name of ['tsx', 'vite', 'typescript', 'lit', '@redis', 'playwright-core'])
      expect(packages).not.toContain(name);
  });
}

test('the actions add-on is bundled only if imported, and neither it nor the guest entry imports the library', async () => {
  const filesOf = async (entry: string) => {
    const stdin = { contents: `export * from '${entry}';`, resolveDir: installed.fromTarball };
    const options = { stdin, bundle: true, write: false, format: 'esm' } as const;
    const { metafile, outputFiles } = await build({ ...options, metafile: true, external: ['react'] });
    return {
      files: Object.keys(metafile.inputs)
        .flatMap((path) => /lib\/(.*)/.exec(path)?.[1] ?? [])
        .sort(),
      hasAddOn: outputFiles.some(({ text }) => text.includes('function withActions(')),
    };
  };
  const entries = ['tabraft', 'tabraft/react', 'tabraft/actions', 'tabraft/guest', 'tabraft/guest/react'];
  expect(await Promise.all(entries.map(filesOf))).toEqual([
    { files: ['index.js'], hasAddOn: false },
    { files: ['index.js', 'react-hooks.js', 'react.js'], hasAddOn: false },
    { files: ['actions.js'], hasAddOn: true },
    { files: ['guest.js'], hasAddOn: false },
    { files: ['guest-react.js', 'guest.js', 'react-hooks.js'], hasAddOn: false },
  ]);
});

test('npx tabraft --redis names the package that it needs', async () => {
  const args = ['tabraft', '--port', '0', '--redis', 'redis://127.0.0.1'];
  await expect(run('npx', args, { cwd: installed.fromTarball })).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining('npm install @redis/client'),
  });
});

test('npx tabraft uses only the configuration file given by --config', async () => {
  const folder = installed.fromTarball;
  const heartbeatOf = async (...args: string[]): Promise<unknown> => {
    const { url } = await start(folder, ['npx', 'tabraft', ...args], LOCAL_URL);
    const config = (await (await fetch(`${url}config.json`)).json()) as { timing: { heartbeatMs: number } };
    return config.timing.heartbeatMs;
  };
  await writeFile(join(folder, 'config.json'), '{"timing":{"heartbeatMs":70}}');
  expect(await heartbeatOf()).toBe(100);
  expect(await heartbeatOf('--config', 'config.json')).toBe(70);
});

test('npx tabraft --serve serves an app’s build on the port set in the environment', async ({ profile }) => {
  await writeFile(join(profile, 'index.html'), '<title>My app</title>');
  const { url } = await start(installed.fromTarball, ['npx', 'tabraft', '--serve', profile], LOCAL_URL);
  const response = await fetch(`${url}rooms/42`);
  expect([response.headers.get('content-type'), await response.text()]).toEqual([
    'text/html; charset=utf-8',
    '<title>My app</title>',
  ]);
});

test.describe('the tools of the installed tarball', () => {
  /** Runs what `npx tabraft` runs, in `folder`. It leaves npx out, which would double the time. */
  function tabraft(folder: string, line: string, env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
    const command = join(installed.fromTarball, 'node_modules/.bin/tabraft');
    const all = { ...process.env, npm_command: 'exec', NODE_PATH: '', ...env };
    return runNode([command, ...line.split(' ')], all, '', folder);
  }

  /** Gives the project in `folder` one of the packages of Playwright. */
  async function addPlaywright(folder: string, name: string): Promise<void> {
    const link = join(folder, 'node_modules', name);
    await mkdir(dirname(link), { recursive: true });
    await symlink(join(ROOT, 'node_modules', name), link, 'junction');
  }

  test('each help text shows the commands as the user types them', async ({ profile }) => {
    for (const tool of ['check', 'sim', 'client', 'monitor', 'replay', 'keep']) {
      const { status, out } = await tabraft(profile, `${tool} --help`);
      expect([status, out]).toEqual([0, expect.stringMatching(`^Usage: npx --no-install tabraft ${tool} `)]);
      expect(out).not.toMatch(/npm (run|start)|whole tabs/);
    }
    const { status, err } = await tabraft(profile, 'sim --nodes 4', { npm_command: 'run-script' });
    expect([status, err]).toEqual([2, expect.stringContaining('\nSee tabraft sim --help\n')]);
  });

  test('npx tabraft check verifies histories and draws them', async ({ profile }) => {
    const files = ['register.edn', 'bad.jsonl'].map((name) => join(ROOT, 'tests/fixtures/histories', name));
    const page = join(profile, 'history.html');
    const args = ['tabraft', 'check', '--html', page, ...files];
    await expect(run('npx', args, { cwd: installed.fromTarball })).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/register\.edn: linearizable[^]*bad\.jsonl: not linearizable/),
    });
    expect(await readFile(page, 'utf8')).toContain('not linearizable');
  });

  test('the sim command leaves the workloads of rooms to a checkout, and catches a mutant', async ({
    profile,
  }) => {
    const tabs = await tabraft(profile, 'sim --algorithm tabs --seeds 1 --json');
    expect([tabs.status, tabs.err]).toEqual([2, expect.stringContaining('in a checkout')]);
    const { status, out } = await tabraft(profile, 'sim --mutant own-write-not-awaited');
    expect(out).toContain('VIOLATED: committed is durable on a majority');
    expect([status, out]).toEqual([
      1,
      expect.stringContaining('To repeat it: npx --no-install tabraft sim --from '),
    ]);
  });

  test('replay and monitor read what sim records', async ({ profile, page }) => {
    const sim = await tabraft(profile, 'sim --from 4 --record logs');
    expect([sim.status, sim.out]).toEqual([0, expect.stringContaining('no violations')]);
    const recording = (await readdir(join(profile, 'logs'))).find((name) => name.includes('.recording.'));
    const [replay, monitor] = await Promise.all([
      tabraft(profile, `replay logs/${recording}`),
      tabraft(profile, 'monitor --format html --output trace.html'),
    ]);
    expect([replay.status, replay.out]).toEqual([0, expect.stringContaining('the same as recorded')]);
    expect([monitor.status, monitor.out]).toEqual([0, expect.stringContaining('Merged trace: trace.html')]);
    await page.goto(pathToFileURL(join(profile, 'trace.html')).href);
    await expect(page.getByRole('application', { name: /space-time diagram of A, B, C/i })).toBeVisible();
  });

  test('the client command tests a cluster that runs the packaged page', async ({ profile }) => {
    await addPlaywright(profile, '@playwright/test');
    const line = 'client --tabs 2 --algorithm raft --test read-after-write --json';
    const { status, out, err } = await tabraft(profile, line, { CHROMIUM_PATH: LAUNCH.executablePath });
    expect(status, err).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ name: 'read-after-write', passed: true });
    expect(err).not.toContain('Building');
  });

  test('client without Playwright says what to install', async ({ profile }) => {
    const { status, err } = await tabraft(profile, 'client');
    expect([status, err]).toEqual([2, expect.stringContaining('npm install --save-dev @playwright/test')]);
    expect(await readdir(profile)).toEqual([]);
  });

  test('client with an old Playwright says what to install', async ({ profile }) => {
    const folder = join(profile, 'node_modules/playwright-core');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'package.json'), '{"version":"1.59.1"}');
    await writeFile(join(folder, 'index.js'), '');
    const { status, err } = await tabraft(profile, 'client');
    expect([status, err]).toEqual([2, expect.stringMatching(/1\.60 or newer[^]*playwright-core@latest/)]);
  });

  test('tabraft/playwright with an old Playwright says what to install', async ({ profile }) => {
    const folder = join(profile, 'node_modules/@playwright/test');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'package.json'), '{"version":"1.59.1","type":"module","main":"index.js"}');
    await writeFile(join(folder, 'index.js'), 'export const test = { extend: (all) => all }, expect = {};');
    // A link would resolve Playwright from the package's real folder.
    await cp(join(installed.fromTarball, 'node_modules'), join(profile, 'node_modules'), { recursive: true });
    const useFixture = "import { test } from 'tabraft/playwright'; await test.tabraft[0]({});";
    const args = ['--input-type=module', '--eval', useFixture];
    await expect(run(process.execPath, args, { cwd: profile })).rejects.toThrow(
      /1\.60 or newer[^]*@playwright\/test@latest/,
    );
  });

  for (const name of ['playwright', 'playwright-core']) {
    test(`client with ${name} and no browser says what to install, and downloads nothing`, async ({
      profile,
    }) => {
      test.skip(process.platform !== 'linux', 'Other systems have browsers outside PATH.');
      await addPlaywright(profile, name);
      const env = { PATH: '', CHROMIUM_PATH: '', PLAYWRIGHT_BROWSERS_PATH: join(profile, 'browsers') };
      const { status, err } = await tabraft(profile, 'client', env);
      expect([status, err]).toEqual([2, expect.stringContaining(`npx ${name} install chromium`)]);
      expect(await readdir(profile)).toEqual(['node_modules']);
    });
  }
});

test('the example in docs/signaling.md connects tabs to each other', async ({ server, context }) => {
  const blocks = await codeBlocksOf('docs/signaling.md');
  const example = blocks.find(({ language }) => language === 'js')?.code ?? '';
  await writeFile(join(installed.fromTarball, 'example.mjs'), example);
  const { url: line } = await start(installed.fromTarball, ['node', 'example.mjs'], /port: \d+/);
  const app = `localhost:${line.replace(/\D/g, '')}`;
  const page = `${server.url}?signaling=${encodeURIComponent(`ws://${app}/live/signaling`)}`;
  const tabs = [await Tab.open(context, page), await Tab.open(context, page)];
  await Promise.all(tabs.map((tab) => tab.ready()));
  await expect
    .poll(async (): Promise<unknown> => (await fetch(`http://${app}/health`)).json())
    .toMatchObject({ connections: 2, rooms: 1, peers: 2 });
});
