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
import { expect, it, onTestFinished } from 'vitest';
import { AREAS } from '../../../../src/tools/mutate/areas.ts';
import { editsOf, sampleOf } from '../../../../src/tools/mutate/edits.ts';
import { runLimited } from '../../../../src/tools/mutate/limited-process.ts';
import { Trials } from '../../../../src/tools/mutate/trial.ts';

it.each([
  ['if (a < b) f();', ['if (true) f();', 'if (false) f();', 'if (a <= b) f();']],
  ['f(a, { signal });', [';', 'f(a, );', 'f(a, { ...{} });']],
  ['const ms: 5 = given ?? 5;', ['const ms: 5 = undefined ?? 5;', 'const ms: 5 = given ?? 50;']],
  ['assert(a < b);', []],
])('the edits of `%s` change one thing each', (source, expected) => {
  expect(editsOf('a.ts', source).map(({ after }) => after)).toEqual(expected);
});

it('a seed chooses the same edits after their lines have moved, and another seed others', () => {
  const source = 'f();\n'.repeat(50);
  const ids = (text: string, seed: number) => sampleOf(editsOf('a.ts', text), seed, 5).map(({ id }) => id);
  expect(new Set(ids(source, 1)).size).toBe(5);
  expect(ids(`// moved\n${source}`, 1)).toEqual(ids(source, 1));
  expect(ids(source, 2)).not.toEqual(ids(source, 1));
});

it('the areas name files that exist', () => {
  const named = Object.values(AREAS).flatMap(({ files, checks }) => [
    ...files.map((file) => (typeof file === 'string' ? file : file[0])),
    ...checks.flatMap((check) => ('tests' in check ? check.tests : [check.command[0]])),
  ]);
  expect(named.filter((file) => !existsSync(file))).toEqual([]);
});

it.each([
  ['for (;;);', 'looped', { cpuMs: 200, idleMs: Infinity }],
  ['setInterval(() => {}, 1e6)', 'hung', { cpuMs: Infinity, idleMs: 500 }],
  ['process.kill(process.pid)', 'undecided', { cpuMs: Infinity, idleMs: Infinity }],
])('the process `%s` counts as %s', async (code, outcome, limits) => {
  expect(await runLimited(['-e', code], '.', limits)).toMatchObject({ outcome });
});

it('a test kills the edit that it notices, and the source stays as it is', async () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'tabraft-project-')));
  const source = 'export const [tested, untested] = [1, 1];';
  const test = `import { expect, it } from 'vitest'; import { tested } from './a.ts'; it('is 1', () => expect(tested).toBe(1));`;
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'), 'junction');
  writeFileSync(join(root, 'a.ts'), source);
  writeFileSync(join(root, 'a.test.ts'), test);
  writeFileSync(join(root, 'fails.ts'), 'process.exit(1);');
  const trials = new Trials(root);
  onTestFinished(() => {
    trials.close();
    rmSync(root, { recursive: true });
  });
  const checks = [{ tests: ['a.test.ts'] }];
  const verdicts = [];
  for (const edit of editsOf('a.ts', source)) verdicts.push(await trials.judge(edit, checks));
  expect(verdicts).toMatchObject([
    { outcome: 'killed', reason: 'a.test.ts > is 1' },
    { outcome: 'survived' },
  ]);
  expect(readFileSync(join(root, 'a.ts'), 'utf8')).toBe(source);
  await expect(trials.baseline({ command: ['fails.ts'] })).rejects.toThrow('failed without an edit');
});
