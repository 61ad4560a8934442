import type { CustomMessage } from '../../core/message.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Failure } from '../../shared/base/results.ts';
import { checkArguments, METHODS, shown, workloadNamed, type WorkloadName } from '../workloads/all.ts';
import type { Call, InvokeResult, Method } from '../workloads/workload.ts';
import type { Bundle, Globals } from './bundle.ts';
import type { Disk } from './disk.ts';
import { CallError, Failed, type ModuleErrors } from './errors.ts';
import { Gate } from './gate.ts';
import { toJson } from './json.ts';
import type { AlgorithmNode, CallErrorCode } from './module.ts';
import { createTimers } from './timers.ts';

const CALL_TIMEOUT_MS = 500;
/** A timer with a longer delay, such as `Infinity`, would fire at once. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** How many messages wait for a module that is starting or paused. Further ones are dropped. */
const MAX_WAITING = 10_000;
const MAX_TYPES = 64;
/** How much a module may still store on a nearly full disk, so that its elections and reads keep working. */
const MAX_GROWTH = 65_536;
const TYPE = /^\w{1,32}$/;
const RESPONSE = 'Response';
const DISK_SHORT =
  'A browser of this cluster has hardly any space left for this site. Until it has, no stored value can grow.';

/** A message's content. Members are identified by name. */
export type Letter = Pick<CustomMessage, 'name' | 'call' | 'isResponse' | 'body'>;

/** The body of a response. The sender of a message without a handler is told even if it expects no response. */
interface Response {
  readonly value?: unknown;
  readonly error?: string;
  readonly code?: CallErrorCode | 'no-handler';
}

export interface InstanceDeps {
  readonly clock: Pick<Clock, 'after'>;
  readonly globals: Globals;
  readonly errors: ModuleErrors;
  readonly id: string;
  readonly members: readonly string[];
  /** Calls are numbered from here. It must be far from earlier runs' numbers, so that a late response matches no call. */
  readonly firstCall: number;
  load(): Promise<Bundle>;
  openDisk(): Promise<Disk>;
  /** Whether a member's disk is nearly full. The space that is left belongs to the node's own Raft. */
  isDiskShort?(): boolean;
  isMember(name: string): boolean;
  send(to: string, letter: Letter): void;
  onChange(): void;
  /** The module is about to run, so its state may change. */
  onWake?(): void;
}

/** A module that has started. */
export interface Started {
  readonly workload: WorkloadName;
  /** The workload's methods that the module has. */
  readonly methods: readonly string[];
  readonly operations: Readonly<Record<string, ((...args: unknown[]) => unknown) | undefined>>;
}

/** One run of a user's module, with fixed members. */
export class Instance {
  /** The stored values as JSON, with the most recently written last. */
  readonly values = new Map<string, string>();
  readonly handlers = new Map<string, (body: unknown, from: string) => unknown>();
  /** Null until the module has started. */
  started: Started | null = null;
  /** Resolves with the reason if the module could not start. */
  readonly starting: Promise<Started | string>;
  disk: Disk | null = null;
  /** Everything that wakes the module passes through this gate, so that a pause holds it and `close` ends it. */
  readonly awake = new Gate(() => this.deps.onWake?.());
  /** Holds writes before they reach the disk. */
  readonly writes = new Gate();
  /** Holds messages for which a module that is still starting has no handler yet. */
  readonly #early = new Gate();
  readonly #calls = new Map<number, (response: Response) => void>();
  /** The stack of each type's first message. Capturing one for every message would be slow. */
  readonly #origins = new Map<string, Error>();
  readonly #running = new Set<(failure: Failure) => void>();
  /** The characters that the stored values have gained since a disk became nearly full. */
  #growth = 0;
  /** A module may await only the last of several writes, so refused ones are stored before the next that is not. */
  #refused = new Map<string, string>();
  #lastCall: number;
  readonly #opening: Promise<Disk>;

  constructor(private readonly deps: InstanceDeps) {
    this.#lastCall = deps.firstCall;
    this.#early.setHeld(true);
    this.#opening = deps.openDisk();
    this.starting = this.#start()
      .catch((error: unknown) => {
        this.handlers.clear();
        this.#early.close();
        return deps.errors.report(error);
      })
      .finally(() => deps.onChange());
  }

  /** The number of clients' operations that have not ended. */
  get pending(): number {
    return this.#running.size;
  }

