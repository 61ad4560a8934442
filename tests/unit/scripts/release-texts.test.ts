import { cp, mkdtemp, readdir, rm } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { build, normalizePath, type Plugin } from 'vite';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { englishModules, translation } from '../../../scripts/texts/translation.ts';
import { NewerVersionError } from '../../../src/core/common/cluster-version.ts';
import { hasReleases, withSources } from '../../support/release-sources.ts';
import { RELEASE_COMMITS, type Version } from '../../support/releases.ts';
import { readyView } from '../../ui/fake-controller.ts';

/** The exports of each module, by its path below `texts`. */
type Texts = Record<string, Record<string, unknown>>;

/** Loads all texts as the page would. Lit's templates need no document until they are drawn. */
async function loadTexts(plugins: Plugin[]): Promise<Texts> {
  const entry = normalizePath(join(ROOT, 'src/lab/texts-of-test.js'));
  const lines = englishModules().map(([path, file]) => {
    const source = `./${file.slice(file.indexOf('/src/lab/') + '/src/lab/'.length)}`;
    return `export * as ${JSON.stringify(path)} from ${JSON.stringify(source)};`;
  });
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

/** 0.0.1 had no translations. */
const RELEASES = (Object.keys(RELEASE_COMMITS) as Version[]).filter((version) => version !== '0.0.1');

/** These texts have got further parameters, for values that they computed themselves up to 0.4.0. */
const FORMER_SIGNATURES: Record<string, string> = {
  'ring/link.ts linkText: 5 parameters': 'ring/link.ts linkText: 3 parameters',
  'status.ts statusText: 2 parameters': 'status.ts statusText: 1 parameters',
};

let english: Texts;

beforeAll(async () => {
  english = await loadTexts([]);
}, 300_000);

function call(texts: Texts, path: string, name: string, ...args: unknown[]): unknown {
  const text = texts[path]?.[name] as (...all: unknown[]) => unknown;
  return text(...args);
}

describe.skipIf(!hasReleases()).each(RELEASES)('a translation copied from the strings of %s', (release) => {
  let folder: string;
  let translated: Texts;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'tabraft-texts-'));
    await withSources(release, async (root) => {
      // 0.1.0 has one folder of texts.
      for (const feature of ['.', ...(await readdir(join(root, 'src/lab')))]) {
        const texts = join(root, 'src/lab', feature, 'texts');
        if (existsSync(texts)) await cp(texts, folder, { recursive: true });
      }
    });
    translated = await loadTexts([translation(folder)]);
  }, 300_000);

  afterAll(() => rm(folder, { recursive: true }));

  test('provides each string with the type and parameters that the page expects', () => {
    const former = release < '0.5.0' ? FORMER_SIGNATURES : {};
    expect(signaturesOf(translated, english)).toEqual(
      signaturesOf(english, english).map((line) => former[line] ?? line),
    );
  });

  test('can still resolve its imports from the source code', () => {
    const leaderless = {
      ...readyView(),
      phase: 'no-quorum',
      status: { ...readyView().status, role: 'follower' },
    };
    const said = (texts: Texts): unknown[] => [
      call(texts, 'format.ts', 'formatTime', 45_296_000),
      call(texts, 'status.ts', 'statusText', leaderless, true),
      call(
        texts,
        'ring/link.ts',
        'linkText',
        [{ id: 'x', kind: 'drop', from: 'A' }],
        'A',
        'B',
        'cut',
        'open',
      ),
      call(texts, 'ring/registers.ts', 'register', { key: '†x', value: '1', counter: 1, writer: 'A' }),
    ];
    const isReworded = release >= '0.7.0';
    expect(said(translated)).toEqual([
      '12:34:56',
      ...(isReworded
        ? [
            'No Raft leader: this tab is waiting for one',
            'The link from A to B is cut, and the reverse direction is healthy',
          ]
        : ['No leader heard: this tab waits for one', 'From A to B the link is cut, and back it works']),
      // A text that a release lacks falls back to today's.
      release < '0.3.0' || isReworded ? '†x is 1, with tag 1·A' : '†x is 1, with the tag 1·A',
    ]);
    // From 0.5.0 on, the page inserts the version.
    const footer = release < '0.5.0' ? /^tabraft \d+\.\d+/ : /^tabraft \{version\}$/;
    expect(translated['footer.ts']?.['release']).toMatch(footer);
  });

  if (release === '0.1.0')
    test.each([
      ['outdated', { phase: 'stopped', phaseDetail: new NewerVersionError().message }],
      ['stopped', { phase: 'stopped', phaseDetail: 'The disk has failed.' }],
      ['joining', { phase: 'joining' }],
      ['no-quorum', { phase: 'no-quorum', rules: [{ id: 'lesson:x', kind: 'drop' }] }],
      ['signaling-lost', { signaling: { state: 'lost', url: 'wss://table.test/', detail: null } }],
    ])('builds its banner "%s" from the current view model', (id, change) => {
      expect(call(translated, 'banners.ts', 'bannersOf', { ...readyView(), ...change })).toMatchObject([
        { id },
      ]);
    });

  // Only 0.3.0 has these texts in another wording than today's.
  if (release !== '0.3.0') return;

  test('shows its own strings, and falls back to English for missing ones', () => {
    const opening = translated['plots/opening.ts'];
    expect(opening?.['oneServer']).toEqual({
      tell: expect.stringContaining('two pale entries') as unknown,
    });
    expect(translated['safety-rules.ts']?.['rules']).toMatchObject({
      'leader-votes-again': { also: expect.stringContaining('§5.4.1') as unknown },
    });
  });
});
