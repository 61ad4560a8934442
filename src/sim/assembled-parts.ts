import type { Replica } from '../node/replica.ts';
import type { Subscriptions } from '../node/subscriptions.ts';
import type { Process } from './scheduler.ts';

/** One run of a node, for those who change or observe more than its core. */
export interface AssembledParts {
  readonly process: Process;
  readonly node: Replica;
  readonly subscriptions: Subscriptions;
}
