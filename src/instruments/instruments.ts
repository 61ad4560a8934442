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
import type { Storage } from '../node/storage/common/storage.ts';
import { Recording } from './trace/recording/recording.ts';
import type { Stamp, Tracer } from './trace/log/tracer.ts';
import { NodeTrace, timed } from './node-trace.ts';
import { RegisterWatch } from './register-watch.ts';

export interface InstrumentParts {
  readonly clock: Clock;
  readonly proxy: ProxyOptions;
  /** Null: this node keeps no trace. */
  readonly tracer: Tracer | null;
  /** Milliseconds since the epoch. */
  now(): number;
  nameOf(id: MemberId): string | null;
  /** Puts a message on its link. False: there is none, or it is full. */
  deliver(message: Message, stamp: Stamp | null): boolean;
  onFault?(what: FaultCount, to: MemberId): void;
  readonly onHit?: ((rule: FaultRule) => void) | undefined;
}

/** A message on its way through the proxy. `stamp`: null if this node keeps no trace. */
interface Outgoing extends Pick<Message, 'from' | 'to' | 'type'> {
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

  /** Records the inputs of the cores from now on. Call it once all cores exist, and before any of them runs. */
  record(registers: Registers | null, maxBytes: number): void {
    this.#recording = new Recording(this.raft, registers, maxBytes, this.parts.now());
  }

  get recording(): Recording | null {
    return this.#recording;
  }

  send(message: Message): void {
    const { from, to, type } = message;
    this.proxy.send({ from, to, type, message, stamp: this.parts.tracer?.sent(message) ?? null });
  }

  received(message: Message, stamp: Stamp | null): void {
    this.parts.tracer?.received(message, stamp);
  }

  storage(storage: Storage): Storage {
    return timed(storage, this.trace);
  }

  /** Reading the clock is expensive, so the trace and the recording share one timestamp. */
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
