import { createRequire } from 'node:module';
import { build, type Plugin } from 'esbuild';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { ClusterError, type Cluster } from '../../../../src/rooms/library/index.ts';
import { compileBoard, FRAMEWORKS } from '../../../support/board-recipe.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

// The Vue and Svelte components of examples/recipes. frameworks.full.e2e.ts runs the whole recipes in real tabs.

const { JSDOM } = createRequire(import.meta.url)('jsdom') as {
  JSDOM: new (html: string, options: object) => { window: Window & { eval(code: string): unknown } };
};

function virtualFiles(files: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'recipe',
    setup(bundler) {
      bundler.onResolve({ filter: /./, namespace: 'recipe' }, ({ path }) => {
        const name = path.replace('./', '');
        const found = [name, `${name}.js`].find((each) => files.has(each));
        return found === undefined ? null : { path: found, namespace: 'recipe' };
      });
      bundler.onResolve({ filter: /^mount\.js$/ }, ({ path }) => ({ path, namespace: 'recipe' }));
      bundler.onLoad({ filter: /./, namespace: 'recipe' }, ({ path }) => {
        return { contents: files.get(path) ?? '', loader: 'ts', resolveDir: import.meta.dirname };
      });
    },
  };
}

describe.each(FRAMEWORKS)('the %s recipe', (framework) => {
  let bundle = '';

  beforeAll(async () => {
    const files = compileBoard(framework);
    files.set('board.ts', 'export const opening = Promise.resolve(window.board);');
    files.set('tabraft/guest', 'export const { ClusterError } = window;');
    const { outputFiles } = await build({
      entryPoints: ['mount.js'],
      globalName: 'app',
      plugins: [virtualFiles(files)],
      define: { 'process.env.NODE_ENV': '"production"' },
      bundle: true,
      write: false,
    });
    bundle = outputFiles[0]?.text ?? '';
  }, 60_000);

  async function setUp(tabs: SimTabs, role: string, read: string[]) {
    const { cluster } = await tabs.open();
    const then = Array.from({ length: 30 }, (_, at) => ({ put: `shift/${10 + at}`, value: '1' }));
    await cluster.transact({ then });
    const { guest } = await visit(tabs, await cluster.invite({ name: 'crew', read }));
    const room = role === 'guest' ? guest : cluster;
    const actions = withActions(room as Cluster<unknown>, { version: 1, actions: { take: () => undefined } });
    const { window } = new JSDOM('', { runScripts: 'outside-only' });
    onTestFinished(() => window.close());
    Object.assign(window, { board: { room, actions }, ClusterError });
    const mount = window.eval(`${bundle}; app.mountApp`) as () => () => void;
    const find = async (selector: string) => {
      await tabs.sleep(2000);
      return [...window.document.querySelectorAll<HTMLElement>(selector)];
    };
    return { cluster, guest, mount, find };
  }

  it.each(['member', 'guest'])('keeps a %s’s rows mounted while it loads more', (role) =>
    inTabs(async (tabs) => {
      const { mount, find } = await setUp(tabs, role, ['shift/']);
      mount();
      const rows = await find('li');
      (await find('button')).at(-1)?.click();
      expect(await find('li')).toHaveLength(30);
      expect(rows.filter(({ isConnected }) => isConnected)).toHaveLength(20);
    })(),
  );

  it(
    'closes its view, so repeated mounts do not exhaust a guest’s view limit',
    inTabs(async (tabs) => {
      const { mount, find } = await setUp(tabs, 'guest', ['shift/']);
      for (let mounts = 0; mounts < 70; mounts += 1) {
        const unmount = mount();
        expect(await find('li')).toHaveLength(20);
        unmount();
      }
    }),
  );

  it(
    'shows the rows once the link gains the permission, and rewords the library’s errors',
    inTabs(async (tabs) => {
      const { cluster, guest, mount, find } = await setUp(tabs, 'guest', ['news/']);
      const alertText = async () => (await find('[role=alert]'))[0]?.textContent;
      mount();
      expect(await alertText()).toBe('Some shifts cannot be shown.');
      await cluster.invite({ name: 'crew', read: ['shift/'], update: true });
      await tabs.until(() => guest.status.invitation?.read[0] === 'shift/');
      expect(await find('li')).toHaveLength(20);
      expect(await alertText()).toBe('');
      (await find('li button'))[0]?.click();
      expect(await alertText()).toBe('Your choice could not be confirmed.');
    }),
  );
});
