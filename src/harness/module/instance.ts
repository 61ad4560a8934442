import type { Clock } from '../../shared/base/clock.ts';
import { MAX_CUSTOM_BYTES, type CustomMessage } from '../../core/message.ts';
import type { Failure } from '../../shared/base/results.ts';
import type { Disk } from './disk.ts';
import { Expected, Failed, type ModuleErrors } from './errors.ts';
import type { AlgorithmModule, AlgorithmNode, AlgorithmOperations } from './module.ts';
import { messageOf } from '../../core/common/error-text.ts';

/** Runs steps at once while it is open, and keeps them in order while it is held. */
class Gate {
  #waiting: (() => void)[] | null = null;
  #isClosed = false;

  get isHeld(): boolean {
    return this.#waiting !== null;
  }

  get waiting(): number {
    return this.#waiting?.length ?? 0;
  }

  run(step: () => void): void {
    if (this.#isClosed) return;
    if (this.#waiting === null) step();
    else this.#waiting.push(step);
  }

  /** Resolves when a step would run. */
  pass(): Promise<void> {
    return new Promise((resolve) => this.run(resolve));
  }

  setHeld(isHeld: boolean): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = isHeld ? waiting : null;
    if (!isHeld) for (const step of waiting) this.run(step);
  }

  /** Drops the waiting steps, and all later ones. */
  close(): void {
    this.#isClosed = true;
    this.#waiting = null;
  }
}

/** Encodes a message or a stored value. Throws instead of silently dropping data, as `JSON.stringify` would. */
function toJson(what: string, value: unknown): string {
  let json: string;
  try {
    json = JSON.stringify(value ?? null, rejectLossy);
  } catch (error) {
    throw new TypeError(`${what} is not JSON: ${messageOf(error).split('\n')[0]}`, { cause: error });
  }
  const bytes = new TextEncoder().encode(json).length;
  if (bytes > MAX_CUSTOM_BYTES)
    throw new RangeError(`${what} has ${bytes} bytes, but the limit is ${MAX_CUSTOM_BYTES}`);
  return json;
}

function rejectLossy(this: Record<string, unknown>, key: string): unknown {
  // Read the original, because the replacer's argument has already passed through `toJSON`.
  const value = this[key];
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`it contains ${value}`);
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (['Object', 'Array', 'String', 'Number', 'Boolean', 'Null', 'Undefined'].includes(kind)) return value;
  throw new Error(`it contains a value of type ${kind}`);
}

const CALL_TIMEOUT_MS = 500;
/** A timer with a longer delay, such as `Infinity`, would fire at once. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** How many messages wait for a module that is starting or paused. Further ones are dropped. */
const MAX_WAITING = 10_000;
const MAX_TYPES = 64;
const TYPE = /^\w{1,32}$/;

/** A message's content. Members are identified by name. */
export type Letter = Pick<CustomMessage, 'name' | 'call' | 'isResponse' | 'body'>;

export interface InstanceDeps {
  readonly clock: Pick<Clock, 'after'>;
  readonly errors: ModuleErrors;
  readonly id: string;
  readonly members: readonly string[];
  /** Rejects with an `Expected` that it has already reported. */
  load(): Promise<AlgorithmModule>;
  openDisk(): Promise<Disk>;
  isMember(name: string): boolean;
  send(to: string, letter: Letter): void;
  onChange(): void;
}

interface Handler {
  readonly handle: (body: unknown, from: string) => unknown;
  /** Where the module registered it. */
  readonly place: string;
}

/** One run of a user's module, with fixed members. */
export class Instance {
  /** The stored values as JSON, with the most recently written last. */
  readonly values = new Map<string, string>();
  readonly handlers = new Map<string, Handler>();
  /** Null until the module has started. */
  operations: AlgorithmOperations | null = null;
  disk: Disk | null = null;
  /** Everything that wakes the module passes through this gate, so that a pause holds it and `close` ends it. */
  readonly awake = new Gate();
  /** Holds writes before they reach the disk. */
  readonly writes = new Gate();
  /** Holds messages for which a module that is still starting has no handler yet. */
  readonly #early = new Gate();
  /** Resolves with the reason if the module could not start. */
  readonly #started: Promise<AlgorithmOperations | string>;
  readonly #calls = new Map<number, (response: string) => void>();
  readonly #running = new Set<(failure: Failure) => void>();
  /** Starts at random, so that a late response to an earlier run matches no call. */
  #lastCall = Math.floor(Math.random() * 2 ** 48);
  readonly #opening: Promise<Disk>;

  constructor(private readonly deps: InstanceDeps) {
    this.#early.setHeld(true);
    this.#opening = deps.openDisk();
    this.#started = this.#start()
      .catch((error: unknown) => {
        this.handlers.clear();
        this.#early.close();
        return deps.errors.report(error);
      })
      .finally(() => deps.onChange());
  }

