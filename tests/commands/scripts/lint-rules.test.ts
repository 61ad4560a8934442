import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const HTML = 'declare const html: (parts: TemplateStringsArray) => string;\n';
const SENTENCE = "export const text = 'The leader has left.';";
const AWAIT = 'declare const later: PromiseLike<number>;\nexport const value = await later;';

/** A folder, the source of a file in it, and the rules that must report that file. */
const CASES: [folder: string, source: string, rules: string[]][] = [
  ['src/lab/ring', SENTENCE, ['texts-apart']],
  ['src/lab/ring', `${HTML}export const view = html\`<p>leader</p>\`;`, ['texts-apart']],
  ['src/lab/ring', `${HTML}export const view = html\`<img alt="leader" />\`;`, ['texts-apart']],
  ['src/lab/ring', "throw new Error('The leader has left.');", []],
  ['src/lab/texts', SENTENCE, []],
  ['src/lab/node', SENTENCE, []],

  ['src/tab', 'export const all = { ...{ a: 1 } };', ['one-statement-a-line']],
  ['src/core', 'export const all = [...[1], 2];', ['one-statement-a-line']],
  ['tests', 'export const [a, b] = [1, 2];', ['one-statement-a-line']],
  ['src/tab', 'export const p = { a: 1, b: 2 };\n[p.a, p.b] = [p.b, p.a];', ['one-statement-a-line']],
  ['src/tab', 'export const [first] = [...new Set<number>()];', []],

  ['src/core', AWAIT, ['no-await']],
  ['src/core', 'export const now = Date.now();', ['no-restricted-globals']],
  ['src/core', 'export const now = performance.now();', ['no-restricted-globals']],
  ['src/core', 'setTimeout(() => 0);', ['no-restricted-globals']],
  ['src/core', 'setInterval(() => 0);', ['no-restricted-globals']],
  ['src/core', 'export const id = crypto.randomUUID();', ['no-restricted-globals']],
  ['src/core', 'export const done = Promise.resolve();', ['no-restricted-globals']],
  ['src/core', 'export const chance = Math.random();', ['no-restricted-properties']],
  ['src/tab', `${AWAIT}\nexport const time = Date.now() + Math.random();`, []],

  ['src/tab', 'console.log(1);', ['no-console']],
  ['signaling', 'console.log(1);', []],
  ['src/tab', `export function long(): void {\n${'Date.now();\n'.repeat(79)}}`, ['max-lines-per-function']],
  // This rule needs types.
  ['src/tab', 'declare function save(): Promise<void>;\nsave();\nexport {};', ['no-floating-promises']],
];
const PLANTED = CASES.map(([folder, source, rules], index) => ({
  file: `${folder}/planted-${index}.ts`,
  source,
  rules,
}));

let project: string;
let status: number | null;
let diagnostics: { filename: string; code: string }[];

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'tabraft-lint-'));
  for (const path of ['.oxlintrc.json', 'tsconfig.json', 'scripts/lint'])
    cpSync(join(ROOT, path), join(project, path), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), join(project, 'node_modules'), 'junction');
  for (const { file, source } of PLANTED) {
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), source);
  }
  const oxlint = join(ROOT, 'node_modules/oxlint/bin/oxlint');
  const args = [oxlint, '--format', 'json', ...PLANTED.map(({ file }) => file)];
  const result = spawnSync(process.execPath, args, { cwd: project, encoding: 'utf8' });
  status = result.status;
  ({ diagnostics } = JSON.parse(result.stdout) as { diagnostics: typeof diagnostics });
}, 120_000);

afterAll(() => {
  rmSync(project, { recursive: true, force: true });
});

test('the linter fails on planted violations', () => {
  expect(status).toBe(1);
});

test.each(PLANTED)('the linter reports $rules in $file', ({ file, rules }) => {
  const reports = diagnostics.filter(({ filename }) => filename.replaceAll('\\', '/') === file);
  // A code has the form `plugin(rule)`.
  expect(reports.map(({ code }) => /\((.*)\)/.exec(code)?.[1])).toEqual(rules);
});
