import type { FaultCount } from '../faults/proxy.ts';
import type { ProxyAct } from '../trace/events/event.ts';

/** Maps each of the proxy's counters to its trace event. */
export const ACT_OF = {
  dropped: 'dropped',
  delayed: 'delayed',
  held: 'held',
  duplicated: 'duplicated',
  reordered: 'reordered',
  'delay-overflow': 'lost',
  'hold-overflow': 'lost',
  unsent: 'lost',
} as const satisfies Record<FaultCount, ProxyAct>;
