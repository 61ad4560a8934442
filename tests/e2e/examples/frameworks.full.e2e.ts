import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Page } from '@playwright/test';
import { build as esbuild } from 'esbuild';
import * as vite8 from 'vite';
import { installAll, type AllInstallations } from '../../../scripts/testing/install-package.mjs';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import type plugin from '../../../src/rooms/library/bindings/vite.ts';
import { compileBoard, FRAMEWORKS } from '../../support/board-recipe.ts';
import { placeExample } from '../support/example-builds.ts';
import { expect, ROOT } from '../support/fixtures.ts';
import { test } from '../support/kit.ts';
import { visit } from '../support/visit.ts';

// The bindings and the game, in projects that have the package from its tarball.

const run = promisify(execFile);
const QUIET = { logLevel: 'error', server: { port: 0 }, preview: { port: 0 } } as const;

let installed: AllInstallations;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  installed = await installAll();
});

// A build of Vite leaves this process in production mode, in which a dev server has neither StrictMode nor hot reload.
test.beforeEach(() => {
  delete process.env['NODE_ENV'];
});

const load = async <T>(...path: string[]) => (await import(pathToFileURL(join(...path)).href)) as T;
const urlOf = ({ resolvedUrls }: { resolvedUrls: { local: string[] } | null }) =>
  resolvedUrls?.local[0] ?? '';

async function recipeOf(heading: string): Promise<string> {
  return (await codeBlocksOf('docs/frameworks.md')).find((block) => block.heading === heading)?.code ?? '';
}

test('three browsers play the game to its end while the host leaves', async ({ tabraft }) => {
  const root = await placeExample(installed.fromTarball, 'game');
  await vite8.build({ ...QUIET, root });
  const server = await vite8.preview({ ...QUIET, root });
  const arrive = async (name: string, url: string) => {
    const page = await tabraft.openPerson(url, { name });
    await page.getByLabel('Your name').fill(name);
    return page;
  };
  const click = (page: Page, name: string) => page.getByRole('button', { name }).click();
  const play = async (...moves: [Page, number][]) => {
    for (const [page, column] of moves) {
      await expect(page.getByRole('status')).toHaveText('Your turn.');
      await click(page, `Column ${column}`);
      await expect(page.getByRole('status')).not.toHaveText('Your turn.');
      await expect(page.locator('.board')).toHaveAttribute('aria-busy', 'false');
    }
  };
  const host = await arrive('Ada', urlOf(server));
  await click(host, 'New room');
  await click(host, 'Play Red');
  const link = await host.getByLabel('Invitation').inputValue();
  const guest = await arrive('Bob', link);
  const spectator = await arrive('Cleo', link);
  await click(guest, 'Play Yellow');
  await expect(host.getByText('Watching: Cleo', { exact: true })).toBeVisible();
  await play([host, 4], [guest, 1], [host, 4], [guest, 2]);
  await guest.reload();

  host.once('dialog', (dialog) => void dialog.accept());
  await click(host, 'Leave');
  await expect(host.getByRole('button', { name: 'New room' })).toBeVisible();
  await click(spectator, 'Play Red');
  await play([spectator, 4], [guest, 3], [spectator, 4]);
  for (const page of [guest, spectator]) await expect(page.getByRole('status')).toHaveText('Red wins!');

  const lobby = await tabraft.openTab(guest, urlOf(server));
  lobby.once('dialog', (dialog) => void dialog.accept());
  await click(lobby, 'Delete');
  await expect(guest.getByRole('status')).toHaveText('This cluster was deleted from this browser.');
  await expect(lobby.getByRole('link')).toHaveCount(0);
  const stored = () =>
    guest.evaluate(async () => {
      const databases = (await indexedDB.databases()).map(({ name = '' }) => name);
      return [...databases, ...Object.keys(localStorage), ...Object.keys(sessionStorage)].filter((name) =>
        name.startsWith('tabraft/'),
      );
    });
  await expect.poll(stored).toEqual([]);
  await click(spectator, 'Play again');
  await expect(spectator.getByRole('status')).toHaveText('Your turn.');
  await server.close();
});

