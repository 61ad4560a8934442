import type { Mutant } from '../../src/sim/common/mutant.ts';
import { plural } from '../../src/shared/text/plural.ts';
import { shellWord } from '../../src/shared/text/shell.mjs';
import { explore, scenariosOf, transitionsOf, type Bounds } from './explore.ts';
import { editOf } from './mistake/edit.ts';
import type { Options } from './options.ts';
import { OUT_OF_REACH } from './plans.ts';
import { reportOf } from './report/report.ts';
import { replay, shorten } from './search/counterexample.ts';
import { UNRESTRICTED, type Scheduler, type Step } from './search/scheduler.ts';
import { WalkQueue, type Group } from './walk/queue.ts';
import { kindsOf, scenarioOf, type Walks, type WalksOutcome } from './walk/walks.ts';

const PASSED = 0;
const VIOLATED = 1;
const UNFINISHED = 3;

/** Leaves room for the set of visited states to double, so that the process stays below 2 GB. */
const MAX_MEMORY_BYTES = 1.4e9;
/** A shrunk walk is nearly as short as it can be, and its scenario is usually too large to search. */
const MAX_WALK_SHORTENING_STATES = 50_000;
/**
 * The searches visit this many states before the first walk. That is enough for the most common mistakes, for which a
 * search gives a shorter counterexample than a walk.
 */
const HEAD_START_STATES = 200_000;

export interface Terminal {
  print(line: string): void;
  progress(line: string): void;
}

const countOf = (count: number): string => Math.round(count).toLocaleString('en');
const secondsSince = (began: number): number => (performance.now() - began) / 1000;

/** Runs the command, and returns its exit status. */
export function run(options: Options, terminal: Terminal): number {
  const { plan, mutant, replay: codes } = options;
  if (codes !== null && plan[0] !== undefined) return printReplay(plan[0], mutant, codes, terminal);
  const part = OUT_OF_REACH[mutant?.name ?? ''];
  if (part !== undefined)
    terminal.print(`This bug needs ${part}, which the explorer does not run. The simulator finds it.\n`);
  const command = new Command(options, terminal);
  return command.search() ?? command.walk() ?? command.pass();
}

/**
 * `search` and `walk` return an exit status if they end the command, and null if they pass. The walks run during the
 * searches, with one step for each state, which costs about the same. The clock has no part in this, so every computer
 * finds the same counterexample first.
 */
class Command {
  readonly #began = performance.now();
  /** These lines wait for the verdict, so that a counterexample comes first. */
  readonly #rows: string[] = [];
  readonly #totals: string[] = [];
  readonly #walks: WalkQueue;
  #walkSeconds = 0;

  constructor(
    private readonly options: Options,
    private readonly terminal: Terminal,
  ) {
    this.#walks = new WalkQueue(options.walks, options.mutant, (plan, done) =>
      this.#limit(`${countOf(done)} walks so far: ${walkFlags(plan)}`),
    );
  }

  search(): number | null {
    const { terminal } = this;
    const { plan, mutant } = this.options;
    if (plan.length === 0) return null;
    let total = 0;
    for (const bounds of plan) {
      const outcome = explore(bounds, mutant, (states) => {
        this.#walkTo(total + states - HEAD_START_STATES);
        const walked = this.#walks.stopped?.outcome;
        if (walked !== undefined)
          return walked.verdict === 'unfinished' ? walked.reason : 'a walk has failed';
        return this.#limit(`${countOf(states)} states so far: ${flagsOf(bounds)}`);
      });
      total += outcome.states;
      if (outcome.verdict === 'violated') return printCounterexample(bounds, mutant, outcome, terminal);
      this.#rows.push(
        `${outcome.verdict} ${countOf(outcome.states).padStart(10)} states  ${flagsOf(bounds)}`,
      );
      if (outcome.verdict === 'passed') continue;
      if (this.#walks.stopped?.outcome.verdict === 'violated') return this.walk();
      const all = scenariosOf(bounds);
      const place = `scenario ${outcome.scenarios + 1} of ${all.length} (${String(all[outcome.scenarios])})`;
      return this.#giveUp(place, outcome.reason);
    }
    const seconds = secondsSince(this.#began) - this.#walkSeconds;
    const cost = `${seconds.toFixed(1)} s, ${countOf(total / seconds)} states/s, ${countOf(process.resourceUsage().maxRSS / 1024)} MB`;
    const scenarios = plural(plan.flatMap(scenariosOf).length, 'scenario');
    this.#totals.push(
      `No violation within these bounds: ${countOf(total)} states in ${scenarios} (${cost}).`,
    );
    return null;
  }

  /** Makes the remaining walks. */
  walk(): number | null {
    if (this.options.walks.length === 0) return null;
    this.#walkTo(Infinity);
    const { groups, stopped, stepsMade } = this.#walks;
    if (stopped?.outcome.verdict === 'violated')
      return printWalk(stopped.plan, this.options.mutant, stopped.outcome, this.terminal);
    this.#rows.push(
      ...groups.filter(({ outcome }) => outcome.walks > 0 || outcome === stopped?.outcome).map(rowOf),
    );
    if (stopped?.outcome.verdict === 'unfinished')
      return this.#giveUp(
        `walk ${stopped.outcome.walks + 1} of ${stopped.plan.count}`,
        stopped.outcome.reason,
      );
    const count = groups.reduce((sum, { outcome }) => sum + outcome.walks, 0);
    const cost = `${countOf(stepsMade)} steps, ${this.#walkSeconds.toFixed(1)} s`;
    this.#totals.push(`No violation in ${plural(count, 'random walk')} (${cost}).`);
    return null;
  }

  pass(): number {
    this.terminal.print([...this.#rows, '', ...this.#totals].join('\n'));
    return PASSED;
  }

  #walkTo(steps: number): void {
    const began = performance.now();
    this.#walks.advanceTo(steps);
    this.#walkSeconds += secondsSince(began);
  }

  #limit(progress: string): string | null {
    this.terminal.progress(progress);
    if (performance.now() - this.#began > this.options.timeLimitMs) return 'the time limit is reached';
    return process.memoryUsage.rss() > MAX_MEMORY_BYTES ? 'the memory limit is reached' : null;
  }

  #giveUp(place: string, reason: string): number {
    this.terminal.print(`${this.#rows.join('\n')}\n\nUnfinished in ${place}: ${reason}. This is not a pass.`);
    return UNFINISHED;
  }
}

