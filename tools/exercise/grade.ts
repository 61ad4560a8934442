import { inspect } from 'node:util';
import { callRule, describeResult, ENDLESS, type CallResult } from './solution/calls.ts';
import type { Program } from './solution/file.ts';
import { judge, type Task } from './tasks/task.ts';

export type Grade =
  | { readonly kind: 'correct' | 'blank' }
  /** A broken rule is missing, throws, never returns, or returns the wrong type. */
  | {
      readonly kind: 'unsafe' | 'stalls' | 'broken';
      readonly report: string;
      /** False if the rule is missing, or might never return. */
      readonly canRun: boolean;
    };

/** Calls the rule with all the cases, and reports the first instance of its most serious problem. */
export function grade(program: Program, task: Task, cases = task.cases): Grade {
  const { name, returns, section } = task;
  const results = callRule(program, name, cases);
  if (results === null)
    return {
      kind: 'broken',
      report: `Your file must contain "export function ${name}". See tools/exercise/template.txt.`,
      canRun: false,
    };
  if (results[0]?.kind === 'threw' && results[0].text === 'Error: TODO') return { kind: 'blank' };
  const last = results.at(-1) ?? ENDLESS;
  const canRun = last.kind === 'threw' || (last.kind === 'returned' && results.length === cases.length);
  let worst: Grade = { kind: 'correct' };
  for (const [at, args] of cases.entries()) {
    const result = results[at] ?? ENDLESS;
    const call = (): string => describeCall(program, task, args, result);
    if (result.kind !== 'returned') return { kind: 'broken', report: call(), canRun };
    if (!returns.matches(result.value))
      return { kind: 'broken', report: `${call()}\n\nIt must return ${returns.description}.`, canRun };
    const kind = judge(task, result.value, args);
    if (kind === 'correct' || kind === worst.kind || worst.kind === 'unsafe') continue;
    const property: string = kind === 'unsafe' ? task.safety : `liveness: ${task.liveness}`;
    const explanation = task.explain(result.value, args);
    worst = {
      kind,
      report: `${call()}\n\n${explanation}\nThis violates ${property}. See ${section}.`,
      canRun,
    };
  }
  return worst;
}

function describeCall(
  program: Program,
  { name, parameters }: Task,
  args: unknown[],
  result: CallResult,
): string {
  const lines = [
    `${name} was called with`,
    ...parameters.map((parameter, at) => `  ${parameter} = ${inspect(args[at], { breakLength: Infinity })}`),
    `and ${describeResult(program, result)}`,
  ];
  if (result.printed !== '') lines.push('It printed:', result.printed.trimEnd().replace(/^/gm, '  '));
  return lines.join('\n');
}
