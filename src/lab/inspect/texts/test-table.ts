import { plural } from '../../model/texts/format.ts';

export const heading = 'All tests';
export const test = 'Test';
export const runAll = 'Run all';
export const run = 'Run';
export const running = 'running';

export const titles: Readonly<Record<string, string>> = {
  'read-after-write': 'Read-after-write',
  'competing-candidates': 'Competing candidates',
  'stale-candidate': 'A candidate with a stale log',
  'conflicting-tails': 'Conflicting logs',
  'figure-8': 'Figure 8',
  'deposed-leader': 'Read at a deposed leader',
  'new-leader': 'Read at a new leader',
  'duplicated-replies': 'Late and duplicated replies',
  'fault-tolerant-linearizability': 'Fault-tolerant linearizability',
  'eventual-consistency': 'Eventual consistency',
  'partial-write': 'A partial write',
  'concurrent-writes': 'Concurrent writes',
  durability: 'Durability',
  'state-machine': 'Fibonacci state machine',
  performance: 'Performance',
  nemesis: 'Random faults',
};

export const claims = {
  'read-after-write': 'A completed write is visible at every member.',
  'competing-candidates': 'No member votes twice in a term (§5.2).',
  'stale-candidate': 'It cannot win without every committed entry (§5.4.1).',
  'conflicting-tails': 'A conflict removes all later entries (§5.3).',
  'figure-8': 'Entries from earlier terms are not committed by counting replicas (§5.4.2).',
  'deposed-leader': 'It does not return an overwritten value (§8).',
  'new-leader': 'It waits until it knows what is committed (§8).',
  'duplicated-replies': 'Stale messages have no effect (Figure 2).',
  'fault-tolerant-linearizability': 'No read is stale when a member is cut off.',
  'eventual-consistency': 'A member that was cut off catches up.',
  'partial-write': 'Once a read has returned it, every later read does.',
  'concurrent-writes': 'All majorities agree on which one is newer.',
  durability: 'A completed write survives a crash of all voters.',
  'state-machine': 'No transaction is lost or applied twice.',
  performance: 'Measures read and write latency.',
  nemesis: 'Concurrent clients run while members and links fail.',
} as const;

export const ends = { failed: 'failed', inconclusive: 'inconclusive', cancelled: 'cancelled' } as const;

export function operations(count: number): string {
  return plural(count, 'operation');
}

export function passed(count: number): string {
  return `passed with ${operations(count)}`;
}

/** Names the algorithms that a test is for. */
export function only(names: readonly string[]): string {
  return `${names.join(' and ')} only`;
}

export function needsTabs(count: number): string {
  return `Requires ${plural(count, 'open tab')}.`;
}

export function startOne(title: string, algorithm: string): string {
  return `Run ${title} with ${algorithm}`;
}

/** The accessible name of a result. `end`: how the run ended. */
export function showOne(title: string, algorithm: string, end: string): string {
  return `Show the result of ${title} with ${algorithm}: ${end}`;
}
