import type { MessageType } from '../../core/message.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import type { NodeDetail } from './contract.ts';

const IDLE_MESSAGES: readonly MessageType[] = ['heartbeat', 'heartbeatResponse', 'ping', 'pong'];
/** Heartbeats keep an election timer below this fraction of its timeout. */
const IDLE_TIMER = 0.25;

/** Whether the event belongs to a heartbeat or a ping, which is all that an idle cluster records. */
export function isIdleEvent(event: TraceEvent): boolean {
  return (event.kind === 'send' || event.kind === 'receive') && IDLE_MESSAGES.includes(event.message);
}

export function missesHeartbeats({ timer }: NodeDetail): boolean {
  return timer !== null && timer.elapsedMs > IDLE_TIMER * timer.timeoutMs;
}

/** The parts of a node's detail that stay the same while the cluster is idle. */
export function activityOf(detail: NodeDetail): unknown[] {
  return [detail.log, detail.votedFor, detail.registers, detail.custom, missesHeartbeats(detail)];
}
