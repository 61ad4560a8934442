import type { MemberId } from '../../src/core/common/ids.ts';
import { createRandom, nextFraction } from '../../src/core/common/random.ts';
import { RUN_LENGTH, type TraceDetail, type TraceEvent } from '../../src/instruments/trace/events/event.ts';
import { id } from './core-cluster.ts';

export interface SleepyNode {
  readonly name: string;
  /** How far the clock of its device is ahead when the run begins. */
  readonly aheadMs?: number;
  /**
   * While the device sleeps, the node does nothing and its clock stands still. In milliseconds since the start. Nodes
   * that share this list share the device, and their messages are fast.
   */
  readonly sleeps?: readonly { readonly at: number; readonly ms: number }[];
  /** The node notices that its clock stood still, and records it. */
  readonly notices?: boolean;
  /** How much faster its clock runs than the true one. */
  readonly drift?: number;
}

export const START_MS = Date.UTC(2026, 0, 1);

export interface SleepyTrace {
  readonly events: TraceEvent[];
  /** When each event truly happened. */
  readonly truth: ReadonlyMap<TraceEvent, number>;
}

/** What the node's clock shows, this many milliseconds after the start. */
export function ownTime({ sleeps = [], aheadMs = 0, drift = 0 }: SleepyNode, now: number): number {
  const slept = sleeps.reduce((sum, { at, ms }) => sum + Math.max(0, Math.min(now, at + ms) - at), 0);
  return START_MS + aheadMs + (now - slept) * (1 + drift);
}

/** What nodes record that send each other a message every 100 ms. */
export function sleepyTrace(nodes: readonly SleepyNode[], lengthMs: number, seed = 1): SleepyTrace {
  const random = createRandom(seed);
  const events: TraceEvent[] = [];
  const truth = new Map<TraceEvent, number>();
  const states = nodes.map((node) => ({
    ...node,
    node: id(node.name),
    seq: RUN_LENGTH,
    clock: {} as Record<MemberId, number>,
    missedMs: 0,
    time: START_MS,
  }));
  type State = (typeof states)[number];
  const wakesAt = ({ sleeps = [] }: State, now: number): number => {
    const sleep = sleeps.find(({ at, ms }) => now >= at && now < at + ms);
    return sleep === undefined ? now : sleep.at + sleep.ms;
  };
  const record = (state: State, now: number, detail: TraceDetail): TraceEvent => {
    const time = ownTime(state, now);
    const missedMs = (state.sleeps ?? []).reduce((sum, { at, ms }) => sum + (now >= at + ms ? ms : 0), 0);
    if (state.notices === true && missedMs > state.missedMs) {
      const ms = missedMs - state.missedMs + (time - state.time);
      state.missedMs = missedMs;
      record(state, now, { kind: 'gap', ms });
    }
    state.time = time;
    state.seq += 1;
    state.clock[state.node] = state.seq;
    const { seq, node, name } = state;
    const event = { seq, node, name, time, clock: { ...state.clock }, ...detail };
    events.push(event);
    truth.set(event, START_MS + now);
    return event;
  };
  const tasks: { readonly at: number; readonly run: (now: number) => void }[] = [];
  const after = (state: State, at: number, run: (now: number) => void): void => {
    tasks.push({ at: wakesAt(state, at), run });
  };
  const facts = { nonce: 1 };
  const beat = (state: State, now: number): void => {
    for (const other of states) {
      if (other === state) continue;
      const sent = record(state, now, { kind: 'send', to: other.node, message: 'ping', facts });
      const isNear = state.sleeps !== undefined && state.sleeps === other.sleeps;
      const delayMs = isNear ? 0.1 + nextFraction(random) / 5 : 0.5 + nextFraction(random) * 5;
      after(other, now + delayMs, (arrival) => {
        for (const [node, seq] of Object.entries(sent.clock) as [MemberId, number][])
          if (node !== other.node) other.clock[node] = Math.max(seq, other.clock[node] ?? 0);
        const { seq, time: sentAt, node: from } = sent;
        record(other, arrival, { kind: 'receive', from, message: 'ping', facts, sent: seq, sentAt });
      });
    }
    after(state, now + 100, (next) => beat(state, next));
  };
  for (const [at, state] of states.entries()) after(state, at * 7, (now) => beat(state, now));
  for (;;) {
    const next = tasks.reduce((first, task) => (task.at < first.at ? task : first));
    if (next.at > lengthMs) return { events, truth };
    tasks.splice(tasks.indexOf(next), 1);
    next.run(next.at);
  }
}
