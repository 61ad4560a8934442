import { expect } from 'vitest';
import { createRandom, drawOne, nextInteger, type Random } from '../../../../src/core/common/random.ts';
import { describeOperation } from '../../../../src/harness/workloads/clients.ts';
import type { Call, Finding, Operation, Workload } from '../../../../src/harness/workloads/workload.ts';

export const MEMBERS = ['A', 'B', 'C'];

/** An operation that overlaps none with another `at`. */
export function operationAt(
  at: number,
  call: Call,
  result: unknown,
  outcome: Operation['outcome'] = 'ok',
): Operation {
  const end = outcome === 'unknown' ? Infinity : 2 * at + 1;
  return { ...call, member: 'A', outcome, result, call: 2 * at, return: end, callMs: at, returnMs: at };
}

/** Calls that follow each other, each with its result and outcome. */
export function sequence(
  ...calls: [f: string, args: unknown[], result?: unknown, Operation['outcome']?][]
): Operation[] {
  return calls.map(([f, args, result, outcome], at) => operationAt(at, { f, args }, result, outcome));
}

export function pick<T>(random: Random, ...choices: T[]): T {
  return drawOne(random, choices) as T;
}

/** Up to `max` operations that overlap at random. They have no results yet. */
export function drawHistory(random: Random, max: number, draw: (at: number) => Call): Operation[] {
  return Array.from({ length: nextInteger(random, 1, max) }, (_, at) => {
    const operation = operationAt(
      at,
      draw(at),
      null,
      pick(random, 'ok', 'ok', 'ok', 'ok', 'unknown', 'failed'),
    );
    return { ...operation, return: operation.return + 2 * pick(random, 0, 0, 1, 2, max) + at / (2 * max) };
  });
}

/** Usually returns the list as it is. Otherwise it drops, inserts or moves an item. */
export function damaged<T>(random: Random, list: readonly T[], extra: T): T[] {
  const copy = [...list];
  const anywhere = (): number => nextInteger(random, 0, copy.length);
  const damage = nextInteger(random, 0, 15);
  if (damage === 0) copy.splice(anywhere(), 1);
  if (damage === 1) copy.splice(anywhere(), 0, extra);
  if (damage === 2) copy.splice(anywhere(), 0, ...copy.splice(anywhere(), 1));
  return copy;
}

export function subsets<T>(items: readonly T[]): T[][] {
  return items.reduce<T[][]>((all, item) => [...all, ...all.map((subset) => [...subset, item])], [[]]);
}

/** Every choice of the operations that may have taken effect. */
export function possibleEffects(history: readonly Operation[]): Operation[][] {
  return subsets(history.filter(({ outcome }) => outcome === 'unknown')).map((some) =>
    history.filter((operation) => operation.outcome === 'ok' || some.includes(operation)),
  );
}

/** One round of final reads, which `answer` answers. */
export function readFinally(
  workload: Workload,
  history: Operation[],
  answer: (member: string, call: Call) => unknown,
): Promise<Finding | null> {
  return workload.readFinally(history, MEMBERS, (member, call) => {
    const operation = { ...operationAt(history.length + 100, call, answer(member, call)), member };
    history.push(operation);
    return Promise.resolve(operation);
  });
}

interface Trial {
  readonly history: readonly Operation[];
  readonly finding: Finding | null;
  readonly isGood: boolean;
}

/** Requires the oracle's verdict for each seed, and that the seeds reach a pass and each of the `properties`. */
export async function compareWithOracle(
  seeds: number,
  properties: readonly string[],
  run: (random: Random) => Trial | Promise<Trial>,
): Promise<void> {
  const reached = new Set<string>();
  for (let seed = 1; seed <= seeds; seed += 1) {
    const { history, finding, isGood } = await run(createRandom(seed));
    if (isGood !== (finding === null))
      expect.fail(
        [`seed ${seed}: ${finding?.text ?? 'passed'}`, ...history.map(describeOperation)].join('\n'),
      );
    reached.add(finding?.property ?? 'pass');
  }
  expect(reached).toEqual(new Set(['pass', ...properties]));
}
