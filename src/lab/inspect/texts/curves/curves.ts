export const nothing = 'nothing measured yet';

export const titles = {
  latency: 'Commit latency, append to commit at the leader',
  throughput: 'Throughput, entries committed a second',
  lag: 'Replication lag, entries that the slowest follower lacks',
} as const;

export const median = 'median';
export const worst = 'worst';
export const committed = 'committed';
export const behind = 'behind';

export function shown(minutes: number): string {
  return `the last ${minutes} minutes, as far as this page looked`;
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
