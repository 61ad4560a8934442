import type { MemberId } from '../../core/common/ids.ts';
import type { DriverEvent } from '../../node/driver/driver.ts';
import type { Tracer } from '../../instruments/trace/log/tracer.ts';
import type { NetworkEvent, Parcel } from './network.ts';
import type { SimNode } from './node.ts';
import type { Process } from '../common/scheduler.ts';

/** Lets the user control a world's speed and observe it, without affecting the run. */
export interface Steering {
  /**
   * Called before the world runs an event at this time, or advances its clock to it. Returning a promise pauses the
   * world, which calls this again once the promise resolves.
   */
  hold(nextMs: number, isEvent: boolean): Promise<void> | null;
  /**
   * The tracer for a new run of the node. It must set no timers, because the event count identifies a position in the
   * run.
   */
  tracerOf(process: Process, node: MemberId): Tracer;
  onStart(node: SimNode): void;
  onEvent(node: SimNode, event: DriverEvent): void;
  onDelivered(parcel: Parcel): void;
  onNetworkFault?(event: NetworkEvent, message: Parcel['message']): void;
}
