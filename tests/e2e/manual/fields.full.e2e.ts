import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { compile } from 'svelte/compiler';
import { build, preview } from 'vite';
import { compileScript, parse } from 'vue/compiler-sfc';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import { placeExample } from '../support/example-builds.ts';
import { expect, test } from '../support/fixtures.ts';
import { slowDown } from '../support/slow-line.ts';
import { visit } from '../support/visit.ts';
import { recipeText } from '../../support/recipes.ts';

// The text fields of docs/frameworks.md and examples/recipes, with real keys, an input method and the clipboard.

declare global {
  var fieldRoom: Cluster;
  /** Unmounts the field that the page shows, and mounts one of this kind. */
  var showField: (kind: string) => void;
}

const MAIN = `
import { createElement as h } from 'react';
import { createRoot } from 'react-dom/client';
import { mount, unmount } from 'svelte';
import { openCluster, takeLink } from 'tabraft';
import { withActions } from 'tabraft/actions';
import { isGuestLink, openGuest } from 'tabraft/guest';
import { ClusterProvider, useField } from 'tabraft/react';
import { createApp } from 'vue';
import { bindField } from './bind-field.ts';
import { Title } from './react.tsx';
import SvelteTitle from './svelte.js';
import VueTitle from './vue.js';

const options = { app: 'fields', signaling: '/signaling', invitation: takeLink() };
const room = await (isGuestLink(options.invitation) ? openGuest : openCluster)(options);
const { run } = withActions(room, { version: 1, actions: { rename: (tx, text) => tx.put('title', text) } });
const onError = reportError;
const target = document.querySelector('main');

function inReact(Field) {
  const root = createRoot(target);
  root.render(h(ClusterProvider, { cluster: room }, h(Field)));
  return () => root.unmount();
}
const MOUNTS = {
  React: () => inReact(Title),
  'React in a guest': () => inReact(() => {
    const { value, onChange } = useField('title', (text) => run('rename', text));
    return h('textarea', { value, onChange });
  }),
  'a plain page': () => {
    const input = target.appendChild(document.createElement('input'));
    let unbind;
    globalThis.bindTo = (key) => {
      unbind?.();
      unbind = bindField(input, { room, key, save: (text) => room.put(key, text), onError });
    };
    bindTo('title');
    return () => (unbind(), input.remove());
  },
  Vue: () => {
    const app = createApp(VueTitle, { room, onError });
    app.mount(target);
    return () => app.unmount();
  },
  Svelte: () => {
    const app = mount(SvelteTitle, { target, props: { room, onError } });
    return () => unmount(app);
  },
};
let hide;
globalThis.showField = (kind) => (hide?.(), (hide = MOUNTS[kind]?.()));
await room.ready();
globalThis.fieldRoom = room;`;

async function serveFields() {
  const root = await placeExample((await installPackage()).fromTarball, 'todo');
  const blocks = await codeBlocksOf('docs/frameworks.md');
  const component = (name: string) => recipeText(name).replace('../bind-field.ts', './bind-field.ts');
  const { descriptor } = parse(component('vue/Title.vue'));
  const files = {
    'main.tsx': MAIN,
    'react.tsx': blocks.find(({ heading }) => heading === 'Text fields')?.code ?? '',
    'bind-field.ts': recipeText('bind-field.ts'),
    'svelte.js': compile(component('svelte/Title.svelte'), {}).js.code,
    'vue.js': compileScript(descriptor, { id: 'title', inlineTemplate: true }).content,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(root, name), text);
  const config = { root, logLevel: 'error', preview: { port: 0 }, build: { minify: false } } as const;
  await build(config);
  return preview(config);
}

test('each kind of field stores what is typed, composed and pasted at a round trip of 150 ms', async ({
  context,
  otherBrowser,
}) => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  const server = await serveFields();
  const url = server.resolvedUrls?.local[0] ?? '';
  const errors: string[] = [];
  const open = async (browser: typeof context, link: string) => {
    const page = await visit(browser, url + link);
    page.on('pageerror', ({ message }) => errors.push(message));
    await page.waitForFunction(() => 'fieldRoom' in globalThis);
    return page;
  };
  const host = await open(context, '');
  const openFar = async (link: string) => open(await slowDown(await otherBrowser(), 150), link);
  const member = await openFar(await host.evaluate(() => fieldRoom.invitation));
  const guest = await openFar(
    await host.evaluate(() => fieldRoom.invite({ read: ['title'], actions: ['rename'] })),
  );
  const store = (text: string) => host.evaluate((title) => fieldRoom.put('title', title), text);
  const expectStored = (text: string) =>
    expect
      .poll(() => host.evaluate(async () => (await fieldRoom.get('title'))?.value), { intervals: [50] })
      .toBe(text);

  for (const kind of ['React', 'React in a guest', 'a plain page', 'Vue', 'Svelte'])
    await test.step(kind, async () => {
      const page = kind.includes('guest') ? guest : member;
      const { keyboard } = page;
      const field = page.getByRole('textbox');
      const devTools = await page.context().newCDPSession(page);
      const compose = (text: string) =>
        devTools.send('Input.imeSetComposition', {
          text,
          selectionStart: text.length,
          selectionEnd: text.length,
        });
      await store('old');
      await page.evaluate((name) => showField(name), kind);
      await expect(field).toHaveValue('old');
      await expect(field).toBeEnabled();

      await field.press('ControlOrMeta+a');
      await keyboard.type('summer party', { delay: 30 });
      await keyboard.press('Home');
      await keyboard.type('big ', { delay: 110 });
      await keyboard.press('Shift+Home');
      await keyboard.press('ControlOrMeta+c');
      await keyboard.press('ArrowRight');
      await keyboard.press('ControlOrMeta+v');
      await expectStored('big big summer party');

      // Another tab writes in the middle of a word.
      await compose('に');
      await expectStored('big big にsummer party');
      await store('of the host');
      await page.evaluate(() => fieldRoom.get('title'));
      await compose('にほん');
      await keyboard.insertText('日本');
      await keyboard.type(' unmou');
      await page.evaluate(() => showField('none'));
      await expectStored('big big 日本 unmousummer party');
    });
  await test.step('a field that is rebound in the middle of a word writes each text to the correct key', async () => {
    await member.evaluate(() => showField('a plain page'));
    const field = member.getByRole('textbox');
    await field.fill('firs');
    await field.press('t');
    await member.evaluate('bindTo("other")');
    await field.pressSequentially('second');
    const stored = () => host.evaluate(async () => (await fieldRoom.entries()).map(({ value }) => value));
    await expect.poll(stored).toEqual(['second', 'first']);
  });
  expect(errors).toEqual([]);
  await server.close();
});
