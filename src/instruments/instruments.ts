import type { RegisterEffect, RegisterInput } from '../core/abd/interface.ts';
import type { Registers } from '../core/abd/registers.ts';
import type { MemberId } from '../core/common/ids.ts';
import type { Message } from '../core/message.ts';
import type { Effect, Input } from '../core/raft/interface.ts';
import type { Raft } from '../core/raft/state.ts';
import { MessageProxy, type FaultCount, type ProxyOptions } from './proxy/proxy.ts';
import type { FaultRule } from '../shared/config/fault-rule.ts';
import type { NodeHooks } from '../node/replica/replica.ts';
import type { Clock } from '../shared/base/clock.ts';
import type { DriverEvent } from '../node/driver/driver.ts';
import type { Storage } from '../node/storage/storage.ts';
import { Recording } from './trace/recording/recording.ts';
import type { Stamp, Tracer } from './trace/log/tracer.ts';
import { NodeTrace, timed } from './node-trace.ts';
import { RegisterWatch } from './register-watch.ts';

export interface InstrumentParts {
  readonly clock: Clock;
  readonly proxy: ProxyOptions;
  /** Null if tracing is disabled for this node. */
  readonly tracer: Tracer | null;
  /** Milliseconds since the epoch. */
  now(): number;
  nameOf(id: MemberId): string | null;
  /** Sends a message on its peer link. Returns false if the link is missing or its buffer is full. */
  deliver(message: Message, stamp: Stamp | null): boolean;
  onFault?(what: FaultCount, to: MemberId): void;
  readonly onHit?: ((rule: FaultRule) => void) | undefined;
}

/** An outgoing message in the fault proxy. `stamp` holds its trace metadata, or null if tracing is disabled. */
interface Outgoing extends Pick<Message, 'from' | 'to'> {
  /** The type that fault rules see, such as `heartbeat` or `custom:store`. */
  readonly type: string;
  readonly message: Message;
  readonly stamp: Stamp | null;
}

/**
 * The instrumentation that the lab and the test kits add to a node: fault injection for outgoing messages, an event
 * trace, and a recording of its inputs.
 */
export class Instruments implements NodeHooks {
  readonly proxy: MessageProxy<Outgoing>;
  readonly trace: NodeTrace | null;
  readonly registers = new RegisterWatch();
  #recording: Recording | null = null;

  constructor(
    private readonly raft: Raft,
    private readonly parts: InstrumentParts,
  ) {
    const { tracer } = parts;
    this.trace = tracer && new NodeTrace(tracer, raft);
    this.proxy = new MessageProxy<Outgoing>(parts.proxy, {
      clock: parts.clock,
      nameOf: (id) => parts.nameOf(id),
      onHit: parts.onHit,
      send: ({ message, stamp }) => parts.deliver(message, stamp),
      onFault: (what, { to, message, stamp }) => {
        if (stamp !== null) this.trace?.onFault(what, message, stamp);
        parts.onFault?.(what, to);
      },
    });
  }

  /**
   * Starts recording the inputs of the Raft core and the quorum registers. Call this after creating them, and before
   * either one runs.
   */
  record(registers: Registers | null, maxBytes: number): void {
    this.#recording = new Recording(this.raft, registers, maxBytes, this.parts.now());
  }

  get recording(): Recording | null {
    return this.#recording;
  }

  send(message: Message): void {
    const { from, to } = message;
    const type = message.type === 'custom' ? `custom:${message.name}` : message.type;
    this.proxy.send({ from, to, type, message, stamp: this.parts.tracer?.sent(message) ?? null });
  }

  received(message: Message, stamp: Stamp | null): void {
    this.parts.tracer?.received(message, stamp);
  }

  storage(storage: Storage): Storage {
    return timed(storage, this.trace);
  }

  /**
   * Passes a step to both the trace and the recording. They share one timestamp, because reading the clock is
   * expensive.
   */
  onStep(inputs: readonly Input[], effects: readonly Effect[]): void {
    if (this.trace === null && this.#recording === null) return;
    const time = this.parts.now();
    this.trace?.onStep(effects, time);
    this.#recording?.onRaftStep(inputs, effects, time, this.parts.tracer?.seq ?? 0);
  }

  readonly onRegisterStep = (inputs: readonly RegisterInput[], effects: readonly RegisterEffect[]): void => {
    this.registers.onStep(inputs, effects);
    this.#recording?.onRegisterStep(inputs, effects, this.parts.now(), this.parts.tracer?.seq ?? 0);
  };

  onEvent(event: DriverEvent): void {
    this.trace?.onDriverEvent(event);
  }

  onStop(reason: string): void {
    this.trace?.onStop(reason);
  }
}
