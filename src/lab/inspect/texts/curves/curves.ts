import { formatMs, plural } from '../../../model/texts/format.ts';
import type { Latency } from '../../common/findings.ts';

export const noCommit = 'No recent commit was measured.';
export const howToMeasure = 'Write a value under Use to measure one.';
export const nothing = 'nothing measured';

export const titles = {
  latency: 'Time from append to commit',
  throughput: 'Entries committed per second',
  lag: 'Entries that the slowest follower lacks',
} as const;

export const median = 'median';
export const worst = 'worst';
export const committed = 'committed';
export const behind = 'behind';

export function typical({ medianMs }: Latency): string {
  return `A typical commit took ${formatMs(medianMs)}.`;
}

export function measured({ commits, worstMs }: Latency): string {
  if (commits === 1) return 'Only one commit was measured, at the leader.';
  return `That is the median of ${plural(commits, 'commit')} at the leader. The slowest took ${formatMs(worstMs)}.`;
}

export function dashed(line: string): string {
  return `${line} (dashed)`;
}

export function nothingAt(time: string): string {
  return `nothing measured at ${time}`;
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
  return `The curves could not be loaded: ${problem}. Reload the page.`;
}
