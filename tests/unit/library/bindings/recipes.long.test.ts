import { createRequire } from 'node:module';
import { build } from 'esbuild';
import { compile } from 'svelte/compiler';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { codeBlocksOf } from '../../../../scripts/testing/code-blocks.mjs';
import type { LiveView } from '../../../../src/library/index.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

// The Vue and Svelte recipes of docs/frameworks.md.

const { JSDOM } = createRequire(import.meta.url)('jsdom') as {
  JSDOM: new (html: string, options: object) => { window: Window & { eval(code: string): unknown } };
};

/** Mounts a component that shows the prefix `a/`. */
type Start = (room: unknown) => { setPrefix(prefix: string): void; stop(): void };

const APPS: Record<string, (recipe: string) => string> = {
  Vue: (recipe) => `${recipe}
    import { createApp, ref } from 'vue';
    window.start = (room) => {
      const prefix = ref('a/');
      const app = createApp({
        setup() {
          const seats = useLive(() => room.live({ prefix: prefix.value }));
          return () => seats.value.error?.message ?? seats.value.entries.map(({ value }) => value).join('');
        },
      });
      app.mount(document.body);
      return { setPrefix: (next) => (prefix.value = next), stop: () => app.unmount() };
    };`,
  Svelte: (recipe) => `${compile(recipe, { name: 'Seats' }).js.code}
    import { mount, unmount } from 'svelte';
    import { SvelteMap } from 'svelte/reactivity';
    window.start = (room) => {
      const state = new SvelteMap([['prefix', 'a/']]);
      const app = mount(Seats, { target: document.body, props: { room, get prefix() { return state.get('prefix'); } } });
      return { setPrefix: (next) => state.set('prefix', next), stop: () => unmount(app) };
    };`,
};

describe.each(Object.entries(APPS))('the %s recipe', (name, appOf) => {
  let bundle = '';

  beforeAll(async () => {
    const recipe = (await codeBlocksOf('docs/frameworks.md')).find(({ heading }) => heading === name);
    const { outputFiles } = await build({
      stdin: { contents: appOf(recipe?.code ?? ''), loader: 'ts', resolveDir: import.meta.dirname },
      define: { 'process.env.NODE_ENV': '"production"' },
      bundle: true,
      write: false,
    });
    bundle = outputFiles[0]?.text ?? '';
  }, 60_000);

  it.each(['member', 'guest'])('follows a changing prefix in a %s, and closes its views', (role) =>
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const { guest } = await visit(tabs, await cluster.invite({ read: ['a/', 'b/'] }));
      const room = role === 'guest' ? guest : cluster;
      const live = vi.spyOn(room, 'live');
      const { window } = new JSDOM('', { runScripts: 'outside-only' });
      onTestFinished(() => window.close());
      const app = (window.eval(`${bundle}; start`) as Start)(room);
      const textAfterPut = async (key: string, value: string): Promise<string> => {
        await cluster.put(key, value);
        await tabs.sleep(2000);
        return window.document.body.textContent.trim();
      };
      expect(await textAfterPut('a/1', '1')).toBe('1');
      app.setPrefix('private/');
      expect(await textAfterPut('private/1', '2')).toMatch(role === 'guest' ? /does not cover/ : /^2$/);
      app.setPrefix('b/');
      expect(await textAfterPut('b/1', '3')).toBe('3');
      expect(await textAfterPut('a/2', '4')).toBe('3');
      app.stop();
      await textAfterPut('b/2', '5');
      const sizes = live.mock.results.map(
        ({ value }) => (value as LiveView<unknown>).getSnapshot().entries.length,
      );
      expect(sizes).toEqual([1, role === 'guest' ? 0 : 1, 1]);
    })(),
  );
});
