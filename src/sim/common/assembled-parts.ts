import type { Replica } from '../../node/replica/replica.ts';
import type { Subscriptions } from '../../node/operations/subscriptions.ts';
import type { Process } from './scheduler.ts';

/** The parts of one run of a node, for mutants and checks that need more than its core. */
export interface AssembledParts {
  readonly process: Process;
  readonly node: Replica;
  readonly subscriptions: Subscriptions;
}
