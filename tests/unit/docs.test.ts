import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { codeBlocksOf } from '../../scripts/testing/code-blocks.mjs';
import { brokenLinks } from '../support/links.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const FOLDERS = ['docs', 'examples', 'scripts', 'signaling', 'src', 'tests', 'tools'];
const PATHS = [
  ...readdirSync(ROOT),
  ...FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${folder}/${path.replaceAll('\\', '/')}`,
    ),
  ),
].filter((path) => !path.includes('/node_modules/'));
const PAGES = PATHS.filter((path) => path.endsWith('.md'));
/** The reader creates these. */
const EXAMPLES = [
  'my-raft/rules.ts',
  'lab.spec.ts',
  'workload.mjs',
  'tests/e2e/mine.spec.ts',
  'src/lab/texts-de',
  'src/lab/inspect/terms.ts',
];

const textOf = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** The first groups of all matches that do not exist, each with its page. */
function missing(pattern: RegExp, exists: (name: string) => boolean): string[] {
  const named = PAGES.flatMap((page) =>
    Array.from(textOf(page).matchAll(pattern), ([, name = '']) => ({ page, name })),
  );
  expect(named).not.toEqual([]);
  return named.filter(({ name }) => !exists(name)).map(({ page, name }) => `${page}: ${name}`);
}

test('every path mentioned in the docs exists', () => {
  const paths = new RegExp(`(?<![\\w./-])((?:${FOLDERS.join('|')})/[\\w./*-]*[\\w*])`, 'g');
  expect(
    missing(paths, (path) => PATHS.includes(path) || EXAMPLES.includes(path) || path.includes('*')),
  ).toEqual([]);
});

test('every source file mentioned in the docs exists in some folder', () => {
  const files = /(?<![\w./*-])(\w[\w./-]*\.(?:ts|mjs))\b/g;
  expect(
    missing(files, (file) => [...PATHS, ...EXAMPLES].some((path) => `/${path}`.endsWith(`/${file}`))),
  ).toEqual([]);
});

test('relative links in the docs point to existing files and headings', () => {
  expect(brokenLinks(ROOT, PAGES)).toEqual([]);
  // The check finds links that leave its root.
  expect(brokenLinks(join(ROOT, 'docs/testing'), ['simulator.md'])).not.toEqual([]);
});

test('the relative imports of a sample resolve from the path on its first line', async () => {
  const samples = new Map<string, string>();
  for (const page of PAGES)
    for (const { code } of await codeBlocksOf(page)) {
      const [, path] = /^\/\/ (\S+\/\S+\.ts)\s/.exec(code) ?? [];
      if (path !== undefined) samples.set(path, code);
    }
  const targets = [...samples].flatMap(([path, code]) =>
    ts
      .preProcessFile(code)
      .importedFiles.filter(({ fileName }) => fileName.startsWith('.'))
      .map(({ fileName }) => posix.join(posix.dirname(path), fileName)),
  );
  expect(targets).not.toEqual([]);
  expect(targets.filter((target) => !PATHS.includes(target) && !samples.has(target))).toEqual([]);
});

// A room can open with a fork in its status, and then no event follows.
test('code samples that listen for status changes also read the initial status', async () => {
  const listeners: { place: string; readsStatus: boolean }[] = [];
  for (const page of PAGES)
    for (const { heading, code } of await codeBlocksOf(page))
      for (const [, room] of code.matchAll(/(\w+)\.addEventListener\('change'/g))
        listeners.push({ place: `${page}: ${heading}`, readsStatus: code.includes(`${room}.status`) });
  expect(listeners).not.toEqual([]);
  expect(listeners.filter(({ readsStatus }) => !readsStatus)).toEqual([]);
});

test.each([
  ['code', 'src/tab/api/cluster-error.ts', 'type ErrorCode ='],
  ['status.phase', 'src/rooms/library/status/status.ts', 'type Phase ='],
  ['status.outage.cause', 'src/rooms/library/status/outage.ts', 'readonly cause:'],
  ['ice.problem', 'src/tab/webrtc/ice-report.ts', 'type IceProblem ='],
  ['status.code', 'src/rooms/library/api/guest-types.ts', 'type GuestCode ='],
])('troubleshooting has a row for each %s, and for nothing else', (heading, file, start) => {
  const between = (path: string, from: string, to: string) => textOf(path).split(from)[1]?.split(to)[0] ?? '';
  const namesIn = (text: string, pattern: RegExp) =>
    Array.from(text.matchAll(pattern), ([, name]) => name).sort();
  const problems = namesIn(between(file, start, ';'), /'([\w-]+)'/g).filter((name) => name !== 'ready');
  expect(problems).not.toEqual([]);
  const table = between('docs/troubleshooting.md', `\n| \`${heading}\` |`, '\n\n');
  expect(namesIn(table, /^\| `([\w-]+)` \|/gm)).toEqual(problems);
});

/** The public functions of a file, and the members of these interfaces in it. An overload appears several times. */
function declarationsIn(file: string, interfaces: string[] = []) {
  const source = ts.createSourceFile(file, textOf(file), ts.ScriptTarget.Latest, true);
  const declarations = source.statements.flatMap((statement): readonly ts.NamedDeclaration[] => {
    if (ts.isInterfaceDeclaration(statement))
      return interfaces.includes(statement.name.text) ? statement.members : [];
    return ts.isFunctionDeclaration(statement) && statement.getText().startsWith('export') ? [statement] : [];
  });
  return declarations
    .map((each) => ({
      name: each.name?.getText() ?? '',
      hasComment: ts.getJSDocCommentsAndTags(each).length > 0,
    }))
    .filter(({ name }) => !/EventListener$|^\[Symbol/.test(name));
}

test('each public call has a doc comment and one entry in the reference', () => {
  const calls = [
    ...[
      'src/rooms/library/index.ts',
      'src/rooms/library/guest.ts',
      'src/rooms/library/actions/index.ts',
    ].flatMap((file) => declarationsIn(file)),
    ...declarationsIn('src/rooms/library/api/guest-link.ts').filter(({ name }) => name === 'isGuestLink'),
    ...declarationsIn('src/rooms/library/api/taken-link.ts').filter(({ name }) => name === 'takeLink'),
    ...declarationsIn('src/rooms/library/api/link-text.ts').filter(({ name }) => name === 'redactLinks'),
    ...declarationsIn('src/rooms/library/actions/types.ts', ['Actions']),
    ...declarationsIn('src/tab/api/types.ts', ['Shared']).filter(({ name }) => name !== 'locks'),
    ...declarationsIn('src/rooms/library/api/types.ts', ['Cluster']),
    ...declarationsIn('src/tab/api/types.ts', ['LockManager']).map((call) => ({
      ...call,
      name: `locks.${call.name}`,
    })),
  ];
  const names = [...new Set(calls.map(({ name }) => name))].sort();
  // An editor shows the comment of the first overload for those that have none.
  expect(names.filter((name) => calls.find((call) => call.name === name)?.hasComment !== true)).toEqual([]);

  const reference = textOf('docs/library-reference.md');
  const entries = reference.matchAll(/^### ([\w.]+)\n\n`(?:\w+\.)?\1\b.*` → `.*`\n\n\S/gm);
  expect(Array.from(entries, ([, name]) => name).sort()).toEqual(names);
  const index = reference.slice(0, reference.indexOf('\n## '));
  expect(names.filter((name) => !index.includes(`[\`${name}\`]`))).toEqual([]);
});

test('the README and the performance page state the same size', () => {
  const [, size] = /The library adds (\d+ KB)/.exec(textOf('README.md')) ?? [];
  expect(textOf('docs/performance/README.md')).toContain(
    `| The library and its worker, with gzip | ${size} |`,
  );
});
