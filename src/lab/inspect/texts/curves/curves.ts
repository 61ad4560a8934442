import { formatMs, plural } from '../../../model/texts/format.ts';
import type { Latency } from '../../common/findings.ts';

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