  async #start(): Promise<Started> {
    const { errors, globals } = this.deps;
    const [bundle, disk] = await Promise.all([this.deps.load(), this.#opening]);
    errors.bundle = bundle;
    this.disk = disk;
    for (const [key, json] of disk.rows) this.values.set(key, json);
    await this.awake.pass();
    const timers = createTimers((ms, step) => this.#after(ms, step), errors);
    const exported = await bundle.default({ ...globals, ...timers });
    const workload = workloadNamed(exported.workload);
    const start = exported.default as ((node: AlgorithmNode) => unknown) | undefined;
    if (typeof start !== 'function') throw new TypeError('expected `export default function start(node)`');
    const operations = ((await start(this.#nodeOf(disk))) ?? {}) as Started['operations'];
    const all = Object.entries<Method>(METHODS[workload]);
    const methods = all.map(([name]) => name).filter((name) => typeof operations[name] === 'function');
    const required = all.filter(([, { isOptional }]) => isOptional !== true).map(([name]) => name);
    if (!required.every((name) => methods.includes(name))) {
      const wanted = `the function${required.length > 1 ? 's' : ''} ${required.join(' and ')}`;
      throw new TypeError(
        `the default export must return an object with ${wanted}, for the workload "${workload}"${exported.workload === undefined ? '; export `workload` to choose another' : ''}`,
      );
    }
    this.started = { workload, methods, operations };
    this.deps.onWake?.();
    this.#early.setHeld(false);
    return this.started;
  }

  /** Ends the module's work. None of its timers, handlers or storage completions runs afterwards. */
  close(reason: string): void {
    for (const gate of [this.awake, this.writes, this.#early]) gate.close();
    for (const finish of this.#running) finish({ outcome: 'unknown', code: 'not-running', reason });
    // The start reports a disk that cannot be opened.
    this.#opening.then((disk) => disk.close()).catch(() => undefined);
  }

  /** The result of the module's `state()`, which is not a copy. Undefined if it has none, or it throws. */
  state(): unknown {
    const operations = this.started?.operations;
    if (typeof operations?.['state'] !== 'function') return undefined;
    try {
      const state = operations['state']();
      if (state instanceof Promise) throw new TypeError('state must not be async');
      return state;
    } catch (error) {
      this.deps.errors.reportUncaught(error, operations['state']);
      return undefined;
    }
  }

  /** Calls one of the workload's methods. The module may continue the call after the timeout. */
  invoke(call: Call, timeoutMs: number): Promise<InvokeResult> {
    return this.whenStarted((started) => this.#invoke(started, call), timeoutMs);
  }

  whenStarted<R>(run: (started: Started) => Promise<R>, timeoutMs: number): Promise<R | Failure> {
    if (this.awake.isHeld)
      return Promise.resolve({ outcome: 'failed', code: 'not-running', reason: 'This node is paused.' });
    return new Promise((resolve) => {
      const finish = (result: R | Failure): void => {
        cancel();
        this.#running.delete(finish);
        resolve(result);
      };
      const cancel = this.deps.clock.after(timeoutMs, () => {
        const reason = `The algorithm did not ${this.started === null ? 'start' : 'answer'} within ${timeoutMs} ms.`;
        finish({ outcome: 'unknown', code: 'timed-out', reason });
      });
      this.#running.add(finish);
      void this.starting.then(async (started) =>
        finish(
          typeof started === 'string'
            ? { outcome: 'failed', code: 'invalid', reason: started }
            : await run(started),
        ),
      );
    });
  }

  async #invoke({ workload, methods, operations }: Started, { f, args }: Call): Promise<InvokeResult> {
    const method = methods.includes(f) ? METHODS[workload][f] : undefined;
    if (method === undefined)
      return {
        outcome: 'failed',
        code: 'invalid',
        reason: `The module has no ${f}, only ${methods.join(', ')}.`,
      };
    const reason = checkArguments(method, { f, args });
    if (reason !== null) return { outcome: 'failed', code: 'invalid', reason };
    if (this.deps.isDiskShort?.() === true && method.addsNothing?.(args) !== true)
      return { outcome: 'failed', code: 'too-large', reason: DISK_SHORT };
    this.deps.onWake?.();
    try {
      const result = await operations[f]?.(...args.map((arg) => copyOf(arg, f)));
      if (method.result === undefined) return { outcome: 'ok', result: null };
      if (method.result.accepts(result, args)) return { outcome: 'ok', result: copyOf(result, f) };
      throw new TypeError(`${f} must return ${method.result.shape}, not ${shown(result)}`);
    } catch (error) {
      const outcome = error instanceof Failed ? 'failed' : 'unknown';
      return { outcome, code: 'algorithm', reason: this.deps.errors.report(error, operations[f]) };
    }
  }

  receive(from: string, letter: Letter): void {
    if (this.awake.waiting + this.#early.waiting >= MAX_WAITING) return;
    const handle = (): void => this.awake.run(() => void this.#handle(from, letter));
    if (letter.isResponse) this.awake.run(() => this.#onResponse(letter));
    else if (this.handlers.has(letter.name)) handle();
    else this.#early.run(handle);
  }

  #onResponse({ name, call, body }: Letter): void {
    const response = JSON.parse(body) as Response;
    if (response.code === 'no-handler')
      this.deps.errors.report(
        new TypeError(response.error),
        this.#origins.get(name.slice(0, -RESPONSE.length)),
      );
    this.#calls.get(call)?.(response);
  }

  async #handle(from: string, { name, call, body }: Letter): Promise<void> {
    const handler = this.handlers.get(name);
    let response: string;
    if (handler === undefined) {
      const error = `there is no handler for "${name}"; add one with node.on`;
      response = JSON.stringify({ error, code: 'no-handler' } satisfies Response);
    } else {
      try {
        const value = await handler(JSON.parse(body), from);
        if (call === 0) return;
        response = toJson({ value }, 'the response to', name);
      } catch (thrown) {
        const error = this.deps.errors.report(thrown, handler);
        if (call === 0) return;
        response = JSON.stringify({
          error,
          code: thrown instanceof Failed ? 'refused' : 'threw',
        } satisfies Response);
      }
    }
    this.#post(from, { name: name + RESPONSE, call, isResponse: true, body: response });
  }

  #nodeOf(disk: Disk): AlgorithmNode {
    const { id, members } = this.deps;
    return {
      id,
      members: Object.freeze([...members]),
      on: (type, handler) => {
        checkType(type);
        if (typeof handler !== 'function') throw new TypeError(`the handler of "${type}" is not a function`);
        if (this.handlers.size >= MAX_TYPES) throw new RangeError(`the limit is ${MAX_TYPES} message types`);
        this.handlers.set(type, handler);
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

  #call(to: string, type: string, body: unknown, timeoutMs: number): Promise<unknown> {
    this.#lastCall += 1;
    const call = this.#lastCall;
    const answer = new Promise((resolve, reject) => {
      this.#request(to, type, body, call);
      const finish = ({ value, error, code }: Response): void => {
        cancel();
        this.#calls.delete(call);
        if (error === undefined) {
          resolve(value);
          return;
        }
        // A call that the module does not await is not an uncaught error.
        answer.catch(() => undefined);
        reject(
          new CallError(error, code === 'no-handler' ? 'threw' : (code ?? 'threw'), this.#origins.get(type)),
        );
      };
      const cancel = this.#after(timeoutMs, () =>
        finish({ error: `${to} did not answer "${type}" within ${timeoutMs} ms.`, code: 'timed-out' }),
      );
      this.#calls.set(call, finish);
    });
    return answer;
  }

  #request(to: string, name: string, body: unknown, call: number): void {
    const json = this.#loudly(() => {
      if (!this.deps.isMember(to)) throw new TypeError(`there is no member "${to}"`);
      if (!this.#origins.has(name)) {
        checkType(name);
        if (this.#origins.size < MAX_TYPES) this.#origins.set(name, new Error(name));
      }
      return toJson(body, 'the message', name);
    });
    this.#post(to, { name, call, isResponse: false, body: json });
  }

  async #set(disk: Disk, key: string, value: unknown): Promise<void> {
    const json = this.#loudly(() => toJson(value, 'the value of', checkedKey(key)));
    const growth = json.length - (this.values.get(key)?.length ?? -key.length);
    this.#growth = this.deps.isDiskShort?.() === true ? this.#growth + growth : 0;
    this.values.delete(key);
    this.values.set(key, json);
    this.deps.onChange();
    if (this.#growth > MAX_GROWTH) {
      this.#refused.set(key, json);
      this.#loudly(() => {
        throw new RangeError(DISK_SHORT);
      });
    }
    const earlier = this.#refused;
    this.#refused = new Map();
    await this.writes.pass();
    try {
      // If these fail, so does the write after them.
      for (const row of earlier) disk.write(...row).catch(() => undefined);
      await disk.write(key, json);
    } catch (error) {
      this.deps.errors.report(error);
      throw error;
    } finally {
      await this.awake.pass();
    }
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
    if (to === this.deps.id) void Promise.resolve().then(() => this.receive(to, letter));
    else this.awake.run(() => this.deps.send(to, letter));
  }

  /** A timer that is due during a pause can still be cancelled by a step that runs before it. */
  #after(ms: number, step: () => void): () => void {
    let isCancelled = false;
    const delayMs = ms > 0 ? Math.min(ms, MAX_DELAY_MS) : 0;
    const cancel = this.deps.clock.after(delayMs, () => this.awake.run(() => isCancelled || step()));
    return () => {
      isCancelled = true;
      cancel();
    };
  }
}

/** The module and the history must not share an object, because the module may change it later. */
function copyOf(value: unknown, f: string): unknown {
  return typeof value === 'object' && value !== null ? JSON.parse(toJson(value, 'a value of', f)) : value;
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
