import { failedClaims } from './evidence/claims.ts';
import { findCounterexample } from './evidence/counterexample.ts';
import { grade, type Grade } from './grade.ts';
import { compile, load, type Program } from './solution/file.ts';
import type { Stage } from './tasks/stages.ts';
import type { Search, Task } from './tasks/task.ts';

export type Print = (text: string) => void;

type Mistake = Extract<Grade, { report: string }> & { readonly task: Task };

const LABELS: Record<Grade['kind'], string> = {
  correct: 'ok',
  blank: 'to do',
  unsafe: 'WRONG',
  stalls: 'WRONG',
  broken: 'ERROR',
};
const MAX_CLAIMS = 3;

/** These searches call every rule. */
const TOGETHER: readonly Search[] = [
  { members: '3', operations: ['campaign', 'write'], slow: 1 },
  { members: '3', operations: ['read', 'change'], slow: 1 },
];

/** Prints the status of each rule in the stages, and explains the first mistake. Returns whether all rules pass. */
export async function check(
  file: string,
  stages: readonly Stage[],
  print: Print,
  tabsCommand = 'npm run exercise tabs',
): Promise<boolean> {
  const program = await compile(file);
  const grades: (Grade & { task: Task })[] = [];
  for (const stage of stages)
    for (const [at, task] of stage.tasks.entries()) {
      const result = grade(program, task);
      grades.push({ ...result, task });
      print(`${(at === 0 ? stage.name : '').padEnd(13)}${LABELS[result.kind].padEnd(7)}${task.name}`);
    }
  const correct = grades.filter(({ kind }) => kind === 'correct').map(({ task }) => task);
  print(`\nPassed: ${correct.length} of ${grades.length} rules.\n`);

  const mistake = grades.find((each) => 'report' in each);
  if (mistake !== undefined) {
    explain(file, program, mistake, print);
    return false;
  }
  const next = grades.find(({ kind }) => kind === 'blank')?.task;
  if (next !== undefined) {
    print(`Next, write ${next.name} (${next.section}).`);
    return false;
  }
  const finding = findCounterexample(load(program.code), correct, TOGETHER);
  if (finding.verdict !== 'passed') {
    print(
      `However, a cluster fails with these rules. Does each depend only on its arguments?\n\n${finding.report}`,
    );
    return false;
  }
  print(`The explorer found no violation with these rules. To run real tabs on them: ${tabsCommand}`);
  return true;
}

function explain(file: string, program: Program, mistake: Mistake, print: Print): void {
  const { kind, task } = mistake;
  // A broken rule has not passed its other calls, and one of them could end this process. So its report comes first.
  if (kind === 'broken') print(mistake.report);
  const run = mistake.canRun ? failingRun(program, mistake) : null;
  if (kind !== 'broken') print(run?.call ?? mistake.report);
  if (run !== null) print(`\nThe explorer found this run with your rule:\n\n${run.report}`);
  if (kind === 'broken' || (kind === 'unsafe' && run !== null)) return;
  const claims = failedClaims(file, task).slice(0, MAX_CLAIMS);
  if (claims.length > 0) print(['\nThese tests in tests/paper fail with your rule:', ...claims].join('\n  '));
  else if (run === null)
    print('\nThe short test runs do not reach this mistake, so work from the call above.');
}

/**
 * Shows what the mistake does to a cluster whose other rules are the built-in ones. A rule can have several mistakes, so
 * `call` explains the one that this run marks.
 */
function failingRun(
  program: Program,
  { kind, task }: Mistake,
): { call: string | null; report: string } | null {
  const finding = findCounterexample(load(program.code), [task], kind === 'unsafe' ? task.searches : 'walks');
  if (finding.verdict !== 'violated') return null;
  const inRun = finding.args && grade(program, task, [finding.args]);
  return { call: inRun !== null && 'report' in inRun ? inRun.report : null, report: finding.report };
}
