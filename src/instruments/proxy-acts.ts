import type { FaultCount } from './proxy/proxy.ts';
import type { ProxyAct } from './trace/events/event.ts';

/** Maps each of the proxy's counters to its trace event. */
export function actOf(what: FaultCount): ProxyAct {
  return what === 'delay-overflow' || what === 'hold-overflow' || what === 'unsent' ? 'lost' : what;
}