for (const major of [6, 7]) {
  test(`Vite ${major} serves the worker and signaling with the plugin, and without it the error gives the fix`, async ({
    otherBrowser,
  }) => {
    const vite = await load<typeof vite8>(
      installed.olderTools,
      `node_modules/vite-${major}/dist/node/index.js`,
    );
    expect(vite.version).toMatch(new RegExp(`^${major}\\.`));
    const root = await placeExample(installed.fromTarball);
    const { default: tabraft } = await load<{ default: typeof plugin }>(
      root,
      'node_modules/tabraft/lib/vite.js',
    );
    const config = { ...QUIET, root, configFile: false, build: { target: 'es2022' } } as const;
    const host = await (await otherBrowser()).newPage();
    const guest = await (await otherBrowser()).newPage();
    const meet = async (url: string) => {
      await host.goto(url);
      await expect(host.locator('#cluster')).toHaveText('Tabs in this cluster: 1');
      await guest.goto(url + ((await host.locator('#invitation').getAttribute('href')) ?? ''));
      await expect(host.locator('#cluster')).toHaveText('Tabs in this cluster: 2');
    };

    const dev = await (await vite.createServer({ ...config, plugins: [tabraft()] })).listen();
    await meet(urlOf(dev));
    await vite.build({ ...config, plugins: [tabraft()] });
    const preview = await vite.preview({ ...config, plugins: [tabraft()] });
    await meet(urlOf(preview));
    await dev.close();
    const bare = await (await vite.createServer(config)).listen();
    await guest.goto(urlOf(bare));
    await expect(guest.locator('#cluster')).toContainText('optimizeDeps.exclude');
    await bare.close();
    const optimizeDeps = { exclude: ['tabraft'] };
    const mended = await (await vite.createServer({ ...config, optimizeDeps })).listen();
    const newcomer = await (await otherBrowser()).newPage();
    await newcomer.goto(urlOf(mended));
    await expect(newcomer.locator('#cluster')).toContainText('Tabs in this cluster: 1');
    await Promise.all([preview.close(), mended.close()]);
  });
}

for (const major of [18, 19]) {
  test(`React ${major} renders on the server, and opens one member under StrictMode and hot reload`, async ({
    context,
  }) => {
    const root = await placeExample(
      installed.fromTarball,
      'game',
      major === 18 ? installed.olderTools : ROOT,
    );
    const recipe = await recipeOf('React');
    await writeFile(join(root, 'app.tsx'), recipe);
    await writeFile(
      join(root, 'tree.tsx'),
      `import { StrictMode } from 'react';
      import { ClusterProvider, useCluster, useStatus } from 'tabraft/react';
      import { App } from './app.tsx';
      const Members = () => <p>{useStatus().members.map(({ name }) => name).join()}</p>;
      const Invited = () => <ClusterProvider options={{ app: 'quiz', signaling: '/signaling', invitation: '#/route' + useCluster().invitation }}><Members /></ClusterProvider>;
      export const Tree = () => <StrictMode><App /><ClusterProvider options={{ app: 'quiz', signaling: '/signaling', codec: 'json' }}><Invited /></ClusterProvider></StrictMode>;`,
    );
    const client = `import { hydrateRoot } from 'react-dom/client'; import { Tree } from './tree.tsx'; hydrateRoot(document.querySelector('main'), <Tree />);`;
    await writeFile(join(root, 'main.tsx'), client);
    const contents = `import { version } from 'react'; import { renderToString } from 'react-dom/server'; import { Tree } from './tree.tsx'; console.log(JSON.stringify([version, renderToString(<Tree />)]));`;
    await esbuild({
      stdin: { contents, resolveDir: root, loader: 'tsx' },
      outfile: join(root, 'server.js'),
      bundle: true,
      packages: 'external',
      format: 'esm',
      jsx: 'automatic',
    });
    const [version, html] = JSON.parse((await run(process.execPath, [join(root, 'server.js')])).stdout) as [
      string,
      string,
    ];
    expect([version.slice(0, 2), html]).toEqual([`${major}`, 'Opening…']);
    const index = join(root, 'index.html');
    await writeFile(index, (await readFile(index, 'utf8')).replace('<main>', `<main>${html}`));

    const server = await (await vite8.createServer({ ...QUIET, root })).listen();
    const page = await context.newPage();
    const errors: string[] = [];
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
    page.on('pageerror', ({ message }) => errors.push(message));
    await page.goto(urlOf(server));
    await page.getByRole('button', { name: '0 points, 1 here' }).click();
    await expect(page.getByRole('button')).toHaveText('1 points, 1 here');
    const [worker] = page.workers();
    // Another hook makes React mount the component anew.
    const edited = recipe.replace('points', 'goals').replace('App() {', 'App() {\n  useId();');
    await writeFile(join(root, 'app.tsx'), `import { useId } from 'react';\n${edited}`);
    await page.getByRole('button', { name: '1 goals, 1 here' }).click();
    await expect(page.getByRole('button')).toHaveText('2 goals, 1 here');
    await expect(page.getByRole('paragraph')).toHaveText('A');
    expect([page.workers().map((each) => each === worker), errors]).toEqual([[true], []]);
    await server.close();
  });
}

