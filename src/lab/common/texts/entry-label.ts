/** Labels for the cluster's internal entries, by kind. Each label must fit into a small cell. */
export const internal: Readonly<Partial<Record<string, string>>> = {
  noop: 'no-op',
  configuration: 'members',
  level: 'version',
  session: 'session',
  epoch: 'epoch',
  ignored: 'ignored',
};

export const noChange = 'no write';

export function deleted(key: string): string {
  return `del ${key}`;
}

export function locked(name: string): string {
  return `lock ${name}`;
}

export function unlocked(name: string): string {
  return `unlock ${name}`;
}

/** Labels a transaction with several changes by its first change. */
export function andMore(change: string): string {
  return `${change},…`;
}
