import type { MemberId } from '../core/common/ids.ts';
import type { Message } from '../core/message.ts';
import type { Raft } from '../core/raft/state.ts';
import type { FaultRule } from '../shared/config/fault-rule.ts';
import type { Instrumentation } from '../node/network/extensions.ts';
import type { Follow } from '../node/operations/page-write.ts';
import type { NodeHooks } from '../node/replica/replica.ts';
import { traceStamps } from './trace/log/stamps.ts';
import type { Stamp } from './trace/log/tracer.ts';
import { Instruments, type InstrumentParts } from './instruments.ts';
import { createMachine, raftRules } from './rules.ts';

const MAX_DELAYED_MESSAGES = 10_000;
const MAX_HELD_MESSAGES = 1000;

export interface PlugParts extends Omit<InstrumentParts, 'proxy' | 'deliver'> {
  /** The seed for the Raft core's random number generator. */
  readonly seed: number;
  readonly proxySeed: number;
}

/** Adapts `Instruments` to the `Instrumentation` interface that a networked node uses. */
export class InstrumentPlug implements Instrumentation<Stamp> {
  readonly seed: number;
  readonly rules = raftRules;
  readonly createMachine = createMachine;
  readonly createStamps = traceStamps;
  #instruments: Instruments | null = null;

  constructor(private readonly plugParts: PlugParts) {
    this.seed = plugParts.seed;
  }

  get instruments(): Instruments {
    if (this.#instruments === null) throw new Error('the node has not called observe yet');
    return this.#instruments;
  }

  get follow(): Follow | null {
    const operations = this.plugParts.tracer?.operations ?? null;
    return operations && ((...asked) => operations.follow(...asked));
  }

  setRules(rules: readonly FaultRule[]): void {
    this.instruments.trace?.onRules(rules);
    this.instruments.proxy.setRules(rules);
  }

  observe(raft: Raft, deliver: InstrumentParts['deliver']): NodeHooks {
    const { proxySeed: seed } = this.plugParts;
    const proxy = { seed, maxDelayed: MAX_DELAYED_MESSAGES, maxHeld: MAX_HELD_MESSAGES };
    const instruments = new Instruments(raft, { ...this.plugParts, deliver, proxy });
    this.#instruments = instruments;
    return {
      storage: (storage) => instruments.storage(storage),
      onStep: (inputs, effects) => instruments.onStep(inputs, effects),
      onRegisterStep: instruments.onRegisterStep,
      onEvent: (event) => instruments.onEvent(event),
      onStop: (reason) => instruments.onStop(reason),
    };
  }

  send(message: Message): void {
    this.instruments.send(message);
  }

  onReceived(message: Message, stamp: Stamp | null): void {
    this.instruments.received(message, stamp);
  }

  onLinks(linked: readonly MemberId[]): void {
    this.instruments.trace?.onLinks(linked);
  }

  onRejected(what: 'frames' | 'messages', reason: string, _isFirst: boolean): void {
    if (what === 'frames') this.instruments.trace?.onRejected('frame', null, reason);
  }
}
