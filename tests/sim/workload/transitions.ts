import {
  EXECUTOR_KEY,
  RECEIPTS_PREFIX,
  RESERVED,
  type Instruction,
} from '../../../src/rooms/library/addon.ts';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import { CLOCK_TOPIC } from '../../../src/rooms/library/platform.ts';
import type { TabTransition } from '../../../src/sim/common/fault-kinds.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import { partsOf } from './tab-parts.ts';

/** Tells the referee when the library in a member's page begins a transition by itself. */
export function reportTransitions({ cluster, page, referee }: App<Cluster>): void {
  const { data, topics } = partsOf(cluster);
  const commit = data.commit.bind(data);
  data.commit = (instructions, ...rest) => {
    for (const transition of transitionsIn(instructions)) referee.onTransition(transition, page);
    return commit(instructions, ...rest);
  };
  const send = topics.send.bind(topics);
  topics.send = (to, topic, ...rest) => {
    if (topic === CLOCK_TOPIC) referee.onTransition('time-request', page);
    send(to, topic, ...rest);
  };
}

function transitionsIn(instructions: readonly Instruction[]): TabTransition[] {
  const writes = instructions.flatMap((each) =>
    each.op === 'SET' && each.key.startsWith(RESERVED) ? each : [],
  );
  if (writes.some(({ key, val }) => key.startsWith(RECEIPTS_PREFIX) && val !== null))
    return ['action-commit'];
  const transitions: TabTransition[] = [];
  if (writes.some(({ key }) => key === EXECUTOR_KEY)) transitions.push('takeover');
  if (writes.some(({ val }) => val === null)) transitions.push('sweep');
  return transitions;
}
