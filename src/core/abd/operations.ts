import type { MemberId, RequestId } from '../common/ids.ts';
import { IntegerMap } from '../common/integer-map.ts';
import type { Epoch } from './epochs.ts';
import type { RegisterOperation, RegisterOptions, RegisterResult } from './interface.ts';
import type {
  RegisterQuery,
  RegisterQueryResponse,
  RegisterStore,
  RegisterStoreResponse,
} from './message.ts';
import { compareTags, type Found } from './register.ts';
import type { RegisterRules } from './rules.ts';

/**
 * An operation in progress. In the first phase it asks a majority of the replicas for their registers. In the second
 * phase it stores a value on a majority.
 */
export interface RegisterInFlight {
  readonly request: RequestId;
  readonly operation: RegisterOperation;
  /** The epoch whose replicas the operation uses, or 0 while it waits for the first epoch. */
  epoch: number;
  /** The responses in the current phase, by replica. Second-phase responses carry no value, so they map to null. */
  answers: Map<string, Found | null>;
  /** The tag and value to store in the second phase. Null during the first phase. */
  stored: Found | null;
  /** The ticks since its messages were last sent. */
  waitedTicks: number;
}

export interface OperationsImage {
  readonly epoch: Epoch | null;
  readonly underWay: readonly RegisterInFlight[];
}

type Outgoing = Omit<RegisterQuery, 'from' | 'to'> | Omit<RegisterStore, 'from' | 'to'>;

interface Deps {
  send(to: MemberId, message: Outgoing): void;
  reply(request: RequestId, result: RegisterResult): void;
}

/** Runs this member's reads and writes, up to `maxOperations` at a time, until each completes or times out. */
export class Operations {
  readonly #inFlight = new IntegerMap<RegisterInFlight>();
  #epoch: Epoch | null = null;

  constructor(
    private readonly options: RegisterOptions,
    private readonly rules: RegisterRules,
    private readonly deps: Deps,
  ) {}

  get count(): number {
    return this.#inFlight.size;
  }

  image(): OperationsImage {
    const inFlight = [...this.#inFlight].map(([, one]) => ({ ...one, answers: new Map(one.answers) }));
    return { epoch: this.#epoch, underWay: inFlight };
  }

  restore({ epoch, underWay }: OperationsImage): void {
    this.#epoch = epoch;
    for (const one of underWay) this.#inFlight.set(one.request, { ...one, answers: new Map(one.answers) });
  }

  begin(request: RequestId, operation: RegisterOperation): void {
    if (this.#inFlight.size >= this.options.maxOperations) {
      const reason = `This node already has ${this.options.maxOperations} operations in progress. Try again later.`;
      this.deps.reply(request, { outcome: 'failed', code: 'overloaded', reason });
      return;
    }
    const started: RegisterInFlight = {
      request,
      operation,
      epoch: this.#epoch?.number ?? 0,
      answers: new Map(),
      stored: null,
      waitedTicks: 0,
    };
    this.#inFlight.set(request, started);
    this.#ask(started);
  }

  /**
   * Continues all operations in the new epoch. A write that already has a tag keeps it, because with a new tag the
   * write would appear to happen twice. For the same reason, a caller cannot retry an `unknown` write: only this node
   * knows its tag. Reading the value back proves that the write happened, but any other result proves nothing.
   */
  moveTo(epoch: Epoch): void {
    this.#epoch = epoch;
    for (const [, inFlight] of this.#inFlight) {
      inFlight.epoch = epoch.number;
      inFlight.answers = new Map();
      inFlight.stored = this.rules.carriedOver(inFlight.stored);
      this.#ask(inFlight);
    }
  }

  /** Each operation has its own timer. Resending all of them together would add to the load that delays them. */
  onTick(): void {
    for (const [, inFlight] of this.#inFlight) {
      inFlight.waitedTicks += 1;
      if (inFlight.waitedTicks >= this.options.resendTicks) this.#ask(inFlight);
    }
  }

  expire(request: RequestId): void {
    const inFlight = this.#inFlight.get(request);
    if (inFlight === undefined) return;
    const isWrite = inFlight.operation.kind === 'write';
    const isUnknown = isWrite && this.rules.isUncertain(inFlight.stored !== null);
    const why =
      this.#epoch === null
        ? 'This node does not know a replica set yet.'
        : 'No majority of the replicas answered in time.';
    const reason = isUnknown
      ? `${why} The write may have happened, or may still happen.`
      : `${why} ${isWrite ? 'Nothing was written.' : 'Nothing was read.'}`;
    this.#finish(inFlight, { outcome: isUnknown ? 'unknown' : 'failed', code: 'timed-out', reason });
  }

  onResponse(message: RegisterQueryResponse | RegisterStoreResponse): void {
    const inFlight = this.#inFlight.get(message.operation);
    if (inFlight?.epoch !== message.epoch) return;
    const isQuery = message.type === 'registerQueryResponse';
    if (isQuery !== (inFlight.stored === null) || !this.#replicas.includes(message.from)) return;
    const { answers } = inFlight;
    answers.set(this.rules.nameOfResponse(message.from, answers.size), isQuery ? message.held : null);
    if (answers.size < this.#quorum) return;
    if (isQuery) this.#onFound(inFlight);
    else this.#succeed(inFlight, inFlight.stored);
  }

  get #replicas(): readonly MemberId[] {
    return this.#epoch?.replicas ?? [];
  }

  get #quorum(): number {
    return this.rules.quorum(this.#replicas);
  }

  /** Asks all replicas that have not responded yet. */
  #ask(inFlight: RegisterInFlight): void {
    inFlight.waitedTicks = 0;
    const { request, operation, epoch, answers, stored } = inFlight;
    const { key } = operation;
    for (const replica of this.#replicas) {
      if (answers.has(replica)) continue;
      const asked = { epoch, operation: request };
      if (stored === null) this.deps.send(replica, { type: 'registerQuery', ...asked, key });
      else this.deps.send(replica, { type: 'registerStore', ...asked, register: { key, ...stored } });
    }
  }

  #onFound(inFlight: RegisterInFlight): void {
    const { operation, request, answers } = inFlight;
    const found = [...answers.values()].filter((held) => held !== null);
    const latest = found.reduce<Found | null>(
      (best, held) => (best === null || compareTags(held.tag, best.tag) > 0 ? held : best),
      null,
    );
    if (operation.kind === 'write') {
      const tag = this.rules.nextTag(latest?.tag ?? null, this.options.id, request);
      this.#store(inFlight, { tag, value: operation.value });
      return;
    }
    const holders = found.filter(({ tag }) => latest !== null && compareTags(tag, latest.tag) === 0).length;
    if (latest !== null && this.rules.writesBack(holders, this.#quorum)) this.#store(inFlight, latest);
    else this.#succeed(inFlight, latest);
  }

  #store(inFlight: RegisterInFlight, stored: Found): void {
    inFlight.stored = stored;
    inFlight.answers = new Map();
    this.#ask(inFlight);
  }

  #succeed(inFlight: RegisterInFlight, held: Found | null): void {
    const { epoch } = inFlight;
    this.#finish(inFlight, { outcome: 'ok', value: held?.value ?? null, tag: held?.tag ?? null, epoch });
  }

  #finish({ request }: RegisterInFlight, result: RegisterResult): void {
    this.#inFlight.delete(request);
    this.deps.reply(request, result);
  }
}
