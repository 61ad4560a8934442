import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it, onTestFinished } from 'vitest';
import { AREAS } from '../../../../tools/mutate/areas.ts';
import { typeCheckOf } from '../../../../tools/mutate/compiler.ts';
import { applyEdit, editsOf, shuffled } from '../../../../tools/mutate/edits.ts';
import { runLimited } from '../../../../tools/mutate/limited-process.ts';
import { PROBE, withProbes } from '../../../../tools/mutate/probes.ts';
import { Sources } from '../../../../tools/mutate/sources.ts';
import { planOf } from '../../../../tools/mutate/suites.ts';
import { Trials } from '../../../../tools/mutate/trial.ts';

it.each([
  ['if (a < b) f();', ['if (true) f();', 'if (false) f();', 'if (a <= b) f();']],
  ['f(a, { signal });', [';', 'f(a, );', 'f({ signal }, a);', 'f(a, { ...{} });']],
  ['x = a && b', [';', 'x = true && b', 'x = a && true', 'x = a || b']],
  ['const ms: 5 = given ?? 5;', ['const ms: 5 = undefined ?? 5;', 'const ms: 5 = given ?? 50;']],
  ['assert(a < b);', []],
])('each mutant of `%s` changes one thing', (source, expected) => {
  expect(editsOf('a.ts', source).map(({ after }) => after)).toEqual(expected);
});

it('a multiline statement is removed as a whole', () => {
  const source = 'let a;\nf(\n  a,\n);\nlet b;';
  expect(editsOf('a.ts', source).map((edit) => applyEdit(source, edit))).toEqual(['let a;\n;\nlet b;']);
});

it('a seed selects the same mutants after their lines move, and another seed selects different ones', () => {
  const source = 'f();\n'.repeat(50);
  const ids = (text: string, seed: number) =>
    shuffled(editsOf('a.ts', text), seed)
      .slice(0, 5)
      .map(({ id }) => id);
  expect(new Set(ids(source, 1)).size).toBe(5);
  expect(ids(`// moved\n${source}`, 1)).toEqual(ids(source, 1));
  expect(ids(source, 2)).not.toEqual(ids(source, 1));
});

it('all files listed in the mutation areas exist', () => {
  const named = Object.values(AREAS)
    .flat()
    .map((file) => (typeof file === 'string' ? file : file[0]));
  expect(named.filter((file) => !existsSync(file))).toEqual([]);
});

it.each([
  ['for (;;);', 'looped', { cpuMs: 200, idleMs: Infinity }],
  ['setInterval(() => {}, 1e6)', 'hung', { cpuMs: Infinity, idleMs: 500 }],
  ['process.kill(process.pid)', 'undecided', { cpuMs: Infinity, idleMs: Infinity }],
])('the process `%s` counts as %s', async (code, outcome, limits) => {
  expect(await runLimited(['-e', code], '.', limits)).toMatchObject({ outcome });
});

it('a run without any mutants does not count as a success', () => {
  const args = ['--import', 'tsx', 'tools/mutate/main.ts', 'src/instruments/check/history/event-error.ts'];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stderr).toContain('There are no edits to make');
  expect(status).toBe(2);
});

/** A checkout with these files. */
function projectWith(files: Readonly<Record<string, string>>): Sources {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'tabraft-project-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'), 'junction');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
  return new Sources(root);
}

function trialsOf(sources: Sources): Trials {
  const trials = new Trials(sources);
  onTestFinished(() => trials.close());
  return trials;
}

const testFile = (...tests: string[]): string =>
  [`import { expect, it } from 'vitest';`, `import * as a from './a.ts';`, ...tests].join('\n');

it('a mutant is killed, survives or is not reached, and the source file is unchanged', async () => {
  const source = ['tested', 'called', 'unused'].map((name) => `export const ${name} = () => 1;`).join('\n');
  const sources = projectWith({
    'a.ts': source,
    'a.test.ts': testFile(
      `it('is 1', () => expect(a.tested()).toBe(1));`,
      `it('runs', () => void a.called());`,
    ),
    'fails.test.ts': testFile(`it('is 2', () => expect(a.tested()).toBe(2));`),
  });
  const trials = trialsOf(sources);
  const edits = editsOf('a.ts', source);
  const baseline = await trials.baseline(['a.test.ts'], edits);
  const verdicts = [];
  for (const edit of edits) verdicts.push(await trials.judge(edit, baseline, Infinity));
  expect(verdicts).toMatchObject([
    { outcome: 'killed', reason: 'a.test.ts > is 1' },
    { outcome: 'survived', reason: '1 of the 1 tests that reach it have run' },
    { outcome: 'unreached' },
  ]);
  expect(readFileSync(join(sources.root, 'a.ts'), 'utf8')).toBe(source);
  await expect(trials.baseline(['fails.test.ts'], edits)).rejects.toThrow(
    'do not pass without an edit (failed)',
  );
});

