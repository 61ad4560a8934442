import { expect, test } from 'vitest';
import { grade } from '../../tools/exercise/grade.ts';
import type { RuleName } from '../../tools/exercise/solution/adapter.ts';
import { callRule } from '../../tools/exercise/solution/calls.ts';
import { compile, load } from '../../tools/exercise/solution/file.ts';
import { TASKS } from '../../tools/exercise/tasks/stages.ts';
import { filledIn, REFUSALS, TEMPLATE, UNSAFE } from './answers.ts';
import { fileWith, taskOf } from './support.ts';
import { gateSample } from '../support/gate-sample.ts';

async function gradeOf(
  name: RuleName,
  body: string,
): Promise<{ kind: string; report?: string; canRun?: boolean }> {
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

test.each(gateSample(2, UNSAFE))('%s is unsafe when implemented as %s', async (name, body) => {
  const { kind, report } = await gradeOf(name, body);
  expect(kind).toBe('unsafe');
  expect(report).toContain(`This violates ${taskOf(name).safety}. See ${taskOf(name).section}.`);
});

test.each(gateSample(1, REFUSALS))('%s fails if it refuses everything', async (name, body) => {
  const { kind, report } = await gradeOf(name, body);
  expect(kind).toBe('stalls');
  expect(report).toContain('This violates liveness');
});

test.each([
  ['a missing return', 'votedFor === null;', /returned undefined\.\s+It must return true or false/],
  ['a truthy non-boolean result', 'candidate', /returned 'A'\.\s+It must return true or false/],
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
    'an endless loop that allocates memory',
    'const all = []; while (votedFor) all.push(1); return true;',
    /votedFor = 'A'[^]*endless loop/,
  ],
])('%s is reported with the failing call', async (_, body, expected) => {
  const { kind, report, canRun } = await gradeOf('hasVoteToGive', body);
  expect(canRun).toBe(!body.includes('while'));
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

test.each<[RuleName, string, string]>([
  ['hasVoteToGive', 'votedFor === null', 'A already has this vote'],
  ['hasVoteToGive', 'true', 'already voted for A in this term, so B would get a second vote'],
  ['isUpToDate', 'candidate.lastIndex >= own.lastIndex', 'ends in an earlier term, so it is less up-to-date'],
  ['isUpToDate', 'candidate.lastTerm >= own.lastTerm', "same term, and the candidate's is shorter"],
  [
    'isElected',
    'votes.filter((v) => v.granted && voters.includes(v.voter)).length === (voters.length >> 1) + 1',
    '3 of 3 voters granted a vote, and a majority is 2 or more.\nThis violates liveness: a candidate that has',
  ],
  ['isElected', 'votes.filter((v) => v.granted).length > voters.length / 2', 'or more. D is not a voter.'],
  ['quorumIndex', 'Math.min(...matchIndexes)', '2 of 3 voters stored entry'],
  ['mayCommit', 'entryTerm === currentTerm', 'would decrease from 10 to 4'],
  ['commitIndexAfterAppend', 'Math.max(commitIndex, leaderCommit)', 'Entry 4 is not known to match'],
  ['commitIndexAfterAppend', 'Math.max(commitIndex, lastMatched)', 'The leader has not committed entry 4'],
  ['electorates', '[[]]', 'would not be enough, although that is a majority of both'],
  ['electorates', '[newVoters]', 'is not a majority of the old voters'],
  ['mayChangeConfiguration', 'committedTerm === currentTerm', 'at index 4, is not committed yet'],
])('the report explains the failing call when %s is implemented as %s', async (name, body, explanation) => {
  expect((await gradeOf(name, body)).report).toContain(explanation);
});
