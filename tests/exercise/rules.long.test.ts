import { expect, test } from 'vitest';
import { grade } from '../../exercise/grade.ts';
import type { RuleName } from '../../exercise/solution/adapter.ts';
import { callRule } from '../../exercise/solution/calls.ts';
import { compile, load } from '../../exercise/solution/file.ts';
import { TASKS } from '../../exercise/tasks/stages.ts';
import { filledIn, REFUSALS, TEMPLATE, UNSAFE } from './answers.ts';
import { fileWith, taskOf } from './support.ts';

async function gradeOf(name: RuleName, body: string): Promise<{ kind: string; report?: string }> {
  return grade(await compile(fileWith(filledIn({ [name]: body }))), taskOf(name));
}

test('the template, the tasks and the tested mistakes name the same rules', async () => {
  const blank = load((await compile(fileWith(TEMPLATE))).code);
  const names = TASKS.map(({ name }) => name);
  expect(Object.keys(blank).sort()).toEqual(names.toSorted());
  expect(UNSAFE.map(([name]) => name)).toEqual(names);
  for (const { name, parameters } of TASKS)
    expect(String(blank[name])).toContain(`(${parameters.join(', ')})`);
});

test.each(UNSAFE)('%s is unsafe as %s', async (name, body) => {
  const { kind, report } = await gradeOf(name, body);
  expect(kind).toBe('unsafe');
  expect(report).toContain(`This violates ${taskOf(name).safety}. See ${taskOf(name).section}.`);
});

test.each(REFUSALS)('%s fails if it refuses everything', async (name, body) => {
  const { kind, report } = await gradeOf(name, body);
  expect(kind).toBe('stalls');
  expect(report).toContain('This violates liveness');
});

test.each([
  ['a missing return', 'votedFor === null;', /returned undefined\.\s+It must return true or false/],
  ['a truthy result', 'candidate', /returned 'A'\.\s+It must return true or false/],
  ['a promise', 'Promise.resolve(true)', /returned Promise .*\s+It must return true or false/],
  [
    'an exception',
    'votedFor.length === 0',
    /votedFor = null[^]*threw TypeError.*\n {2}at .*exercise .*rules\.ts:14$/,
  ],
  ['a thrown string', "throw 'no';", /threw no$/],
  ['a remaining TODO', "if (!votedFor) return true; throw new Error('TODO');", /votedFor = 'A'[^]*TODO/],
  ['endless recursion', 'hasVoteToGive(votedFor, candidate)', /Maximum call stack/],
  [
    'an endless loop',
    'while (votedFor) console.log(votedFor); return true;',
    /endless loop\.\nIt printed:\n {2}A\n/,
  ],
  [
    'a loop that allocates',
    'const all = []; while (votedFor) all.push(1); return true;',
    /votedFor = 'A'[^]*endless loop/,
  ],
])('%s is reported with its call', async (_, body, expected) => {
  const { kind, report } = await gradeOf('hasVoteToGive', body);
  expect(kind).toBe('broken');
  expect(report).toMatch(expected);
});

test('no result is lost when the results fill the pipe', async () => {
  const program = await compile(fileWith(filledIn({ hasVoteToGive: 'candidate.repeat(4_000_000)' })));
  const results = callRule(program, 'hasVoteToGive', [
    [null, 'A'],
    [null, 'B'],
  ]);
  expect(results?.map(({ kind }) => kind)).toEqual(['returned', 'returned']);
});
