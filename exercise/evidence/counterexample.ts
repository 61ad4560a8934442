import { runInNewContext } from 'node:vm';
import { scenariosOf, transitionsOf, type Bounds } from '../../explore/explore.ts';
import type { NodeEvent } from '../../explore/raft/driver.ts';
import { reportOf } from '../../explore/report/report.ts';
import { replay, shorten } from '../../explore/search/counterexample.ts';
import { withNames } from '../../explore/search/model.ts';
import { eventOf, Scheduler, type Step } from '../../explore/search/scheduler.ts';
import { search } from '../../explore/search/search.ts';
import type { Rules } from '../../src/core/raft/rules.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';
import { rulesOf, type Solution } from '../solution/adapter.ts';
import type { Search, Task } from '../tasks/task.ts';

/** Searches are limited by states, so that a slow computer prints the same report. */
const MAX_STATES = 60_000;
const MAX_SHORTENING_STATES = 30_000;
/** Stops a rule that loops forever on arguments that none of its cases has. */
const TIME_LIMIT_MS = 60_000;

export type Finding =
  { readonly verdict: 'passed' } | { readonly verdict: 'violated' | 'unfinished'; readonly report: string };

/**
 * Runs the explorer with the student's rules, until one of the searches finds a violation. After `onFound`, the rules are
 * called only by the steps of the counterexample.
 */
export function findCounterexample(
  rules: Partial<Rules>,
  searches: readonly Search[],
  onFound?: () => void,
): Finding {
  const run = (): Finding => {
    let result: Finding = { verdict: 'passed' };
    for (const each of searches) {
      const finding = searchOne(rules, each, onFound);
      if (finding.verdict === 'violated') return finding;
      if (finding.verdict === 'unfinished') result = finding;
    }
    return result;
  };
  try {
    return runInNewContext('run()', { run }, { timeout: TIME_LIMIT_MS }) as Finding;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return { verdict: 'unfinished', report: 'The search timed out. Look for an endless loop.' };
  }
}

/** Searches with one of the student's rules. `calls` has its arguments in the counterexample, latest first. */
export function findWithCalls(
  solution: Solution,
  { name, searches }: Task,
): Finding & { calls: unknown[][] } {
  const calls: unknown[][] = [];
  let isFound = false;
  const rule = solution[name] as (...args: unknown[]) => unknown;
  const watched = (...args: unknown[]): unknown => {
    if (isFound) calls.unshift(JSON.parse(withNames(JSON.stringify(args))) as unknown[]);
    return rule(...args);
  };
  const rules = rulesOf({ ...solution, [name]: watched }, [name]);
  return { ...findCounterexample(rules, searches, () => (isFound = true)), calls };
}

/** `setupRules` apply until the cluster has its first leader. */
function searchOne(rules: Partial<Rules>, plan: Search, onFound?: () => void, setupRules = rules): Finding {
  const { only, sendsSingleEntries, ...scenario } = plan;
  let activeRules = setupRules;
  const bounds: Bounds = { ...scenario, protocol: 'lab', isOrdered: false };
  const mutant: Mutant = {
    name: 'exercise',
    breaks: 'any invariant',
    bug: "A student's rules.",
    rules: () => activeRules,
    prepare: (raft) => {
      if (sendsSingleEntries) Object.assign(raft, { options: { ...raft.options, maxAppendBytes: 1 } });
    },
  };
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
  if (result.verdict === 'passed') return result;
  if (result.states === 0 && setupRules === rules) {
    // A failure during the setup has no steps to show, so look for one in a cluster that is already running.
    const later = searchOne(rules, plan, onFound, {});
    if (later.verdict === 'violated') return later;
  }
  if (result.verdict === 'unfinished')
    return { verdict: 'unfinished', report: `The search stopped because ${result.reason}.` };
  const { codes } = shorten(scheduler, result.steps, MAX_SHORTENING_STATES);
  onFound?.();
  const run = replay(transitions, scheduler.operations, codes);
  const { text, invitation } = reportOf(transitions.model, bounds, run);
  return { verdict: 'violated', report: [text, invitation ?? []].flat().join('\n\n') };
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
