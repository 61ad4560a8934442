import type { FaultCount } from './proxy/proxy.ts';
import type { ProxyAct } from './trace/events/event.ts';

/** Maps a fault proxy counter to the `act` field of the corresponding trace event. */
export function actOf(what: FaultCount): ProxyAct {
  return what === 'delay-overflow' || what === 'hold-overflow' || what === 'unsent' ? 'lost' : what;
}
