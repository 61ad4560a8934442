import { TextError, type TextPlace } from '../../../shared/text/place.ts';
import type { StoreItem, StoreLockParameters, StoreTransaction } from './store-request.ts';

/**
 * Histories: the requests of clients, and their responses. The events are similar to Jepsen's
 * (docs/testing/checker.md), and their order in a file is their order in time.
 */

/** The operations of a single register. */
export const FUNCTIONS = ['get', 'put', 'cas', 'append'] as const;
export type HistoryOperationName = (typeof FUNCTIONS)[number];
/** The operations of locks, and of several keys at once. */
export const STORE_FUNCTIONS = ['transact', 'entries', 'acquire', 'release', 'lose'] as const;
export const EVENT_TYPES = ['invoke', 'ok', 'fail', 'info'] as const;

/**
 * The value of a register operation. A `get` has the value that it read, or null for a missing key. A `cas` has the
 * pair `[expected, new]`.
 */
export type OperationValue = string | null | readonly [string | null, string | null];

interface EventBase {
  readonly index: number;
  /** Nanoseconds from an arbitrary start. It never decreases from one line to the next. */
  readonly time: number;
  readonly process: string;
  /**
   * `fail`: the operation never happened. `info`: its outcome is unknown, so it may take effect at any later time, or
   * never.
   */
  readonly type: (typeof EVENT_TYPES)[number];
  /** The register's key, the prefix for `entries`, or the lock's name. Empty for `transact`. */
  readonly key: string;
  /** False for an `ok` operation that was rejected: a comparison failed, or the lock was not available. */
  readonly applied?: boolean;
  /** The revision returned by a successful `transact` or `entries`. */
  readonly revision?: number;
}

/** A register operation's name and value. `value` is the argument of a write, or the result of a successful `get`. */
interface RegisterRequest {
  readonly f: HistoryOperationName;
  readonly value: OperationValue;
}
export type StoreRequest =
  | { readonly f: 'transact'; readonly value: StoreTransaction | null }
  /** `value` holds the entries that were read in an `ok` event, and is null in all other events. */
  | { readonly f: 'entries'; readonly value: readonly StoreItem[] | null }
  /** `value` holds the lock options in the invocation, and the fencing token in the response. */
  | { readonly f: 'acquire'; readonly value: StoreLockParameters | number | null }
  /** `value` is the lock's fencing token. */
  | { readonly f: 'release' | 'lose'; readonly value: number | null };

export type RegisterEvent = EventBase & RegisterRequest;
export type HistoryEvent = RegisterEvent | (EventBase & StoreRequest);

/**
 * An operation, combining its invocation and its completion. `call` and `return` are the positions of those events in
 * the history.
 */
interface OperationBase {
  /** The position of the operation among all operations, in the order of their calls. */
  readonly id: number;
  readonly process: string;
  readonly key: string;
  /** False if the operation completed (`ok`) but was rejected: a comparison failed, or the lock was not available. */
  readonly applied: boolean;
  /** Null if the operation has not returned, or its response has no revision. */
  readonly revision: number | null;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly call: number;
  /**
   * The position of the completion event. Infinity if the outcome is unknown, in which case the operation may take
   * effect at any time after its call, or never.
   */
  readonly return: number;
  readonly callTime: number;
  readonly returnTime: number;
  /** The line of the call in the file, counted from 1. */
  readonly line: number;
  /** The column in this line where the event of the call begins, counted from 1. */
  readonly column: number;
}

export interface RegisterCall extends OperationBase {
  readonly f: HistoryOperationName;
  readonly input: OperationValue;
  /** The value that an `ok` get has read. */
  readonly output: string | null;
}

export type StoreOperation = OperationBase &
  (
    | { readonly f: 'transact'; readonly input: StoreTransaction; readonly output: null }
    /** `output` holds the entries of a successful read. */
    | { readonly f: 'entries'; readonly input: null; readonly output: readonly StoreItem[] | null }
    /** `output` is the fencing token, if the lock was acquired. */
    | { readonly f: 'acquire'; readonly input: StoreLockParameters | null; readonly output: number | null }
    | { readonly f: 'release' | 'lose'; readonly input: number; readonly output: null }
  );

export type HistoryOperation = RegisterCall | StoreOperation;

export function isOfRegister(operation: HistoryOperation): operation is RegisterCall {
  // Direct comparisons are faster than searching `FUNCTIONS`, which matters for a million operations.
  const { f } = operation;
  return f === 'get' || f === 'put' || f === 'cas' || f === 'append';
}

