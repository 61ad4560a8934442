import { runInNewContext } from 'node:vm';
import { scenariosOf, transitionsOf, type Bounds } from '../../explore/explore.ts';
import { compare, type Corrector, type Edit, type Reference, type Rule } from '../../explore/mistake/edit.ts';
import type { NodeEvent } from '../../explore/raft/driver.ts';
import { reportOf } from '../../explore/report/report.ts';
import { replay, shorten } from '../../explore/search/counterexample.ts';
import { withNames } from '../../explore/search/model.ts';
import { eventOf, Scheduler, UNRESTRICTED, type Step } from '../../explore/search/scheduler.ts';
import { search } from '../../explore/search/search.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import { runWalks, scenarioOf, type Walks } from '../../explore/walk/walks.ts';
import type { Rules } from '../../../src/core/raft/rules.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import { rulesOf, type Solution } from '../solution/adapter.ts';
import { judge, type Search, type Task } from '../tasks/task.ts';

/** Searches are limited by states, so that a slow computer prints the same report. */
const MAX_STATES = 60_000;
const MAX_SHORTENING_STATES = 30_000;
/** Stops a rule that loops forever on arguments that none of its cases has. */
const TIME_LIMIT_MS = 60_000;

/** Only walks check that a running cluster makes progress. */
const WALKS: Walks = { protocol: 'lab', members: '3', count: 40, steps: 60, seed: 1 };

export type Finding =
  | { readonly verdict: 'passed' }
  | { readonly verdict: 'unfinished'; readonly report: string }
  /** `args` are those of the call that the report marks as the mistake. */
  | { readonly verdict: 'violated'; readonly report: string; readonly args: unknown[] | null };

type Result =
  | { readonly verdict: 'passed' }
  | { readonly verdict: 'unfinished'; readonly reason: string }
  | {
      readonly verdict: 'violated';
      readonly invariant: string;
      readonly members: string;
      readonly sendsSingleEntries?: boolean | undefined;
      readonly skipsSetup?: boolean;
      readonly scheduler: Scheduler;
      readonly steps: readonly Step[];
    };

/** Runs the explorer with the student's rules for these tasks, until it finds a violation. The others are the shipped ones. */
export function findCounterexample(
  solution: Solution,
  tasks: readonly Task[],
  plan: readonly Search[] | 'walks',
): Finding {
  const names = tasks.map(({ name }) => name);
  const rules = rulesOf(solution, names);
  const run = (): Finding => {
    const result = plan === 'walks' ? walk(rules) : searchAll(rules, plan);
    if (result.verdict === 'passed') return result;
    if (result.verdict === 'unfinished')
      return { verdict: 'unfinished', report: `The search stopped because ${result.reason}.` };
    const { scheduler, steps, members, sendsSingleEntries, skipsSetup = false } = result;
    const { transitions, operations } = scheduler;
    // A walk is shrunk already.
    const { codes } = shorten(scheduler, steps, plan === 'walks' ? 0 : MAX_SHORTENING_STATES);
    const edit: Edit = {
      skipsSetup,
      mutantWith(corrects) {
        const compared = rulesOf(withComparisons(solution, tasks, corrects), names);
        return mutantOf(() => compared, sendsSingleEntries);
      },
    };
    const bounds: Bounds = { protocol: 'lab', members, operations, ...UNRESTRICTED };
    const replayed = replay(transitions, operations, codes);
    const { text, invitation, call } = reportOf(transitions.model, bounds, replayed, edit);
    return {
      verdict: 'violated',
      report: [text, invitation ?? []].flat().join('\n\n'),
      args: call && (JSON.parse(withNames(JSON.stringify(call.args))) as unknown[]),
    };
  };
  try {
    return runInNewContext('run()', { run }, { timeout: TIME_LIMIT_MS }) as Finding;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return { verdict: 'unfinished', report: 'The search timed out. Look for an endless loop.' };
  }
}

