import type { Replica } from '../node/replica.ts';
import type { Watches } from '../node/watches.ts';
import type { Process } from './scheduler.ts';

/** One run of a node, for those who change or observe more than its core. */
export interface AssembledChunks {
  readonly process: Process;
  readonly node: Replica;
  readonly watches: Watches;
}
