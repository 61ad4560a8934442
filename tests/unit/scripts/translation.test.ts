import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { build } from 'vite';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { translation } from '../../../scripts/texts/translation.ts';

const TRANSLATION = {
  'actions.ts': `export const resume = 'Fortsetzen';`,
  'model.ts': `export const roles = { leader: 'Anführer' };`,
  'format.ts': `export const plural = (count: number, one: string, many: string) => count === 1 ? one : many;`,
  // This one imports as its English original does.
  'shell.ts': `
    import { plural } from './format.ts';
    export const noRules = plural(0, 'Keine Regel', 'Keine Regeln');`,
};

const PAGE = `
  export * as actions from './texts/actions.ts';
  export * as shell from './texts/shell.ts';
  export * as views from './texts/views.ts';
  export { roles } from './texts/model.ts';`;

let folder: string;
let page: Record<'actions' | 'shell' | 'views' | 'roles', Record<string, unknown>>;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tabraft-texts-'));
  for (const [path, code] of Object.entries(TRANSLATION)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), code);
  }
  const entry = join(ROOT, 'src/lab/page-of-test.js');
  const built = await build({
    configFile: false,
    root: ROOT,
    logLevel: 'error',
    plugins: [
      translation(folder),
      {
        name: 'page',
        resolveId: (id) => (id === entry ? id : null),
        load: (id) => (id === entry ? PAGE : null),
      },
    ],
    build: {
      write: false,
      minify: false,
      lib: { entry, formats: ['iife'], name: 'page' },
      rolldownOptions: { treeshake: { moduleSideEffects: false } },
    },
  });
  const [result] = [built].flat();
  const code = result !== undefined && 'output' in result ? result.output[0].code : '';
  page = runInNewContext(`${code}; page`, { URL, TextEncoder, TextDecoder }) as typeof page;
});

afterAll(() => rm(folder, { recursive: true }));

test('a translation replaces strings, and imports as the English modules do', () => {
  expect(page.actions['resume']).toBe('Fortsetzen');
  expect(page.shell['noRules']).toBe('Keine Regeln');
});

test('a missing module, string or table key falls back to English', () => {
  expect(page.views['learn']).toBe('Learn');
  expect(page.actions['restart']).toBe('Restart');
  expect(page.roles).toMatchObject({ leader: 'Anführer', follower: 'Follower' });
});

test('an English sentence does not use the grammar of the translation', () => {
  expect((page.shell['rules'] as (count: number) => string)(2)).toBe('2 fault rules active.');
});

test('a file without an English original is an error, and is not ignored', async () => {
  const old = await mkdtemp(join(tmpdir(), 'tabraft-texts-'));
  onTestFinished(() => rm(old, { recursive: true }));
  for (const name of ['actions.ts', 'announcer.ts']) await writeFile(join(old, name), '');
  expect(() => translation(old)).toThrow(/has files that src\/lab\/texts does not have: announcer\.ts$/);
});

test('a missing translation folder is an error, and does not fall back to English', () => {
  expect(() => translation('src/lab/texts-xx')).toThrow('TEXTS: there is no folder src/lab/texts-xx');
});