/** Compares the student's own functions, so that a mistake has the template's parameters, and a free choice is none. */
function withComparisons(solution: Solution, tasks: readonly Task[], corrects: Corrector): Solution {
  const rules = tasks.map((task): [string, Rule] => {
    const reference: Reference = {
      rule: task.name,
      parameters: task.parameters,
      shipped: (...args) => task.shipped(...args),
      accepts: (result, _, args) => task.returns.matches(result) && judge(task, result, args) === 'correct',
    };
    // The rule may modify its arguments.
    const edited: Rule = (...args) => (solution[task.name] as Rule)(...structuredClone(args));
    return [task.name, compare(edited, reference, corrects)];
  });
  return { ...solution, ...Object.fromEntries(rules) };
}

function mutantOf(rules: () => Partial<Rules>, sendsSingleEntries = false): Mutant {
  return {
    name: 'exercise',
    breaks: 'any invariant',
    bug: "A student's rules.",
    rules: () => ({ ...SHIPPED_RULES, ...rules() }),
    prepare: (raft) => {
      if (sendsSingleEntries) Object.assign(raft, { options: { ...raft.options, maxAppendBytes: 1 } });
    },
  };
}

function walk(rules: Partial<Rules>): Result {
  const mutant = mutantOf(() => rules);
  const outcome = runWalks(WALKS, mutant);
  if (outcome.verdict !== 'violated') return outcome;
  return { ...outcome, ...scenarioOf(transitionsOf(WALKS, mutant), outcome), members: WALKS.members };
}

const isUnsafe = (result: Result): boolean =>
  result.verdict === 'violated' && result.invariant !== 'liveness';

/** Prefers an unsafe run to one that only makes no progress. */
function searchAll(rules: Partial<Rules>, searches: readonly Search[]): Result {
  let worst: Result = { verdict: 'passed' };
  for (const each of searches) {
    const result = searchOne(rules, each);
    if (isUnsafe(result)) return result;
    if (result.verdict !== 'passed' && worst.verdict !== 'violated') worst = result;
  }
  return worst;
}

/** `setupRules` apply until the cluster has its first leader. */
function searchOne(rules: Partial<Rules>, plan: Search, setupRules = rules): Result {
  const { only, sendsSingleEntries, ...scenario } = plan;
  let activeRules = setupRules;
  const bounds: Bounds = { ...scenario, protocol: 'lab', isOrdered: false };
  const mutant = mutantOf(() => activeRules, sendsSingleEntries);
  const transitions = transitionsOf(bounds, mutant);
  // The transitions are cached, so the search starts with the same ones.
  if (setupRules !== rules) transitions.start();
  activeRules = rules;
  const allows = (step: Step): boolean => {
    const event = transitions.events.row(eventOf(step)).event as NodeEvent;
    return only === undefined || event.kind === 'disk' || only.test(withNames(labelOf(event)));
  };
  const scheduler = new Scheduler(transitions, scenariosOf(bounds).flat(), bounds, allows);
  const result = search(scheduler, (states) => (states > MAX_STATES ? 'there are too many states' : null));
  if (result.verdict !== 'violated') return result;
  if (result.states === 0 && setupRules === rules) {
    // A cluster that is already running shows the mistake's effect on its clients.
    const later = searchOne(rules, plan, {});
    if (isUnsafe(later)) return later;
  }
  return {
    ...result,
    scheduler,
    members: plan.members,
    sendsSingleEntries,
    skipsSetup: setupRules !== rules,
  };
}

/** Examples: "A crash", "B campaign", "A command", "A change CD" (of C and D), and "A>B voteRequest 3" (of term 3). */
function labelOf(event: NodeEvent): string {
  if (event.kind === 'message')
    return `${event.from}>${event.at} ${event.message.type} ${event.message.term}`;
  if (event.kind !== 'action') return `${event.at} ${event.kind}`;
  if (event.action.type !== 'request') return `${event.at} ${event.action.type}`;
  const { operation } = event.action;
  if (operation.kind !== 'change') return `${event.at} ${operation.kind}`;
  return `${event.at} change ${operation.changes.map(({ id }) => id).join('')}`;
}
