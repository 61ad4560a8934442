import type { Mutant } from '../src/sim/common/mutant.ts';
import { plural } from '../src/shared/text/plural.ts';
import { explore, scenariosOf, transitionsOf, type Bounds } from './explore.ts';
import type { Options } from './options.ts';
import { reportOf } from './report/report.ts';
import { replay, shorten } from './search/counterexample.ts';
import type { Scheduler, Step } from './search/scheduler.ts';

const PASSED = 0;
const VIOLATED = 1;
const UNFINISHED = 3;

/** Leaves room for the set of visited states to double, so that the process stays below 2 GB. */
const MAX_MEMORY_BYTES = 1.4e9;

export interface Terminal {
  print(line: string): void;
  progress(line: string): void;
}

const countOf = (count: number): string => Math.round(count).toLocaleString('en');

/** Runs the command, and returns its exit status. */
export function run({ plan, mutant, timeLimitMs, replay: codes }: Options, terminal: Terminal): number {
  const began = performance.now();
  let total = 0;
  // These lines wait for the verdict, so that a counterexample comes first.
  const searched: string[] = [];
  for (const bounds of plan) {
    if (codes !== null) return printReplay(bounds, mutant, codes, terminal);
    const outcome = explore(bounds, mutant, (states) => {
      terminal.progress(`${countOf(states)} states so far: ${flagsOf(bounds)}`);
      if (performance.now() - began > timeLimitMs) return 'the time limit is reached';
      return process.memoryUsage.rss() > MAX_MEMORY_BYTES ? 'the memory limit is reached' : null;
    });
    total += outcome.states;
    if (outcome.verdict === 'violated') return printCounterexample(bounds, mutant, outcome, terminal);
    searched.push(`${outcome.verdict} ${countOf(outcome.states).padStart(10)} states  ${flagsOf(bounds)}`);
    if (outcome.verdict === 'passed') continue;
    terminal.print(searched.join('\n'));
    const all = scenariosOf(bounds);
    const place = `scenario ${outcome.scenarios + 1} of ${all.length} (${String(all[outcome.scenarios])})`;
    terminal.print(`\nUnfinished in ${place}: ${outcome.reason}. This is not a pass.`);
    return UNFINISHED;
  }
  terminal.print(searched.join('\n'));
  const seconds = (performance.now() - began) / 1000;
  const cost = `${seconds.toFixed(1)} s, ${countOf(total / seconds)} states/s, ${countOf(process.resourceUsage().maxRSS / 1024)} MB`;
  const scenarios = plural(plan.flatMap(scenariosOf).length, 'scenario');
  terminal.print(`\nNo violation within these bounds: ${countOf(total)} states in ${scenarios} (${cost}).`);
  return PASSED;
}

function scenarioFlags({ protocol, members, operations }: Bounds): string {
  return `--protocol ${protocol} --members ${members} --operations ${String(operations)}`;
}

export function flagsOf(bounds: Bounds): string {
  const { among, slow, isOrdered } = bounds;
  const kinds = among === undefined ? '' : ` --among ${[...new Set(scenariosOf(bounds).flat())].join()}`;
  return `${scenarioFlags(bounds)} --slow ${slow === Infinity ? 'all' : slow}${isOrdered ? ' --ordered' : ''}${kinds}`;
}

function printCounterexample(
  searched: Bounds,
  mutant: Mutant | null,
  { scheduler, steps }: { scheduler: Scheduler; steps: readonly Step[] },
  terminal: Terminal,
): number {
  const bounds = { ...searched, operations: scheduler.operations };
  const { codes, isShortest } = shorten(scheduler, steps);
  printReplay(bounds, mutant, codes, terminal);
  terminal.print(
    isShortest
      ? '\nThis scenario has no shorter counterexample.'
      : '\nA shorter counterexample may exist: there are too many interleavings to rule that out.',
  );
  const command = ['npm run explore --', scenarioFlags(bounds)];
  if (mutant !== null) command.push(`--mutant ${mutant.name}`);
  if (codes.length > 0) command.push(`--replay ${codes.join('.')}`);
  terminal.print(`Replay: ${command.join(' ')}`);
  return VIOLATED;
}

function printReplay(
  bounds: Bounds,
  mutant: Mutant | null,
  codes: readonly string[],
  terminal: Terminal,
): number {
  const transitions = transitionsOf(bounds, mutant);
  const replayed = replay(transitions, scenariosOf(bounds).flat(), codes);
  const { text, invitation } = reportOf(transitions.model, bounds, replayed);
  terminal.print(text);
  if (invitation !== null) {
    terminal.print(`\n${invitation}`);
    return VIOLATED;
  }
  const { length } = replayed.lines;
  terminal.print(
    length === codes.length
      ? '\nThese steps violate no invariant.'
      : `\nThis counterexample no longer applies: step ${length + 1} cannot happen. Search again.`,
  );
  return length === codes.length ? PASSED : UNFINISHED;
}
