import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RULES } from '../../src/core/raft/rules.ts';
import { linkedIn } from '../explore/support.ts';
import { filledIn, TEMPLATE, UNUSUAL } from './answers.ts';
import { command, fileWith, temporaryFolder } from './support.ts';

const check = (source: string, ...args: string[]) => command([...args, '--file', fileWith(source)]);

test('the first run creates the file, and later runs never change it', async () => {
  const root = temporaryFolder();
  const file = join(root, 'my-raft/rules.ts');
  expect((await command([], root)).status).toBe(0);
  expect(readFileSync(file, 'utf8')).toBe(TEMPLATE);
  for (const [source, expected] of [
    [filledIn({ mayServeReads: UNUSUAL.mayServeReads }), 'Next, write isReadConfirmed (§8).'],
    ['', 'must contain "export function mayServeReads"'],
  ] as const) {
    writeFileSync(file, source);
    const { status, output } = await command(['reads'], root);
    expect(output).toContain(expected);
    expect(status).toBe(1);
    expect(readFileSync(file, 'utf8')).toBe(source);
  }
});

test('an unusual but correct solution passes, with a byte order mark and Windows line endings', async () => {
  const { status, output } = await check(`\uFEFF${filledIn(UNUSUAL).replaceAll('\n', '\r\n')}`);
  expect(output).toContain('Passed: 12 of 12 rules.');
  expect(status, output).toBe(0);
});

test('an unsafe rule gets the report that the manual shows', async () => {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/exercise.md'), 'utf8');
  const { status, output } = await check(filledIn({ durableBefore: "'term'" }), 'replication');
  expect(output).toContain(/```text\n([^]*?)\n```/.exec(manual)?.[1]);
  expect(status).toBe(1);
});

test('a rule is rejected if it passes the direct test calls but fails in a cluster', async () => {
  const hasVoteToGive = `candidate.length === 1 && ${UNUSUAL.hasVoteToGive}`;
  const { status, output } = await check(filledIn({ ...UNUSUAL, hasVoteToGive }), 'elections');
  expect(output).toContain('the cluster commits nothing');
  expect((await linkedIn(output)).violation.invariant).toBe('liveness');
  expect(status).toBe(1);
});

test('the report for a rule that throws shows the failing call, and then a counterexample', async () => {
  const { output } = await check(filledIn({ mayServeReads: "throw new Error('oops');" }), 'reads');
  expect(output.match(/threw Error: oops|The explorer found|tests\/paper/g)).toEqual([
    'threw Error: oops',
    'The explorer found',
  ]);
  expect((await linkedIn(output)).violation.detail).toContain('stops with the error "oops"');
});

test('a file that cannot be loaded is reported with the line number', async () => {
  await expect(check(filledIn({ hasVoteToGive: 'votedFor or candidate' }))).rejects.toThrow(
    /does not compile[^]*rules\.ts:14:[^]*votedFor or candidate/,
  );
  await expect(check(`\nmissing();\n${TEMPLATE}`)).rejects.toThrow(
    /outside your functions threw ReferenceError.*\n.*rules\.ts:2$/,
  );
});

test.each([
  ['election', 'Expected one of elections,'],
  ['--file missing.ts', 'There is no file'],
  ['--port 1', 'only to tabs'],
  ['tabs --port x', 'Expected a number'],
])('"%s" is rejected, and creates nothing', async (args, message) => {
  const root = temporaryFolder();
  await expect(command(args.split(' '), root)).rejects.toThrow(message);
  expect(readdirSync(root)).toEqual([]);
});

test('the report for a rule with two mistakes explains the one that its counterexample shows', async () => {
  const { output } = await check(filledIn({ commitIndexAfterAppend: 'leaderCommit' }), 'commits');
  const [, from] = /The commit index would decrease from (\d+)/.exec(output) ?? [];
  expect(output).toContain(`lowers its commit index from ${String(from)}`);
});

test('a leftover edit of the core’s rules changes neither the verdict nor the counterexample', async () => {
  const source = filledIn({ hasVoteToGive: 'true' });
  const reportOf = async (): Promise<string> =>
    (await check(source, 'elections')).output.replace(/^Rules from .*/, '');
  const expected = await reportOf();
  const original = { ...RULES };
  onTestFinished(() => void Object.assign(RULES, original));
  Object.assign(RULES, { hasVoteToGive: () => true, mayCommit: () => false });
  expect(await reportOf()).toBe(expected);
  expect(expected).toMatch(
    /Mistake in step \d+: \w calls hasVoteToGive\(votedFor = '\w', candidate = '\w'\)/,
  );
});

test('a choice that Raft leaves open is not marked as the mistake', async () => {
  const durableBefore = "response === 'vote' ? 'log' : 'term'";
  const { output } = await check(filledIn({ durableBefore }), 'replication');
  expect(output).toContain("calls durableBefore(response = 'acknowledgement')");
});
