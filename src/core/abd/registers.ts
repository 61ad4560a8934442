import { unreachable } from '../common/assert.ts';
import type { MemberId, RequestId } from '../common/ids.ts';
import type { Epoch } from './epochs.ts';
import type {
  RegisterEffect,
  RegisterInput,
  RegisterOperation,
  RegisterOptions,
  RegisterResult,
} from './interface.ts';
import {
  COPY_EPOCHS,
  type RegisterMessage,
  type RegisterQuery,
  type RegisterQueryResponse,
  type RegisterStore,
  type RegisterStoreResponse,
  type RegisterTransferRequest,
  type RegisterTransferResponse,
} from './message.ts';
import { Operations, type OperationsImage } from './operations.ts';
import type { Register, ReplicaState, StoredRegisters } from './register.ts';
import { RegisterSpace } from './size-limit.ts';
import { REGISTER_RULES, type RegisterRules } from './rules.ts';
import { RegisterTransfer, type TransferProgress } from './transfer.ts';

/** A register in this replica. `sequence` identifies the `persist` effect that makes it durable. */
interface Held extends Register {
  readonly sequence: number;
}

/** The whole state of a `Registers` between two steps, as plain data. */
export interface RegistersImage {
  readonly epoch: Epoch;
  readonly state: ReplicaState;
  readonly held: readonly Held[];
  readonly operations: OperationsImage;
  /** The progress of copying registers from each replica of the previous epoch, or null if no transfer is running. */
  readonly transfer: ReadonlyMap<MemberId, TransferProgress> | null;
  /** The progress of catching up from each member. Absent if no copy is running. */
  readonly copy?: ReadonlyMap<MemberId, TransferProgress>;
  readonly sequence: number;
  readonly durableSequence: number;
  readonly stateSequence: number;
  readonly ticks: number;
  readonly isDiskShort: boolean;
}

/**
 * One member's side of the multi-writer registers of Attiya, Bar-Noy and Dolev (1995), with the tags of Lynch and
 * Shvartsman (1997). It holds a replica of every key, and runs this member's operations on all replicas. It is pure:
 * the same inputs in the same turns give the same effects.
 */
export class Registers {
  #epoch: Epoch = { number: 0, replicas: [], ready: [], previous: null };
  #state: ReplicaState;
  readonly #held = new Map<string, Held>();
  readonly #room: RegisterSpace;
  #keysInOrder: string[] | null = null;
  readonly #operations: Operations;
  #transfer: RegisterTransfer | null = null;
  /** The copy for `#missedEpoch`. It is discarded whenever that may change. */
  #copy: RegisterTransfer | null = null;
  /** The sequence number of the last `persist` effect. This turn's changes will be written with `#sequence + 1`. */
  #sequence = 0;
  #durableSequence = 0;
  /** The sequence number of the `persist` effect that stores `#state`. */
  #stateSequence = 0;
  #ticks = 0;
  #effects: RegisterEffect[] = [];
  #changed = new Map<string, Register>();
  #hasNewState = false;

