import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { compileFunction, runInNewContext } from 'node:vm';
import { build, type InlineConfig } from 'vite';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import tabraft, { type PluginOptions } from '../../../../src/rooms/library/bindings/vite.ts';
import { TAKEN_LINK_KEY } from '../../../../src/rooms/library/api/taken-link.ts';
import { withEarlySocket } from '../../../../src/rooms/library/browser/early-socket.ts';
import * as hints from '../../../../src/rooms/library/bindings/vite-hints.ts';

const root = mkdtempSync(join(tmpdir(), 'tabraft-hints-'));
afterAll(() => rmSync(root, { recursive: true }));

const workerOf = (file: string, name: string) =>
  `export const start = () => new Worker(new URL('./${file}', import.meta.url), { type: 'module', name: '${name}' });`;
const SCRIPTS = {
  'index.html': "import { start } from '/library.js'; import * as own from '/own.js'; start(); own.start();",
  'deep/page.html': "import { start } from '/library.js'; start();",
  'lazy.html': "onclick = async () => (await import('/library.js')).start();",
};
const FILES = {
  ...Object.fromEntries(
    Object.entries(SCRIPTS).map(([page, code]) => [
      page,
      `<head><script type="module">${code}</script></head>`,
    ]),
  ),
  'library.js': workerOf('worker.js', 'tabraft'),
  'worker.js': 'postMessage(1);',
  'guest.js': "export const open = (options) => postMessage([Symbol.for('tabraft/early-socket'), options]);",
  'own.js': workerOf('other.js', 'mine'),
  'other.js': 'postMessage(2);',
};
for (const [name, text] of Object.entries(FILES)) {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
}

/** The workers that each built page preloads, without their hashes. */
async function hintsOf(config: InlineConfig, options?: PluginOptions): Promise<string[][]> {
  const pages = Object.keys(SCRIPTS);
  const input = pages.map((page) => join(root, page));
  await build({
    root,
    configFile: false,
    logLevel: 'error',
    plugins: [tabraft(options)],
    build: { rolldownOptions: { input } },
    ...config,
  });
  return pages.map((page) =>
    Array.from(
      readFileSync(join(root, 'dist', page), 'utf8').matchAll(
        /rel="modulepreload"[^>]* href="([^"]*\/(?:worker|other))-/g,
      ),
      ([, url = '']) => url,
    ),
  );
}

test.each([
  ['/', '/assets/worker', '/assets/worker'],
  ['/quiz/', '/quiz/assets/worker', '/quiz/assets/worker'],
  ['./', './assets/worker', '../assets/worker'],
])('with the base %s, only pages that import the library preload its worker', async (base, top, deep) => {
  expect(await hintsOf({ base })).toEqual([[top], [deep], []]);
});

test('a page gets no preload hint if the app opts out or builds its own URLs', async () => {
  const experimental = { renderBuiltUrl: (file: string) => `https://cdn.test/${file}` };
  expect([await hintsOf({}, { hints: false }), await hintsOf({ experimental })].flat(2)).toEqual([]);
});

describe('a page with guest code', () => {
  const LAZY =
    "onclick = async () => (await import('/library.js')).start(); onblur = () => import('/own.js');";
  const EAGER = "import { start } from '/library.js'; start();";

  /** Runs the page's hint, and returns what that loads or opens. */
  function effectsOf(html: string, hash: string, taken?: string): string[] {
    const effects: string[] = [];
    runInNewContext(/<script type="module" async[^>]*>([^]*?)<\/script>/.exec(html)?.[1] ?? '', {
      URL,
      location: { hash },
      // Without this, reading the storage throws, as a blocked one does.
      ...(taken !== undefined && {
        sessionStorage: { getItem: (key: string) => (key === TAKEN_LINK_KEY ? taken : null) },
      }),
      WebSocket: function (url: string) {
        effects.push(url);
      },
      document: {
        baseURI: `https://app.test/quiz/${hash}`,
        querySelector: () => null,
        createElement: () => ({}),
        head: { append: ({ href }: { href: string }) => effects.push(href.replace(/-.*/, '')) },
      },
    });
    return effects;
  }

  test.each([
    {
      signaling: '/signaling',
      code: LAZY,
      member: ['/assets/library', '/assets/worker'],
      guest: ['wss://app.test/signaling'],
    },
    { signaling: './signaling', code: '', member: [], guest: ['wss://app.test/quiz/signaling'] },
    { signaling: '//other.test/signaling', code: EAGER, member: ['/assets/worker'], guest: [] },
    { signaling: 'wss://other.test/signaling', code: '', member: [], guest: [] },
  ])(
    'preloads $member for a member, and connects early to $guest for a guest',
    async ({ signaling, code, member, guest }) => {
      const input = join(root, 'roles.html');
      const script = `import { open } from '/guest.js'; open({ signaling: '${signaling}' }); ${code}`;
      writeFileSync(input, `<head><script type="module">${script}</script></head>`);
      await build({
        root,
        configFile: false,
        logLevel: 'error',
        plugins: [tabraft()],
        build: { rolldownOptions: { input } },
      });
      const html = readFileSync(join(root, 'dist/roles.html'), 'utf8');
      expect(html).not.toContain('<link');
      expect(html.includes(' async')).toBe(member.length + guest.length > 0);
      expect(effectsOf(html, '')).toEqual(member);
      const link = `#g=${'a'.repeat(87)}`;
      expect(effectsOf(html, link)).toEqual(guest);
      expect(effectsOf(html, '#/route', link)).toEqual(guest);
      expect(effectsOf(html, `#c=${'a'.repeat(22)}`, link)).toEqual(
        member.length > 0 ? [...member, ...guest] : [],
      );
    },
  );
});

describe.each([
  { name: 'tabraft/early-socket', code: 'tabraft/early-socket', hash: `#g=${'a'.repeat(87)}` },
  { name: 'tabraft/member-socket', code: "worker.js, name: 'tabraft'", hash: `#c=${'a'.repeat(22)}` },
])('the script for $name', ({ name, code, hash }) => {
  test.each([
    { steps: ['script', 'library'], states: [1] },
    { steps: ['library', 'script'], states: [1] },
    { steps: ['script'], states: [3] },
  ])('leaves a socket open after $steps only if it is in use', ({ steps, states }) => {
    onTestFinished(() => void Reflect.deleteProperty(globalThis, Symbol.for(name)));
    const sockets: Socket[] = [];
    class Socket {
      readonly OPEN = 1;
      readyState = 1;
      onopen = vi.fn();
      constructor(readonly url: string) {
        sockets.push(this);
      }
      close() {
        this.readyState = 3;
      }
    }
    const entry = { fileName: 'main.js', code: `${code}; signaling: '/signaling'` };
    const script =
      hints.hintsOf(entry, { 'worker.js': { fileName: 'worker.js' } }, String).at(-1)?.children ?? '';
    const page = {
      location: { hash },
      document: { baseURI: 'https://app.test/' },
      WebSocket: Socket,
      setTimeout: (callback: () => void) => callback(),
    };
    const web = withEarlySocket({ openSocket: (url: string) => new Socket(url) as never }, name);
    for (const step of steps)
      if (step === 'library') web.openSocket('wss://app.test/signaling');
      else Reflect.apply(compileFunction(script, Object.keys(page)), null, Object.values(page));
    for (const socket of sockets) socket.onopen();
    expect(sockets.map(({ readyState }) => readyState)).toEqual(states);
  });
});
