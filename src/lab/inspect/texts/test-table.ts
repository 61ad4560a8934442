import { plural } from '../../model/texts/format.ts';

export const heading = 'All tests';
export const test = 'Test';
export const runAll = 'Run all';
export const run = 'Run';
export const running = 'running';
export const raftOnly = 'Raft only';

export const titles: Readonly<Record<string, string>> = {
  'read-after-write': 'Read after write',
  'competing-candidates': 'Competing candidates',
  'stale-candidate': 'A candidate with a stale log',
  'conflicting-tails': 'Conflicting tails',
  'figure-8': 'Figure 8',
  'deposed-leader': 'A deposed leader reads',
  'new-leader': 'A new leader reads',
  'duplicated-replies': 'Late and duplicated replies',
  'fault-tolerant-linearizability': 'A member fails',
  'eventual-consistency': 'Copies agree in the end',
  'state-machine': 'Racing transactions',
  performance: 'Speed',
  nemesis: 'Random faults',
};

export const claims = {
  'read-after-write': 'Every member reads what one has just written.',
  'competing-candidates': 'No member votes twice in a term (§5.2).',
  'stale-candidate': 'It cannot win without every committed entry (§5.4.1).',
  'conflicting-tails': 'A conflict removes all later entries (§5.3).',
  'figure-8': 'A majority alone commits no entry of an earlier term (§5.4.2).',
  'deposed-leader': 'It does not return an overwritten value (§8).',
  'new-leader': 'It waits until it knows what is committed (§8).',
  'duplicated-replies': 'Old messages change nothing (Figure 2).',
  'fault-tolerant-linearizability': 'The others still answer like one server.',
  'eventual-consistency': 'A member that was cut off catches up.',
  'state-machine': 'None is lost, and none is applied twice.',
  performance: 'How long reads and writes take.',
  nemesis: 'Many clients, while members and links fail.',
} as const;

export const ends = { failed: 'failed', inconclusive: 'inconclusive', cancelled: 'cancelled' } as const;

export function passed(operations: number): string {
  return `passed with ${plural(operations, 'operation')}`;
}

export function needsTabs(count: number): string {
  return `It needs ${count} open tabs.`;
}

/** The accessible name of a cell. `last`: how its last run ended. */
export function runOne(title: string, algorithm: string, last: string | null): string {
  return `Run ${title} with ${algorithm}${last === null ? '' : `: ${last}`}`;
}