  async #start(): Promise<AlgorithmOperations> {
    const [start, disk] = await Promise.all([this.deps.load(), this.#opening]);
    this.disk = disk;
    for (const [key, json] of disk.rows) this.values.set(key, json);
    await this.awake.pass();
    const operations = (await start(this.#nodeOf(disk))) as Partial<AlgorithmOperations> | undefined;
    if (typeof operations?.get !== 'function' || typeof operations.put !== 'function')
      throw new TypeError('the default export must return an object with the functions get and put');
    this.operations = operations as AlgorithmOperations;
    this.#early.setHeld(false);
    return this.operations;
  }

  /** Ends the module's work. Its native timers still fire, but can no longer send or store anything. */
  close(reason: string): void {
    for (const gate of [this.awake, this.writes, this.#early]) gate.close();
    for (const finish of this.#running) finish({ outcome: 'unknown', code: 'not-running', reason });
    // The start reports a disk that cannot be opened.
    this.#opening.then((disk) => disk.close()).catch(() => undefined);
  }

  /** Runs a client's operation. The module may continue it after the timeout. */
  operate<R>(run: (operations: AlgorithmOperations) => Promise<R>, timeoutMs: number): Promise<R | Failure> {
    if (this.awake.isHeld)
      return Promise.resolve({ outcome: 'failed', code: 'not-running', reason: 'This node is paused.' });
    return new Promise((resolve) => {
      const finish = (result: R | Failure): void => {
        cancel();
        this.#running.delete(finish);
        resolve(result);
      };
      const cancel = this.deps.clock.after(timeoutMs, () => {
        const reason = `The algorithm did not ${this.operations === null ? 'start' : 'answer'} within ${timeoutMs} ms.`;
        finish({ outcome: 'unknown', code: 'timed-out', reason });
      });
      this.#running.add(finish);
      void this.#attempt(run).then(finish);
    });
  }

  async #attempt<R>(run: (operations: AlgorithmOperations) => Promise<R>): Promise<R | Failure> {
    const started = await this.#started;
    if (typeof started === 'string') return { outcome: 'failed', code: 'invalid', reason: started };
    try {
      return await run(started);
    } catch (error) {
      const outcome = error instanceof Failed ? 'failed' : 'unknown';
      return { outcome, code: 'algorithm', reason: this.deps.errors.report(error) };
    }
  }

  receive(from: string, letter: Letter): void {
    if (this.awake.waiting + this.#early.waiting >= MAX_WAITING) return;
    const handle = (): void => this.awake.run(() => void this.#handle(from, letter));
    if (letter.isResponse) this.awake.run(() => this.#calls.get(letter.call)?.(letter.body));
    else if (this.handlers.has(letter.name)) handle();
    else this.#early.run(handle);
  }

  async #handle(from: string, { name, call, body }: Letter): Promise<void> {
    const handler = this.handlers.get(name);
    let response: string;
    try {
      if (handler === undefined) throw new Error(`there is no handler for "${name}"; add one with node.on`);
      const value = await handler.handle(JSON.parse(body), from);
      if (call === 0) return;
      response = toJson(`the response to "${name}"`, { value });
    } catch (error) {
      response = JSON.stringify({ error: this.deps.errors.report(error, handler?.place) });
    }
    if (call !== 0) this.#post(from, { name: `${name}Response`, call, isResponse: true, body: response });
  }

  #nodeOf(disk: Disk): AlgorithmNode {
    const { id, members, errors } = this.deps;
    return {
      id,
      members: Object.freeze([...members]),
      on: (type, handle) => {
        checkType(type);
        if (this.handlers.size >= MAX_TYPES) throw new RangeError(`the limit is ${MAX_TYPES} message types`);
        this.handlers.set(type, { handle, place: errors.caller() });
      },
      send: (to, type, body) => this.#request(to, type, body, 0),
      call: (to, type, body, timeoutMs = CALL_TIMEOUT_MS) => this.#call(to, type, body, timeoutMs),
      storage: {
        get: (key) => JSON.parse(this.values.get(checkedKey(key)) ?? 'null') as unknown,
        set: (key, value) => this.#set(disk, key, value),
      },
      sleep: (ms) => new Promise((resolve) => void this.#after(ms, resolve)),
      fail(reason) {
        throw new Failed(reason);
      },
    };
  }

  async #call(to: string, type: string, body: unknown, timeoutMs: number): Promise<unknown> {
    this.#lastCall += 1;
    const call = this.#lastCall;
    this.#request(to, type, body, call);
    const response = await new Promise<string | null>((resolve) => {
      const cancel = this.#after(timeoutMs, () => resolve(null));
      this.#calls.set(call, (json) => {
        cancel();
        resolve(json);
      });
    });
    this.#calls.delete(call);
    if (response === null) throw new Expected(`${to} did not answer "${type}" within ${timeoutMs} ms.`);
    const { value, error } = JSON.parse(response) as { value?: unknown; error?: string };
    if (error !== undefined) throw new Expected(error);
    return value;
  }

  #request(to: string, name: string, body: unknown, call: number): void {
    const json = this.#loudly(() => {
      if (!this.deps.isMember(to)) throw new TypeError(`there is no member "${to}"`);
      checkType(name);
      return toJson(`the message "${name}"`, body);
    });
    this.#post(to, { name, call, isResponse: false, body: json });
  }

  async #set(disk: Disk, key: string, value: unknown): Promise<void> {
    const json = this.#loudly(() => toJson(`the value of "${checkedKey(key)}"`, value));
    this.values.delete(key);
    this.values.set(key, json);
    this.deps.onChange();
    await this.writes.pass();
    await disk.write(key, json).finally(() => this.awake.pass());
  }

  /** Reports a misuse at once, because a module usually ignores a rejected call as it would a lost message. */
  #loudly<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      this.deps.errors.report(error);
      throw error;
    }
  }

  #post(to: string, letter: Letter): void {
    // A message to the node itself crosses no link, so no fault rule applies to it.
    if (to === this.deps.id) queueMicrotask(() => this.receive(to, letter));
    else this.awake.run(() => this.deps.send(to, letter));
  }

  #after(ms: number, step: () => void): () => void {
    return this.deps.clock.after(Math.min(ms, MAX_DELAY_MS), () => this.awake.run(step));
  }
}

function checkType(type: unknown): void {
  if (typeof type !== 'string' || !TYPE.test(type))
    throw new TypeError(
      `a message type has 1 to 32 letters, digits or underscores, unlike "${String(type)}"`,
    );
}

function checkedKey(key: unknown): string {
  if (typeof key !== 'string') throw new TypeError(`a storage key must be a string, not ${typeof key}`);
  return key;
}
