import type { PageOutcome } from '../model/operation.ts';
import { plural, formatValue, resultText } from './format.ts';

// Check

export const about =
  'Clients read and write for ten seconds while members fail. A checker then verifies every result.';
export const needsTabs = 'The test needs three open tabs.';
export const busy = 'Wait for the running test or lesson to finish.';
export const run = 'Run the test';
export const healAndRun = 'Heal all and run the test';
export const again = 'Run again';
export const details = 'See the history';
export const moreTests = 'More tests';
export const progress = 'Progress of the test';
export const verdict = 'Verdict';

export const ends = {
  passed: 'Consistent.',
  inconclusive: 'Inconclusive.',
  failed: 'The test failed.',
} as const;

export const tested = {
  raft: 'This result is for the built-in Raft.',
  abd: 'This result is for ABD.',
  custom: 'This result is for your algorithm.',
} as const;

export function passed(operations: number, faults: number): string {
  const under = faults === 0 ? '' : ` and ${plural(faults, 'fault')}`;
  return `The tabs behaved like a single server across ${plural(operations, 'operation')}${under}.`;
}

export function aboutScenarios(names: readonly string[]): string {
  return `The test begins with ${new Intl.ListFormat('en').format(names)}, to provoke your wrong rules.`;
}

export function missed(rules: readonly string[]): string {
  return `This run did not expose the mistake in ${new Intl.ListFormat('en').format(rules)}.`;
}

// Client

export const client = 'Client in this tab';
export const calls = 'Recent requests';
export const noCalls = 'Press Put to write, or Get to read.';
export const noMethodCalls = 'Press a method to call it.';
export const waits = 'waiting for a majority…';
export const waitsForLeader = 'waiting for a leader…';

export function returned(outcome: PageOutcome): string {
  if ('value' in outcome) return `→ ${formatValue(outcome.value)}`;
  return 'result' in outcome && outcome.result !== null ? `→ ${resultText(outcome.result)}` : '';
}

// Tour

export const tour = 'Tour';
export const done = ', done';

export const titles = {
  tabs: 'Open three tabs',
  write: 'Write a value',
  fault: 'Break something',
  reload: 'Reload a tab',
  check: 'Check consistency',
} as const;

export const hints = {
  tabs: 'Each tab is a server with its own disk.',
  write: 'Press Put and watch the value reach each log.',
  fault: 'Click the leader and choose Crash.',
  reload: 'It recovers its data, even without the server.',
} as const;

/** Replacement hints for an algorithm that has neither a log nor a leader. */
export const leaderlessHints = {
  write: 'Press Put and watch the value reach each replica.',
  fault: 'Click any member and choose Crash.',
} as const;

export const openTab = 'Open a tab';
export const reload = 'Reload this tab';
export const finished = 'Tour complete.';
export const learn = 'Learn why it works';

export function doneOf(count: number, all: number): string {
  return `${count} of ${all} done`;
}

export const aboutSwitch =
  'The Raft/ABD switch selects the algorithm. ABD is a simpler alternative without a leader or a log: it can only read and write single keys.';