  constructor(
    readonly options: RegisterOptions,
    stored: StoredRegisters,
    private readonly rules: RegisterRules = REGISTER_RULES,
  ) {
    this.#state = stored.state;
    this.#room = new RegisterSpace(options.maxStateBytes);
    for (const register of stored.registers) this.#keep({ ...register, sequence: 0 });
    this.#operations = new Operations(options, rules, {
      send: (to, message) => this.#send({ ...message, from: options.id, to }, 0),
      reply: (request, result) => this.#reply(request, result),
    });
  }

  image(): RegistersImage {
    return {
      epoch: this.#epoch,
      state: this.#state,
      held: [...this.#held.values()],
      operations: this.#operations.image(),
      transfer: this.#transfer?.image() ?? null,
      ...(this.#copy !== null && { copy: this.#copy.image() }),
      sequence: this.#sequence,
      durableSequence: this.#durableSequence,
      stateSequence: this.#stateSequence,
      ticks: this.#ticks,
      isDiskShort: this.#room.isDiskShort,
    };
  }

  /** Creates a `Registers` that continues from the image. */
  static restore(
    options: RegisterOptions,
    image: RegistersImage,
    rules: RegisterRules = REGISTER_RULES,
  ): Registers {
    const registers = new Registers(options, { state: image.state, registers: [] }, rules);
    registers.#epoch = image.epoch;
    for (const held of image.held) registers.#keep(held);
    registers.#room.isDiskShort = image.isDiskShort;
    registers.#operations.restore(image.operations);
    registers.#sequence = image.sequence;
    registers.#durableSequence = image.durableSequence;
    registers.#stateSequence = image.stateSequence;
    registers.#ticks = image.ticks;
    if (image.transfer !== null) registers.#transfer = registers.#createTransfer(image.transfer);
    if (image.copy !== undefined) registers.#copy = registers.#createCopy(image.copy);
    return registers;
  }

  get operationCount(): number {
    return this.#operations.count;
  }

  step(inputs: readonly RegisterInput[]): RegisterEffect[] {
    for (const input of inputs) this.#take(input);
    this.#persist();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #take(input: RegisterInput): void {
    switch (input.type) {
      case 'tick':
        this.#onTick();
        return;
      case 'message':
        this.#onMessage(input.message);
        return;
      case 'persisted':
        this.#durableSequence = input.sequence;
        this.#announce();
        return;
      case 'epoch':
        this.#onEpoch(input.epoch);
        return;
      case 'request':
        this.#begin(input.request, input.operation);
        return;
      case 'disk':
        this.#room.isDiskShort = input.isShort;
        return;
      case 'expire':
        this.#operations.expire(input.request);
        return;
      default:
        unreachable(input);
    }
  }

  #begin(request: RequestId, operation: RegisterOperation): void {
    const reason = this.#room.whyNone(operation, this.#held.get(operation.key));
    if (reason === null) this.#operations.begin(request, operation);
    else this.#reply(request, { outcome: 'failed', code: 'too-large', reason });
  }

  #onMessage(message: RegisterMessage): void {
    switch (message.type) {
      case 'registerQuery':
        this.#onQuery(message);
        return;
      case 'registerStore':
        this.#onStore(message);
        return;
      case 'registerQueryResponse':
      case 'registerStoreResponse':
        this.#operations.onResponse(message);
        return;
      case 'registerTransferRequest':
        if (message.epoch > COPY_EPOCHS) this.#onCopyRequest(message);
        else this.#onTransferRequest(message);
        return;
      case 'registerTransferResponse':
        this.#onPage(message);
        return;
      default:
        unreachable(message);
    }
  }

  // ── The replica ───────────────────────────────────────────────────────────────────────────────

  #onQuery({ from, epoch, operation, key }: RegisterQuery): void {
    if (!this.rules.serves(epoch, this.#state)) return;
    const found = this.#held.get(key);
    const held = found === undefined ? null : { tag: found.tag, value: found.value };
    const response = { type: 'registerQueryResponse', epoch, operation, held } as const;
    this.#respond(from, response, found?.sequence ?? 0);
  }

  #onStore({ from, epoch, operation, register }: RegisterStore): void {
    if (!this.rules.serves(epoch, this.#state)) return;
    this.#hold(register);
    const sequence = this.#held.get(register.key)?.sequence ?? 0;
    this.#respond(from, { type: 'registerStoreResponse', epoch, operation }, sequence);
  }

  /** Keeps `register` if it is later than the one that this replica holds for its key. */
  #hold(register: Register): void {
    const { key, tag, value } = register;
    const held = this.#held.get(key);
    if (held !== undefined && !this.rules.supersedes(tag, held.tag)) return;
    if (held === undefined) this.#keysInOrder = null;
    this.#keep({ key, tag, value, sequence: this.#sequence + 1 });
    this.#changed.set(key, { key, tag, value });
  }

  #keep(held: Held): void {
    this.#room.replace(this.#held.get(held.key), held);
    this.#held.set(held.key, held);
  }

  #respond(
    to: MemberId,
    message: Omit<RegisterQueryResponse, 'from' | 'to'> | Omit<RegisterStoreResponse, 'from' | 'to'>,
    sequence: number,
  ): void {
    const response = { ...message, from: this.options.id, to } as RegisterMessage;
    this.#send(response, this.rules.awaits(Math.max(sequence, this.#stateSequence), message.type));
  }

  // ── Epochs ────────────────────────────────────────────────────────────────────────────────────

  #onEpoch(epoch: Epoch): void {
    if (epoch.number < this.#epoch.number) return;
    const isNew = epoch.number > this.#epoch.number;
    this.#epoch = epoch;
    if (!isNew) return;
    this.#transfer = null;
    this.#copy = null;
    this.#operations.moveTo(epoch);
    if (!epoch.replicas.includes(this.options.id) || this.#state.ready >= epoch.number) return;
    if (epoch.previous === null) {
      this.#setState({ ...this.#state, ready: epoch.number });
      return;
    }
    this.#transfer = this.#createTransfer(null);
    this.#transfer.ask();
  }

  /**
   * Creates the transfer that copies the registers from the previous epoch's replicas. `sources` is the saved progress
   * to resume from, or null to start from the beginning. Every completed write was stored by a majority, so at least
   * one replica in a transfer quorum has it.
   *
   * That quorum cannot be relaxed. If more than half of the replicas are gone, they may have completed a write that no
   * live member has seen. This holds even if the log never listed them as ready, because a replica serves before its
   * announcement is committed.
   */
  #createTransfer(sources: RegistersImage['transfer']): RegisterTransfer {
    const { number } = this.#epoch;
    const previous = this.#epoch.previous ?? [];
    const quorum = (): number => this.rules.transferQuorum(previous);
    return new RegisterTransfer(number, previous, quorum, this.#pageRequester(number), sources);
  }

  /**
   * The epoch for which this member must catch up, or null if there is none. The previous epoch comes first, because
   * the current one may be waiting for this member's handover.
   */
  get #missedEpoch(): number | null {
    const { id } = this.options;
    const { number, replicas, previous } = this.#epoch;
    const { ready } = this.#state;
    if (ready < number - 1 && previous?.includes(id) === true) return number - 1;
    return ready < number && replicas.includes(id) ? number : null;
  }

  /**
   * Creates the copy for `#missedEpoch`. One source is enough, because a member responds only if it is ready for that
   * epoch, and so holds every write of the earlier ones.
   *
   * Safety rests on one invariant: if a member's stored state says that it is ready for epoch n, no write can still
   * complete in an earlier epoch, and the member stores every write that did, or a later one for the same key. A copy
   * inherits both from its source, and seals nothing. It may miss writes of n itself, like a replica that lost their
   * messages, so no quorum becomes smaller.
   *
   * - The source consults its own durable state, never the log's list of ready replicas.
   * - Readiness is stored with or after the last page, so a receiver that crashes starts again. The values that it has
   *   kept are real writes, as after an unfinished write-back.
   * - Pages name their epoch, and count only in key order, per source. A handover's page never counts for a copy.
   *
   * Delaying the next epoch until more replicas are ready would not repair a stuck cluster.
   */
  #createCopy(sources: RegistersImage['transfer']): RegisterTransfer | null {
    const missed = this.#missedEpoch;
    if (missed === null) return null;
    const { replicas, previous } = this.#epoch;
    const others = [...new Set([...replicas, ...(previous ?? [])])].filter((id) => id !== this.options.id);
    const epoch = COPY_EPOCHS + missed;
    return new RegisterTransfer(epoch, others, () => 1, this.#pageRequester(epoch), sources);
  }

  #pageRequester(epoch: number): (to: MemberId, after: string | null) => void {
    const from = this.options.id;
    return (to, after) => this.#send({ type: 'registerTransferRequest', from, to, epoch, after }, 0);
  }

  /**
   * Sends one page of this replica's registers to a replica of the new epoch, and seals the previous epoch, so that
   * this replica accepts no more writes in it. Once `handoverQuorumOf` replicas have done so, their registers include
   * every completed write, and the remaining replicas are too few to complete another.
   */
  #onTransferRequest(request: RegisterTransferRequest): void {
    const ended = request.epoch - 1;
    if (ended < 1 || this.#state.ready < ended) return;
    const sealed = this.rules.sealedOnTransfer(this.#state.sealed, ended);
    if (sealed !== this.#state.sealed) this.#setState({ ...this.#state, sealed });
    this.#sendPage(request);
  }

  #onCopyRequest(request: RegisterTransferRequest): void {
    const isReady = this.#state.ready >= request.epoch - COPY_EPOCHS;
    if (isReady) this.#sendPage(request);
  }

  /** Sends the page once its registers and this replica's state are durable. */
  #sendPage({ from, epoch, after }: RegisterTransferRequest): void {
    const registers: Register[] = [];
    let bytes = 0;
    let sequence = this.#stateSequence;
    let isLast = true;
    for (const key of this.#keysAfter(after)) {
      const held = this.#held.get(key);
      if (held === undefined) continue;
      if (bytes > this.options.maxTransferBytes) {
        isLast = false;
        break;
      }
      bytes += 64 + 2 * (key.length + (held.value?.length ?? 0));
      sequence = Math.max(sequence, held.sequence);
      registers.push({ key, tag: held.tag, value: held.value });
    }
    const page = { type: 'registerTransferResponse', epoch, after, registers, isLast } as const;
    this.#send({ ...page, from: this.options.id, to: from }, this.rules.awaits(sequence, page.type));
  }

  #keysAfter(after: string | null): readonly string[] {
    this.#keysInOrder ??= [...this.#held.keys()].sort();
    if (after === null) return this.#keysInOrder;
    let low = 0;
    let high = this.#keysInOrder.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#keysInOrder[middle] ?? '') <= after) low = middle + 1;
      else high = middle;
    }
    return this.#keysInOrder.slice(low);
  }

  #onPage(page: RegisterTransferResponse): void {
    const isCopy = page.epoch > COPY_EPOCHS;
    const transfer = isCopy ? this.#copy : this.#transfer;
    if (transfer === null) return;
    for (const register of transfer.receive(page)) this.#hold(register);
    if (!transfer.isDone) return;
    const ready = isCopy ? transfer.epoch - COPY_EPOCHS : transfer.epoch;
    this.#copy = null;
    if (ready === this.#epoch.number) this.#transfer = null;
    this.#setState({ ...this.#state, ready });
  }

  #setState(state: ReplicaState): void {
    this.#state = state;
    this.#stateSequence = this.#sequence + 1;
    this.#hasNewState = true;
  }

  #announce(): void {
    const { number } = this.#epoch;
    if (this.#state.ready !== number || this.#stateSequence > this.#durableSequence) return;
    if (this.#isAwaited) this.#effects.push({ type: 'ready', epoch: number });
  }

  /** Whether this member is a replica of the current epoch that the log does not yet list as ready. */
  get #isAwaited(): boolean {
    const { number, replicas, ready } = this.#epoch;
    const { id } = this.options;
    return number > 0 && replicas.includes(id) && !ready.includes(id);
  }

  /** Whether no operation, transfer or announcement needs a tick. */
  get isIdle(): boolean {
    const isFetching = this.#transfer !== null || this.#missedEpoch !== null;
    return this.#operations.count === 0 && !isFetching && !this.#isAwaited;
  }

  // ── Turns ─────────────────────────────────────────────────────────────────────────────────────

  #onTick(): void {
    this.#ticks += 1;
    this.#operations.onTick();
    if (this.#ticks % this.options.resendTicks !== 0) return;
    this.#transfer?.ask();
    this.#copy ??= this.#createCopy(null);
    this.#copy?.ask();
    this.#announce();
  }

  #send(message: RegisterMessage, awaits: number): void {
    this.#effects.push({ type: 'send', message, awaits });
  }

  #reply(request: RequestId, result: RegisterResult): void {
    this.#effects.push({ type: 'reply', request, result });
  }

  #persist(): void {
    if (this.#changed.size === 0 && !this.#hasNewState) return;
    this.#sequence += 1;
    this.#effects.unshift({
      type: 'persist',
      sequence: this.#sequence,
      registers: [...this.#changed.values()],
      state: this.#hasNewState ? this.#state : null,
    });
    this.#changed = new Map();
    this.#hasNewState = false;
  }
}
