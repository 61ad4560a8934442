import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { build, normalizePath, type Plugin } from 'vite';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { ENGLISH, modulesIn, translation } from '../../../scripts/texts/translation.ts';
import { readyView } from '../../ui/fake-controller.ts';

/** The exports of each module, by its path below `texts`. */
type Texts = Record<string, Record<string, unknown>>;

/** Loads all texts as the page would. Lit's templates need no document until they are drawn. */
async function loadTexts(plugins: Plugin[]): Promise<Texts> {
  const entry = normalizePath(join(ROOT, 'src/lab/texts-of-test.js'));
  const lines = modulesIn(ENGLISH).map((path) => `export * as '${path}' from './texts/${path}';`);
  const entryPlugin: Plugin = {
    name: 'all-texts',
    resolveId: (id) => (id === entry ? id : null),
    load: (id) => (id === entry ? lines.join('\n') : null),
  };
  const built = await build({
    configFile: false,
    root: ROOT,
    logLevel: 'error',
    plugins: [...plugins, entryPlugin],
    resolve: { conditions: ['node'] },
    build: {
      write: false,
      minify: false,
      lib: { entry, formats: ['iife'], name: 'texts' },
      rolldownOptions: { treeshake: { moduleSideEffects: false } },
    },
  });
  const [result] = [built].flat();
  const code = result !== undefined && 'output' in result ? result.output[0].code : '';
  return runInNewContext(`${code}; texts`, { URL, TextEncoder, TextDecoder, performance }) as Texts;
}

/** A line for each text, with its type and the number of its parameters. */
function signaturesOf(texts: Texts, names: Texts): string[] {
  return Object.entries(names).flatMap(([path, module]) =>
    Object.keys(module).map((name) => {
      const text = texts[path]?.[name];
      return `${path} ${name}: ${typeof text === 'function' ? `${text.length} parameters` : typeof text}`;
    }),
  );
}

let english: Texts;

beforeAll(async () => {
  english = await loadTexts([]);
}, 300_000);

function call(texts: Texts, path: string, name: string, ...args: unknown[]): unknown {
  const text = texts[path]?.[name] as (...all: unknown[]) => unknown;
  return text(...args);
}

describe('a translation copied from the English strings', () => {
  let folder: string;
  let translated: Texts;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'tabraft-texts-'));
    await cp(ENGLISH, folder, { recursive: true });
    translated = await loadTexts([translation(folder)]);
  }, 300_000);

  afterAll(() => rm(folder, { recursive: true }));

  test('provides each string with the type and parameters that the page expects', () => {
    expect(signaturesOf(translated, english)).toEqual(signaturesOf(english, english));
  });

  test('can still resolve its imports from the source code', () => {
    const leaderless = {
      ...readyView(),
      phase: 'no-quorum',
      status: { ...readyView().status, role: 'follower' },
    };
    const said = (texts: Texts): unknown[] => [
      call(texts, 'format.ts', 'formatTime', 45_296_000),
      call(texts, 'shell.ts', 'statusText', leaderless, true),
      call(texts, 'stage.ts', 'linkText', [{ id: 'x', kind: 'drop', from: 'A' }], 'A', 'B', 'cut', 'open'),
      call(texts, 'stage.ts', 'register', { key: '†x', value: '1', counter: 1, writer: 'A' }),
    ];
    expect(said(translated)).toEqual([
      '12:34:56',
      'No Raft leader: this tab is waiting for one',
      'The link from A to B is cut, and the reverse direction is healthy',
      '†x is 1, with tag 1·A',
    ]);
  });
});
