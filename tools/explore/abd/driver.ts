import {
  encodeEpochCommand,
  EpochMachine,
  nextEpoch,
  type EpochCommand,
} from '../../../src/core/abd/epochs.ts';
import type { RegisterEffect, RegisterInput } from '../../../src/core/abd/interface.ts';
import type { StoredRegisters } from '../../../src/core/abd/register.ts';
import { Registers, type RegistersImage } from '../../../src/core/abd/registers.ts';
import { REGISTER_RULES } from '../../../src/core/abd/rules.ts';
import { encoded, Reader } from '../../../src/core/common/bytes.ts';
import { messageOf } from '../../../src/core/common/error-text.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import type { Event, Output } from '../search/model.ts';
import type { Fact } from './invariants.ts';

/** This extra node stands for the Raft log, which orders the epochs. It never crashes. */
export const LOG = 'Raft' as MemberId;

export interface LogNode {
  readonly disk: StoredRegisters;
  voters: readonly MemberId[];
  /** A snapshot of the `EpochMachine`. */
  epochs: Uint8Array | null;
}

export interface ReplicaNode {
  readonly id: MemberId;
  disk: StoredRegisters;
  /** Null until the node starts. */
  image: RegistersImage | null;
  writes: Extract<RegisterEffect, { type: 'persist' }>[];
  /** Messages that wait for a write. */
  held: Extract<RegisterEffect, { type: 'send' }>[];
  /** The last epoch for which the node has reported that it is ready. */
  announced: number;
  /** How many more inputs the node queues in `inbox`, before it takes them all in one turn with the next. */
  busy: number;
  inbox: RegisterInput[];
}

export type AbdInput =
  | RegisterInput
  | { readonly type: 'busy' }
  | { readonly type: 'voters'; readonly voters: readonly MemberId[] }
  | { readonly type: 'command'; readonly command: EpochCommand };

export type AbdEvent = Event<AbdInput, AbdInput>;

export function inputOf(event: AbdEvent): AbdInput | null {
  if (event.kind === 'message') return event.message;
  return event.kind === 'action' ? event.action : null;
}

export function runLog(node: LogNode, event: AbdEvent, members: readonly MemberId[]): Output<AbdEvent, Fact> {
  const machine = new EpochMachine();
  if (node.epochs !== null) machine.restore(new Reader(node.epochs));
  const { number } = machine.epoch;
  const input = inputOf(event);
  if (input?.type === 'voters') node.voters = input.voters;
  if (input?.type === 'command') machine.apply(encodeEpochCommand(input.command));
  for (
    let due = nextEpoch(machine.epoch, node.voters);
    due !== null;
    due = nextEpoch(machine.epoch, node.voters)
  )
    machine.apply(encodeEpochCommand(due));
  node.epochs = encoded((writer) => machine.snapshot(writer));
  const { epoch } = machine;
  if (epoch.number === number) return { events: [], facts: [] };
  return {
    events: members.map((at) => ({ kind: 'message', at, from: LOG, message: { type: 'epoch', epoch } })),
    facts: [{ kind: 'epoch', epoch }],
  };
}

/** Passes one event to the real core, and carries out its effects. */
export class ReplicaTurn implements Output<AbdEvent, Fact> {
  readonly events: AbdEvent[] = [];
  readonly facts: Fact[] = [];
  readonly #inputs: RegisterInput[] = [];

  constructor(
    private readonly node: ReplicaNode,
    private readonly mutant: Mutant | null,
  ) {}

  run(event: AbdEvent): this {
    const { node } = this;
    const registers = this.#load(event.kind === 'crash');
    const input = inputOf(event);
    if (event.kind === 'disk') this.#completeWrite();
    if (input?.type === 'busy') node.busy += 1;
    else if (input !== null && input.type !== 'voters' && input.type !== 'command') this.#receive(input);
    if (input?.type === 'request')
      this.facts.push({ kind: 'called', request: input.request, operation: input.operation });
    try {
      while (this.#inputs.length > 0)
        for (const effect of registers.step(this.#inputs.splice(0))) this.#carryOut(effect);
    } catch (error) {
      this.facts.push({ kind: 'stopped', at: node.id, error: messageOf(error) });
    }
    // Every tick resends, so their number does not matter.
    node.image = { ...registers.image(), ticks: 0 };
    return this;
  }

  #load(isRestart: boolean): Registers {
    const { node, mutant } = this;
    const options = { id: node.id, maxOperations: Infinity, resendTicks: 1, maxTransferBytes: Infinity };
    const rules = { ...REGISTER_RULES, ...mutant?.registerRules };
    if (node.image !== null && !isRestart) return Registers.restore(options, node.image, rules);
    // The Raft log still has the epochs that the node knew, or was about to learn.
    if (node.image !== null) this.#inputs.push({ type: 'epoch', epoch: node.image.epoch });
    this.#inputs.push(...node.inbox.filter(({ type }) => type === 'epoch'));
    Object.assign(node, { writes: [], held: [], announced: 0, busy: 0, inbox: [] });
    return new Registers(options, mutant?.storedRegisters?.(node.disk) ?? node.disk, rules);
  }

  #receive(input: RegisterInput): void {
    const { node } = this;
    node.inbox.push(input);
    if (input.type === 'tick') node.busy = 0;
    if (node.busy > 0) node.busy -= 1;
    else this.#inputs.push(...node.inbox.splice(0));
  }

  #completeWrite(): void {
    const { node } = this;
    const write = node.writes.shift();
    if (write === undefined) throw new Error('no write is pending');
    // There is only one key.
    const { registers } = write.registers.length > 0 ? write : node.disk;
    node.disk = { state: write.state ?? node.disk.state, registers };
    for (const effect of node.held.splice(0)) this.#carryOut(effect);
    this.#receive({ type: 'persisted', sequence: write.sequence });
  }

  #carryOut(effect: RegisterEffect): void {
    const { node } = this;
    const { id, writes } = node;
    if (effect.type === 'persist') {
      writes.push(effect);
      this.events.push({ kind: 'disk', at: id });
    } else if (effect.type === 'send') {
      const message = { type: 'message', message: effect.message } as const;
      if (writes.some(({ sequence }) => sequence <= effect.awaits)) node.held.push(effect);
      else if (effect.message.to === id) this.#inputs.push(message);
      else this.events.push({ kind: 'message', at: effect.message.to, from: id, message });
    } else if (effect.type === 'reply') {
      this.facts.push({ kind: 'replied', request: effect.request, result: effect.result });
    } else if (effect.epoch !== node.announced) {
      node.announced = effect.epoch;
      const command = { kind: 'ready', number: effect.epoch, member: id } as const;
      this.events.push({ kind: 'message', at: LOG, from: id, message: { type: 'command', command } });
    }
  }
}
