// The curves, the logs and the promises.

import { formatMs, plural, formatCount } from './format.ts';
import type { Latency, Comparison } from '../model/findings.ts';

// Curves

export const noCommit = 'No recent commits.';
export const howToMeasure = 'Write a value under Use to measure its latency.';
export const nothing = 'no data';

export const titles = {
  latency: 'Commit latency',
  throughput: 'Entries committed per second',
  lag: 'Slowest follower’s lag, in entries',
} as const;

export const median = 'median';
export const worst = 'max';
export const committed = 'committed';
export const behind = 'behind';

export function typical({ medianMs }: Latency): string {
  return `Median commit latency: ${formatMs(medianMs)}.`;
}

export function measured({ commits, worstMs }: Latency): string {
  if (commits === 1) return 'Based on one commit, measured at the leader.';
  return `Based on ${plural(commits, 'commit')}, measured at the leader. The slowest took ${formatMs(worstMs)}.`;
}

export function dashed(line: string): string {
  return `${line} (dashed)`;
}

export function nothingAt(time: string): string {
  return `no data at ${time}`;
}

export function latest(lines: string, values: string): string {
  return `${lines}: ${values}`;
}

export function ago(values: string, seconds: number): string {
  return `${values}, ${seconds} s ago`;
}

export function at(values: string, time: string): string {
  return `${values} at ${time}`;
}

export function notLoaded(problem: string): string {
  return `Could not load the charts: ${problem}. Reload the page.`;
}

// Log entry

export const noop = 'A no-op. A new leader appends it to commit the entries from earlier terms.';
export const changedNothing = 'Applying this entry changed nothing, for example because a condition failed.';

export function moreRows(count: number): string {
  return `and ${plural(count, 'more row')}`;
}

// Logs

export const isPast = 'This is the earlier moment that the stage shows.';
export const unobserved = 'The logs at that moment are unknown.';

export const unknown = 'Log unknown.';

export const entry = 'Entry';
export const newest = 'Newest';
export const follow = 'Follow the newest entries';
export const followOn = 'Follow the newest entries, on';

export const choose = 'Select an entry to see its contents.';

export function comparison(logs: Comparison): string {
  switch (logs.kind) {
    case 'unknown':
      return 'No member has reported its log yet.';
    case 'conflict':
      return `${listOf(logs.names)} have conflicting logs.`;
    case 'behind': {
      const entries = logs.entries === 1 ? '1 entry' : `${formatCount(logs.entries)} entries`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'is' : 'are up to'} ${entries} behind.`;
    }
    case 'level': {
      const entries = logs.last === 0 ? 'no entries yet' : `every entry up to ${formatCount(logs.last)}`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'has' : 'have'} ${entries}.`;
    }
  }
}

function listOf(names: readonly string[]): string {
  return names.length > 3 ? `${names.length} members` : new Intl.ListFormat('en-GB').format(names);
}

// Promises

const MAX_NAMES = 5;

export const linearizability = 'linearizability';
export const oneOrder = 'all results match a single real-time order of operations';
export const runTest = 'run a test to check';
export const ofCalls = 'in your reads and writes';
export const bySimulator = 'checked by the simulator, which also sees the disks';
export const nothingYet = 'no relevant events yet';
export const showInTimeline = ': show in timeline';
export const basis = 'based on the members’ traces';
export const verdictsArePast = 'These verdicts describe the earlier moment that the stage shows.';
export const testIsLater = 'the last test ended later';
export const staysViolated =
  'A violation stays in the cluster’s history. For a new cluster, choose Start over in the menu.';

export function lacksEvents(names: readonly string[]): string {
  const who =
    names.length > MAX_NAMES ? plural(names.length, 'member') : new Intl.ListFormat('en-GB').format(names);
  return `This tab lacks some events of ${who}, so it cannot confirm that an invariant holds.`;
}

export function ofTest(name: string): string {
  return `in the test ${name}`;
}

export function checked(times: number): string {
  return `checked ${plural(times, 'time')}`;
}

export function event(time: string, node: string, place: string): string {
  return `${time} ${node}, event ${place}`;
}