function rowOf({ plan, outcome }: Group): string {
  const verdict = outcome.walks === plan.count ? 'passed' : 'unfinished';
  return `${verdict} ${countOf(outcome.stepsMade).padStart(10)} steps   ${walkFlags(plan)}`;
}

export function walkFlags(walks: Walks): string {
  const { protocol, members, count, steps, seed, among, isInRounds } = walks;
  const kinds = among === undefined ? '' : ` --among ${shellWord(kindsOf(walks).join())}`;
  return `--protocol ${protocol} --members ${members} --walks ${count} --steps ${steps} --seed ${seed}${kinds}${isInRounds ? ' --rounds' : ''}`;
}

function printWalk(
  walks: Walks,
  mutant: Mutant | null,
  failure: Extract<WalksOutcome, { verdict: 'violated' }>,
  terminal: Terminal,
): number {
  terminal.progress(`Shrinking a walk of ${plural(failure.moves.length, 'step')}`);
  const found = scenarioOf(transitionsOf(walks, mutant), failure);
  const { operations } = found.scheduler;
  printCounterexample(
    { ...walks, ...UNRESTRICTED, operations },
    mutant,
    found,
    terminal,
    MAX_WALK_SHORTENING_STATES,
  );
  const failed = { ...walks, count: 1, seed: walks.seed + Math.max(0, failure.walks - 1) };
  const flags = walkFlags(failed) + (mutant === null ? '' : ` --mutant ${mutant.name}`);
  terminal.print(`Shrunk from ${plural(failure.moves.length, 'step')} of this walk: ${flags}`);
  return VIOLATED;
}

function scenarioFlags({ protocol, members, operations }: Bounds): string {
  return `--protocol ${protocol} --members ${members} --operations ${shellWord(String(operations))}`;
}

export function flagsOf(bounds: Bounds): string {
  const { among, slow, isOrdered } = bounds;
  const kinds =
    among === undefined ? '' : ` --among ${shellWord([...new Set(scenariosOf(bounds).flat())].join())}`;
  return `${scenarioFlags(bounds)} --slow ${slow === Infinity ? 'all' : slow}${isOrdered ? ' --ordered' : ''}${kinds}`;
}

function printCounterexample(
  searched: Bounds,
  mutant: Mutant | null,
  { scheduler, steps }: { scheduler: Scheduler; steps: readonly Step[] },
  terminal: Terminal,
  maxStates?: number,
): number {
  const bounds = { ...searched, operations: scheduler.operations };
  const { codes, isShortest } = shorten(scheduler, steps, maxStates);
  printReplay(bounds, mutant, codes, terminal);
  terminal.print(
    isShortest
      ? '\nThis scenario has no shorter counterexample.'
      : '\nA shorter counterexample may exist: there are too many interleavings to rule that out.',
  );
  const command = ['npm run explore --', scenarioFlags(bounds)];
  if (mutant !== null) command.push(`--mutant ${mutant.name}`);
  if (codes.length > 0) command.push(`--replay ${shellWord(codes.join('.'))}`);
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
  const { text, invitation } = reportOf(transitions.model, bounds, replayed, editOf(mutant));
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