test('the Lit recipe updates after a write, and reports a value that it cannot show', async ({ context }) => {
  const root = await placeExample(installed.fromTarball);
  await writeFile(join(root, 'lit.ts'), await recipeOf('Lit'));
  await writeFile(
    join(root, 'main.js'),
    `import { html, LitElement } from 'lit';
    import { openCluster } from 'tabraft';
    import { live } from './lit.ts';
    const cluster = await openCluster({ app: 'recipes', codec: 'json' });
    // A second member stores a value that the first one's codec rejects.
    window.damage = async () => (await openCluster({ app: 'recipes' })).put('seat/2', 'not JSON');
    document.body.innerHTML = '<lit-seats></lit-seats><button>Buy</button>';
    document.querySelector('button').onclick = () => cluster.update('seat/1', (guests = '') => guests + 'Ada');
    customElements.define('lit-seats', class extends LitElement {
      seats = live(this, cluster, 'seat/');
      render() {
        const { entries, error } = this.seats();
        return [entries.map(({ value }) => html\`<p>\${value}</p>\`), html\`<output>\${error?.code}</output>\`];
      }
    });`,
  );
  await vite8.build({ ...QUIET, root, build: { minify: false } });
  const server = await vite8.preview({ ...QUIET, root });
  const page = await visit(context, urlOf(server));
  for (const guests of ['Ada', 'AdaAda']) {
    await page.getByRole('button').click();
    await expect(page.getByRole('paragraph')).toHaveText(guests);
  }
  await page.evaluate('damage()');
  await expect(page.locator('output')).toHaveText('undecodable');
  await server.close();
});

