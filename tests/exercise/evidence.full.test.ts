import { expect, test } from 'vitest';
import { check } from '../../tools/exercise/check.ts';
import { failedClaims } from '../../tools/exercise/evidence/claims.ts';
import { findCounterexample } from '../../tools/exercise/evidence/counterexample.ts';
import type { RuleName, Solution } from '../../tools/exercise/solution/adapter.ts';
import { compile, load } from '../../tools/exercise/solution/file.ts';
import { TASKS } from '../../tools/exercise/tasks/stages.ts';
import { linkedIn } from '../explore/support.ts';
import { filledIn, MORE_UNSAFE, REFUSALS, TEMPLATE, UNSAFE, UNUSUAL } from './answers.ts';
import { command, fileWith, taskOf } from './support.ts';

async function reportOn(name: RuleName, body: string): Promise<string[]> {
  const texts: string[] = [];
  const stage = { name, tasks: [taskOf(name)] };
  expect(await check(fileWith(filledIn({ [name]: body })), [stage], (text) => texts.push(text))).toBe(false);
  return texts;
}

/** The counterexample marks a call of the rule, and the report's first lines explain that call. */
async function expectMistake(report: string, name: RuleName): Promise<void> {
  const mistake = (await linkedIn(report)).mistake ?? expect.fail(report);
  expect(mistake.rule).toBe(name);
  expect(mistake.arguments.map((each) => each.name)).toEqual(taskOf(name).parameters);
  const lines = mistake.arguments.map((each) => `  ${each.name} = ${each.value}`);
  expect(report).toContain(
    [`${name} was called with`, ...lines, `and returned ${mistake.edited}.`].join('\n'),
  );
}

test.each(UNSAFE)(
  '%s gets a short counterexample that marks its call when implemented as %s',
  async (name, body, invariant) => {
    const report = (await reportOn(name, body)).join('\n');
    expect(report).toContain(`Violation of "${invariant}"`);
    expect(report).toMatch(/\n(http:\S+#counterexample=\S+|file:\S+)$/);
    expect(report.match(/^ +\d+\. /gm)?.length).toBeLessThanOrEqual(20);
    await expectMistake(report, name);
  },
);

test('the counterexample of Figure 8 says which entry a follower rejects', async () => {
  const report = (await reportOn('mayCommit', 'index > commitIndex')).join('\n');
  expect(report.match(/\w receives .* rejects .*/g)).toEqual([
    "B receives A's entry 5 of term 4. It rejects the request.",
  ]);
});

test.each(MORE_UNSAFE)(
  'the report explains why %s is wrong when implemented as %s',
  async (name, body, evidence) => {
    expect((await reportOn(name, body)).at(-1)).toContain(evidence);
  },
);

test.each(REFUSALS)(
  'the report shows a failing run or failing paper tests when %s is implemented as %s',
  async (name, body, evidence) => {
    const texts = await reportOn(name, body);
    expect(texts.at(-1)).toContain(evidence);
    // A cluster that rejects every change violates no invariant.
    if (name === 'mayChangeConfiguration') expect(texts.join()).not.toContain('The explorer found');
    else {
      expect((await linkedIn(texts.join('\n'))).violation.invariant).toBe('liveness');
      await expectMistake(texts.join('\n'), name);
    }
  },
);

test('a search that passes does not hide an unfinished one', () => {
  const finding = findCounterexample(
    {} as Solution,
    [],
    [
      { members: '5', operations: ['campaign', 'write'], slow: Infinity },
      { members: '1', operations: ['write'], slow: 1 },
    ],
  );
  expect(finding).toEqual({
    verdict: 'unfinished',
    report: 'The search stopped because there are too many states.',
  });
});

test.each(TASKS)('the searches and paper tests of $name pass with a correct rule', async (task) => {
  const file = fileWith(filledIn(UNUSUAL));
  const solution = load((await compile(file)).code);
  expect(findCounterexample(solution, [task], task.searches)).toHaveProperty('verdict', 'passed');
  expect(findCounterexample(solution, [task], 'walks')).toHaveProperty('verdict', 'passed');
  expect(failedClaims(file, task)).toEqual([]);
});

test.each([
  ['blank rules', TEMPLATE, 'at least one rule'],
  ['a rule that throws', filledIn({ hasVoteToGive: 'missing' }), 'missing is not defined'],
])('tabs do not start with %s', async (_, source, message) => {
  await expect(command(['tabs', '--file', fileWith(source)])).rejects.toThrow(message);
});
