/** The entries that the cluster writes for itself, by their kinds. Each must fit into a small box. */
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

/** A transaction with more changes than this first one. */
export function andMore(change: string): string {
  return `${change},…`;
}
