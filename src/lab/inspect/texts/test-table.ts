import { plural } from '../../model/texts/format.ts';

export const heading = 'All tests';
export const test = 'Test';
export const runAll = 'Run all';
export const run = 'Run';
export const running = 'running';
export const raftOnly = 'Raft only';

export const titles: Readonly<Record<string, string>> = {
  'read-after-write': 'Read after write',
  'fault-tolerant-linearizability': 'A member fails',
  'eventual-consistency': 'Copies agree in the end',
  'state-machine': 'Racing transactions',
  performance: 'Speed',
  nemesis: 'Random faults',
};

export const claims = {
  'read-after-write': 'Every member reads what one has just written.',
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