/** A file's operations, sorted by time and index. `place` is the first event at which `field` decreases. */
export interface Reordered {
  readonly field: 'time' | 'index';
  readonly place: TextPlace;
  readonly operations: readonly HistoryOperation[];
}

export interface ValidHistory {
  readonly ok: true;
  readonly operations: readonly HistoryOperation[];
  /** Determines the default initial value of each key: "" for `porcupine`, and a missing key otherwise. */
  readonly convention: 'json' | 'jepsen' | 'porcupine';
  /** How the operations spell their values: as plain strings, or as EDN text, in which "1" differs from 1. */
  readonly notation: 'strings' | 'edn';
  /** The names of the fields that the checker does not use, if there are any. */
  readonly ignored?: readonly string[];
  readonly reordered?: Reordered;
}

export type HistoryProblem = { readonly ok: false; readonly reason: string } & TextPlace;
export type ParsedHistory = ValidHistory | HistoryProblem;

/** Pairs a history's events into operations. In an error, `line` is the event's position, counted from 1. */
export function operationsOf(events: readonly HistoryEvent[]): ParsedHistory {
  const builder = new OperationsBuilder();
  try {
    for (const [position, event] of events.entries()) builder.add(event, { line: position + 1, column: 1 });
  } catch (error) {
    if (error instanceof TextError) return { ok: false, ...error.place, reason: error.reason };
    throw error;
  }
  return { ok: true, operations: builder.operations, convention: 'json', notation: 'strings' };
}

export function formatHistory(events: readonly HistoryEvent[]): string {
  return events.map((event) => `${JSON.stringify(event)}\n`).join('');
}

/** An operation under construction. */
interface Open extends Writable<OperationBase> {
  f: HistoryEvent['f'];
  input: HistoryEvent['value'];
  output: HistoryEvent['value'];
}
type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** The operations whose response carries a result in `value`, instead of repeating the invocation's argument. */
const ANSWERED: readonly HistoryEvent['f'][] = ['get', 'entries', 'acquire'];

export const EARLIER_TIME = 'time: earlier than the previous event';

/** Joins every completion to its call. Throws a `TextError` if the events contradict each other. */
export class OperationsBuilder {
  readonly #operations: Open[] = [];
  readonly #open = new Map<string, Open>();
  #position = 0;
  #lastTime = Number.NEGATIVE_INFINITY;

  get operations(): readonly HistoryOperation[] {
    // The cast is safe, because each operation's input and output were validated against its `f`.
    return this.#operations as readonly HistoryOperation[];
  }

  add(event: HistoryEvent, place: TextPlace): void {
    if (event.time < this.#lastTime) throw new TextError(place, EARLIER_TIME);
    this.#lastTime = event.time;
    if (event.type === 'invoke') this.#invoke(event, place);
    else this.#complete(event, place);
    this.#position += 1;
  }

  #invoke({ process, f, key, value, time }: HistoryEvent, place: TextPlace): void {
    if (this.#open.has(process))
      throw new TextError(place, `process ${process} already has an operation in progress`);
    const operation: Open = {
      id: this.#operations.length,
      process,
      f,
      key,
      input: f === 'get' ? null : value,
      output: null,
      applied: true,
      revision: null,
      outcome: 'info',
      call: this.#position,
      return: Number.POSITIVE_INFINITY,
      callTime: time,
      returnTime: Number.POSITIVE_INFINITY,
      ...place,
    };
    this.#operations.push(operation);
    this.#open.set(process, operation);
  }

  #complete({ process, type, f, key, value, applied, revision, time }: HistoryEvent, place: TextPlace): void {
    const operation = this.#open.get(process);
    if (operation === undefined || type === 'invoke')
      throw new TextError(place, `process ${process} has no operation in progress`);
    if (operation.f !== f || operation.key !== key)
      throw new TextError(place, `process ${process} began a ${operation.f} of "${operation.key}"`);
    const isResponse = ANSWERED.includes(f) && (type === 'ok' || f === 'get');
    if (!isResponse && value !== null && JSON.stringify(value) !== JSON.stringify(operation.input))
      throw new TextError(place, `process ${process} began a ${f} with a different value`);
    this.#open.delete(process);
    operation.outcome = type;
    // Leave `return` at Infinity, because an operation of unknown outcome may take effect at any later time, or never.
    if (type === 'info') return;
    operation.return = this.#position;
    operation.returnTime = time;
    operation.applied = applied ?? true;
    operation.revision = revision ?? null;
    if (type === 'ok' && isResponse) operation.output = value;
  }
}