for (const framework of FRAMEWORKS)
  test(`the ${framework} shift board works for a member and a guest`, async ({ context, otherBrowser }) => {
    const root = await placeExample(installed.fromTarball);
    const main = `import { opening } from './board.ts';
      import { mountApp } from './mount.js';
      mountApp();
      opening.then(({ room }) => (window.room = room), () => {});`;
    await writeFile(join(root, 'main.js'), main);
    await writeFile(join(root, 'index.html'), '<script type="module" src="main.js"></script>');
    for (const [name, code] of compileBoard(framework)) await writeFile(join(root, name), code);
    await vite8.build({ ...QUIET, root, build: { minify: false } });
    const server = await vite8.preview({ ...QUIET, root });
    const host = await visit(context, urlOf(server));
    await host.waitForFunction('window.room');
    const invite = (read: string) =>
      host.evaluate<string>(
        `room.invite({ name: 'crew', read: ['${read}'], actions: ['take'], update: true })`,
      );
    await host.evaluate(
      `Promise.all(Array.from({ length: 30 }, (_, at) => room.put('shift/' + (10 + at), 'open')))`,
    );
    const guest = await visit(await otherBrowser(), urlOf(server) + (await invite('news/')));
    await expect(guest.getByRole('alert')).toHaveText('Some shifts cannot be shown.');
    await invite('shift/');

    for (const page of [host, guest]) {
      await expect(page.getByRole('listitem')).toHaveCount(20);
      const row = await page
        .getByRole('listitem')
        .last()
        .evaluateHandle((element) => element);
      await page.getByRole('button', { name: 'More' }).click();
      await expect(page.getByRole('listitem')).toHaveCount(30);
      await expect(page.getByRole('button', { name: 'More' })).toBeHidden();
      expect(await row.evaluate(({ isConnected }) => isConnected)).toBe(true);
    }
    await guest.getByRole('button', { name: 'shift/39: open' }).click();
    await host.getByRole('button', { name: 'shift/39: taken' }).click();
    await expect(host.getByRole('alert')).toHaveText('This shift is taken.');
    await host.close();
    await expect(guest.getByRole('status')).toContainText('No host');
    await server.close();
  });

test('a hot update reloads a member or guest only if it opens the room again', async ({ context }) => {
  const root = await placeExample(installed.fromTarball);
  const save = (name: string, code: string) => writeFile(join(root, name), code);
  const saveRules = (answer: string) =>
    save('rules.js', `export const actions = { rule: () => '${answer}' };`);
  // Like a Vue or Svelte component, this module accepts its own updates.
  const saveComponent = (label: string) =>
    save(
      'main.js',
      `import './style.css';
      import { rules, room } from './room.js';
      import.meta.hot.accept();
      const run = (window.runs = (window.runs ?? 0) + 1);
      document.body.innerHTML = '<a></a><button>${label} ' + run + '</button><p></p>';
      document.querySelector('button').onclick = async () =>
        document.querySelector('p').append(await rules.run('rule'), ' ', room.status.members?.length ?? 'guest');
      document.querySelector('a').append((await room.invite?.({ name: 'all', actions: ['rule'] })) ?? '');`,
    );
  await saveRules('old');
  await saveComponent('First');
  await save(
    'room.js',
    `import { isGuestLink, openCluster, takeLink } from 'tabraft';
    import { withActions } from 'tabraft/actions';
    import { openGuest } from 'tabraft/guest';
    import { actions } from './rules.js';
    const invitation = takeLink();
    export const room = await (isGuestLink(invitation) ? openGuest : openCluster)({ app: 'hot', invitation });
    export const rules = withActions(room, { version: 1, actions });`,
  );
  const server = await (await vite8.createServer({ ...QUIET, root })).listen();
  const member = await context.newPage();
  await member.goto(urlOf(server));
  const guest = await context.newPage();
  await guest.goto(urlOf(server) + (await member.getByText('#g=').innerText()));
  const expectLabel = async (text: string) => {
    for (const page of [member, guest]) await expect(page.getByRole('button')).toHaveText(text);
  };
  await expectLabel('First 1');

  await saveComponent('Second');
  await expectLabel('Second 2');
  await save('style.css', 'button { order: 7 }');
  await expect(member.getByRole('button')).toHaveCSS('order', '7');
  await expectLabel('Second 2');

  await saveRules('new');
  await expectLabel('Second 1');
  for (const page of [member, guest]) await page.getByRole('button').click();
  await expect(member.getByRole('paragraph')).toHaveText('new 1');
  await expect(guest.getByRole('paragraph')).toHaveText('new guest');
  await server.close();
});
