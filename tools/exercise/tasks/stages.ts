import { COMMITS } from './commits.ts';
import { ELECTIONS } from './elections.ts';
import { MEMBERSHIP } from './membership.ts';
import { READS } from './reads.ts';
import { REPLICATION } from './replication.ts';
import type { Task } from './task.ts';

export interface Stage {
  readonly name: string;
  readonly tasks: readonly Task[];
}

export const STAGES: readonly Stage[] = [
  { name: 'elections', tasks: ELECTIONS },
  { name: 'replication', tasks: REPLICATION },
  { name: 'commits', tasks: COMMITS },
  { name: 'reads', tasks: READS },
  { name: 'membership', tasks: MEMBERSHIP },
];

export const TASKS = STAGES.flatMap(({ tasks }) => tasks);