it('an order-dependent test that fails when run alone does not count as killing a mutant', async () => {
  const source = 'export const one = () => 1;';
  const tests = [
    'let isReady = false;',
    `it('prepares', () => void (isReady = true));`,
    `it('needs it', () => expect([isReady, typeof a.one()]).toEqual([true, 'number']));`,
  ];
  const trials = trialsOf(projectWith({ 'a.ts': source, 'a.test.ts': testFile(...tests) }));
  const edits = editsOf('a.ts', source);
  const baseline = await trials.baseline(['a.test.ts'], edits);
  expect(await Promise.all(edits.map((edit) => trials.judge(edit, baseline, Infinity)))).toMatchObject([
    { outcome: 'undecided' },
  ]);
});

it('coverage probes do not change the code’s result, and report which branch ran', () => {
  const source = 'let n = 0;\nif (n > 5) n = 7; else n = n === 0 ? 2 : 3;\nn;';
  const edits = editsOf('a.ts', source);
  const reached = new Set<string>();
  expect(runInNewContext(withProbes(source, edits), { [PROBE]: (id: string) => reached.add(id) })).toBe(2);
  expect(edits.filter(({ id }) => !reached.has(id)).map(({ after }) => after)).toEqual([
    'if (n > 5) n = 70; else n = n === 0 ? 2 : 3;',
    'if (n > 5) n = 7; else n = n === 0 ? 2 : 30;',
  ]);
});

it('only arguments of the same type can be swapped', () => {
  const source = `declare function f(a: string, b: string, c: number): void;\nexport const g = () => f('a', 'b', NaN);`;
  const compiles = typeCheckOf(projectWith({ 'a.ts': source, 'tsconfig.json': '{}' }), ['a.ts']);
  expect(
    editsOf('a.ts', source)
      .filter(compiles)
      .map(({ after }) => after),
  ).toEqual([`export const g = () => f('b', 'a', NaN);`]);
});

it('a JavaScript module can be edited', () => {
  const source = 'export const f = (a, b) => a < b;';
  const compiles = typeCheckOf(projectWith({ 'a.mjs': source, 'tsconfig.json': '{}' }), ['a.mjs']);
  expect(editsOf('a.mjs', source).filter(compiles)).not.toEqual([]);
});

it('the mutated file’s own tests run first, and slow, distant tests are dropped to fit the budget', () => {
  const sources = projectWith({ 'lease.test.ts': '', 'other.test.ts': '' });
  const tests = [
    { file: 'other.test.ts', name: 'far and slow', cpuMs: 9000, reaches: [] },
    { file: 'other.test.ts', name: 'far', cpuMs: 500, reaches: [] },
    { file: 'lease.test.ts', name: 'near', cpuMs: 2000, reaches: [] },
  ];
  const plans = editsOf('src/lease.ts', 'f();').map((edit) => planOf(edit, tests, sources, 10_000));
  expect(plans).toMatchObject([[[{ name: 'near' }], [{ name: 'far' }]]]);
});

it('the diff since a commit includes changed lines, added lines and new files', () => {
  const sources = projectWith({ 'a.ts': 'a\nb\nc\nd\n' });
  const git = (line: string): unknown =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...line.split(' ')], {
      cwd: sources.root,
      stdio: 'ignore',
    });
  for (const line of ['init', 'add a.ts', 'commit --no-gpg-sign -m first']) git(line);
  writeFileSync(join(sources.root, 'a.ts'), 'a\nB\nB\nc\n');
  writeFileSync(join(sources.root, 'new.ts'), 'a\n');
  const { files, isChanged } = sources.changedSince('HEAD');
  expect(files.filter((file) => !file.startsWith('node_modules'))).toEqual(['a.ts', 'new.ts']);
  expect([1, 2, 3, 4].filter((line) => isChanged('a.ts', line))).toEqual([2, 3]);
  expect(isChanged('new.ts', 1)).toBe(true);
  expect(() => sources.changedSince('no-such-commit')).toThrow();
});
