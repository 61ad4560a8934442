import type { MemberId } from '../../core/common/ids.ts';
import type { DriverEvent } from '../../runtime/driver/driver.ts';
import type { Tracer } from '../../trace/log/tracer.ts';
import type { NetworkEvent, Parcel } from './network.ts';
import type { SimNode } from './node.ts';
import type { Process } from '../common/scheduler.ts';

/** Lets a person pace a world and watch it. Pacing and watching change nothing in the run. */
export interface Steering {
  /**
   * Called before the world runs an event at this time, or moves its clock there. A promise holds the world, which asks
   * again when it resolves.
   */
  hold(nextMs: number, isEvent: boolean): Promise<void> | null;
  /** The tracer for a new run of the node. It must set no timers, because the number of events names a moment. */
  tracerOf(process: Process, node: MemberId): Tracer;
  onStart(node: SimNode): void;
  onEvent(node: SimNode, event: DriverEvent): void;
  onDelivered(parcel: Parcel): void;
  onNetworkFault?(event: NetworkEvent, message: Parcel['message']): void;
}
