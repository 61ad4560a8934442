import { expect, test } from 'vitest';
import { checkArguments, METHODS, type WorkloadName } from '../../../../src/harness/workloads/all.ts';
import type { Method } from '../../../../src/harness/workloads/workload.ts';

const methodOf = (workload: WorkloadName, f: string): Method =>
  METHODS[workload][f] ?? expect.fail(`no ${f}`);

test('every method accepts its example', () => {
  for (const [f, method] of Object.values(METHODS).flatMap((methods) => Object.entries(methods)))
    expect(checkArguments(method, { f, args: method.example })).toBeNull();
});

test.each<[WorkloadName, string, unknown[], string]>([
  ['ids', 'generate', [1], 'generate() takes 0 arguments, not 1.'],
  ['register', 'put', ['x', 1], 'In put(key, value), value must be a string or null, not 1.'],
  ['set', 'add', [], 'add(element) takes 1 argument, not 0.'],
  ['counter', 'add', ['1'], 'In add(delta), delta must be an integer from -1000000 to 1000000, not "1".'],
  ['log', 'poll', ['x', -1], 'In poll(key, from), from must be an integer from 0 on, not -1.'],
  ['transactions', 'transact', [['read', 'x']], 'steps must be an array of ["read", key] and'],
  ['transactions', 'transact', [[['append', 'x']]], 'not [["append","x"]].'],
])('%s: %s explains why it rejects %j', (workload, f, args, message) => {
  expect(checkArguments(methodOf(workload, f), { f, args })).toContain(message);
});

test.each<[WorkloadName, string, unknown, unknown[]]>([
  ['ids', 'generate', 0, [undefined, Number.NaN, ['A', 1]]],
  ['set', 'read', ['a'], [new Set(['a']), [1], null]],
  ['counter', 'read', -1, ['1', Number.NaN, null]],
  ['log', 'append', 0, [-1, 0.5, '0']],
  [
    'log',
    'poll',
    [
      [0, 'a'],
      [5, 'b'],
    ],
    [
      ['a'],
      [
        [1, 'a'],
        [1, 'b'],
      ],
      [[-1, 'a']],
      [[0, null]],
    ],
  ],
  ['transactions', 'transact', [null, ['a']], [[['a']], [null, null], [['a'], ['a']]]],
])('%s: %s accepts only results of its shape', (workload, f, good, bad) => {
  const { result, example } = methodOf(workload, f);
  expect([good, ...bad].filter((value) => result?.accepts(value, example))).toEqual([good]);
});
