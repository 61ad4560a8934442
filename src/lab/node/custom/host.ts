import type { MemberId } from '../../../core/common/ids.ts';
import { mixSeed } from '../../../core/common/random.ts';
import type { CustomMessage } from '../../../core/message.ts';
import { allMembers, electorates } from '../../../core/raft/configuration.ts';
import type { Configuration } from '../../../core/raft/log-entry.ts';
import type { Tracer } from '../../../instruments/trace/log/tracer.ts';
import { systemClock, type Clock } from '../../../shared/base/clock.ts';
import type { Failure, ReadResult, WriteResult } from '../../../shared/base/results.ts';
import type { CustomDetail } from '../contract.ts';
import type { CustomStatus } from '../../../harness/cluster/api.ts';
import type { Disk } from '../../../harness/module/disk.ts';
import { NO_DISK, openDisk } from './disk.ts';
import { shortened, ModuleErrors, Expected } from '../../../harness/module/errors.ts';
import { Instance } from '../../../harness/module/instance.ts';
import type { AlgorithmModule, AlgorithmOperations } from '../../../harness/module/module.ts';
import { partsOf } from '../../../harness/module/path.ts';
import type { HostedParts } from '../../../node/worker-main.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';

const MAX_SHOWN = 16;
const SHOWN_KEY_LENGTH = 64;
const SHOWN_VALUE_LENGTH = 120;
const WRITTEN: WriteResult = { outcome: 'ok', index: 0, term: 0 };
const NOT_RUNNING: Failure = { outcome: 'failed', code: 'not-running', reason: 'This tab is not a member.' };

export interface HostDeps {
  readonly path: string;
  readonly memberId: MemberId;
  readonly clock: Pick<Clock, 'after'>;
  readonly errors: ModuleErrors;
  readonly tracer: Pick<Tracer, 'operations'> | null;
  load(): Promise<AlgorithmModule>;
  openDisk(instance: string): Promise<Disk>;
  send(message: CustomMessage): void;
  onWarning(text: string): void;
  onChange(): void;
}

/**
 * Runs a user's algorithm on Raft's voters. An instance is one text of the module with one set of voters. Instances
 * share neither messages nor storage, so the module needs no reconfiguration.
 */
export class CustomHost {
  #current: { readonly key: string; readonly instance: Instance } | null = null;
  #configuration: Configuration | null = null;
  #names = new Map<MemberId, string>();
  /** The members that have been reported to run another text of the module. */
  readonly #outdated = new Set<MemberId>();
  #isPaused = false;
  #isClosed = false;
  #cancelStall: (() => void) | null = null;

  constructor(private readonly deps: HostDeps) {}

  setConfiguration(configuration: Configuration): void {
    if (configuration === this.#configuration || this.#isClosed) return;
    this.#configuration = configuration;
    this.#names = new Map(allMembers(configuration).map(({ id, name }) => [id, name]));
    const voters = [...(electorates(configuration)[0] ?? [])].sort();
    const digest = voters.reduce((seed, id) => mixSeed(seed, id), 1).toString(36);
    const key = `${partsOf(this.deps.path).hash}-${digest}`;
    const name = this.#names.get(this.deps.memberId);
    if (key === this.#current?.key && name !== undefined) return;
    this.#current?.instance.close('The voters have changed.');
    this.#current = name === undefined ? null : { key, instance: this.#start(key, name, voters) };
  }

  #start(key: string, id: string, voters: readonly MemberId[]): Instance {
    const { deps } = this;
    const idOf = (name: string): MemberId | undefined => [...this.#names].find((one) => one[1] === name)?.[0];
    deps.errors.newest = null;
    const instance = new Instance({
      clock: deps.clock,
      errors: deps.errors,
      id,
      members: voters.map((voter) => this.#names.get(voter) ?? voter).sort(),
      load: () => deps.load(),
      openDisk: () => deps.openDisk(key),
      isMember: (name) => idOf(name) !== undefined,
      send: (name, letter) => {
        const to = idOf(name);
        if (to !== undefined)
          deps.send({ type: 'custom', from: deps.memberId, to, instance: key, ...letter });
      },
      onChange: () => deps.onChange(),
    });
    instance.awake.setHeld(this.#isPaused);
    return instance;
  }

  receive(message: CustomMessage): void {
    const from = this.#names.get(message.from);
    if (from === undefined) return;
    const { hash, file } = partsOf(this.deps.path);
    if (message.instance === this.#current?.key) {
      this.#current.instance.receive(from, message);
    } else if (!message.instance.startsWith(hash) && !this.#outdated.has(message.from)) {
      this.#outdated.add(message.from);
      this.deps.onWarning(`${from} runs another version of ${file}, so it is ignored. Reload all tabs.`);
    }
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#current?.instance.awake.setHeld(isPaused);
  }

  /** For `ms`, writes wait before they reach the disk, so a crash loses them. Zero ends the stall. */
  stallDisk(ms: number): void {
    const writes = this.#current?.instance.writes;
    this.#cancelStall?.();
    writes?.setHeld(ms > 0);
    this.#cancelStall = this.deps.clock.after(ms, () => writes?.setHeld(false));
  }

  close(): void {
    this.#isClosed = true;
    this.#current?.instance.close('This tab’s node has ended.');
    this.#current = null;
  }

  detail(): CustomDetail | undefined {
    if (this.#current === null) return undefined;
    const { values, operations, handlers, disk } = this.#current.instance;
    const { hash, file } = partsOf(this.deps.path);
    const replaces = disk?.replaces ?? null;
    const cause = replaces?.startsWith(hash) === true ? 'voters' : 'edit';
    return {
      file,
      instance: this.#current.key,
      hasCas: typeof operations?.cas === 'function',
      types: [...handlers.keys()],
      held: [...values].slice(-MAX_SHOWN).map(([key, value]) => ({
        key: shortened(key, SHOWN_KEY_LENGTH),
        value: shortened(value, SHOWN_VALUE_LENGTH),
      })),
      hasMore: values.size > MAX_SHOWN,
      emptiedBy: replaces === null ? null : cause,
      error: this.deps.errors.newest,
    };
  }

  /** Waits until the module has started. */
  async status(timeoutMs: number): Promise<CustomStatus | Failure> {
    const describe = (): Promise<CustomStatus | Failure> => {
      const detail = this.detail();
      if (detail === undefined) return Promise.resolve(NOT_RUNNING);
      const { instance, hasCas, types, error } = detail;
      return Promise.resolve({ outcome: 'ok', instance, hasCas, types, error });
    };
    return this.#current?.instance.operate(describe, timeoutMs) ?? NOT_RUNNING;
  }

  get(key: string, timeoutMs: number): Promise<ReadResult> {
    return this.#operate<ReadResult>('get', key, timeoutMs, async (operations) => {
      const value: unknown = await operations.get(key);
      if (value === null || typeof value === 'string') return { outcome: 'ok', value };
      throw new TypeError(`get must return a string or null, not ${typeof value}`);
    });
  }

  put(key: string, value: string | null, timeoutMs: number): Promise<WriteResult> {
    return this.#operate<WriteResult>('put', key, timeoutMs, async (operations) => {
      await operations.put(key, value);
      return WRITTEN;
    });
  }

  cas(key: string, expected: string | null, value: string | null, timeoutMs: number): Promise<WriteResult> {
    return this.#operate<WriteResult>('cas', key, timeoutMs, async (operations) => {
      if (typeof operations.cas !== 'function')
        return { outcome: 'failed', code: 'invalid', reason: `${partsOf(this.deps.path).file} has no cas.` };
      const isSwapped: unknown = await operations.cas(key, expected, value);
      if (typeof isSwapped !== 'boolean')
        throw new TypeError(`cas must return true or false, not ${typeof isSwapped}`);
      return isSwapped
        ? WRITTEN
        : { outcome: 'failed', code: 'assertion', reason: 'The key has another value.' };
    });
  }

  async #operate<R extends { outcome: string }>(
    f: keyof AlgorithmOperations,
    key: string,
    timeoutMs: number,
    run: (operations: AlgorithmOperations) => Promise<R>,
  ): Promise<R | Failure> {
    const same = (result: R | Failure): R | Failure => result;
    const trace = this.deps.tracer?.operations.follow(`custom.${f}`, key, same, same);
    const result = (await this.#current?.instance.operate(run, timeoutMs)) ?? NOT_RUNNING;
    trace?.(result);
    return result;
  }
}

/** Imports a user's module into the worker, and catches the errors that escape from it. */
class ModuleLoader {
  #loads = 0;

  constructor(
    private readonly path: string,
    private readonly errors: ModuleErrors,
  ) {
    // Without `preventDefault`, an error in one of the module's own timers would stop the whole node.
    self.addEventListener('error', (event) => {
      if (!errors.isOwn(event.error) && !event.filename.includes(path)) return;
      event.preventDefault();
      errors.report(event.error, `:${event.lineno}:${event.colno}`);
    });
    self.addEventListener('unhandledrejection', (event) => {
      if (!errors.isOwn(event.reason)) return;
      event.preventDefault();
      errors.report(event.reason);
    });
  }

  async load(): Promise<AlgorithmModule> {
    this.#loads += 1;
    // The worker's script is in `assets`. The query gives each instance its own copy of the top-level variables.
    const url = new URL(`../${this.path}?${this.#loads}`, self.location.href).href;
    const loaded: unknown = await import(/* @vite-ignore */ url).catch(async (error: unknown) => {
      throw new Expected(await this.#explain(error, url));
    });
    const { default: start } = loaded as { default?: unknown };
    if (typeof start !== 'function') throw new TypeError('expected `export default function start(node)`');
    return start as AlgorithmModule;
  }

  async #explain(error: unknown, url: string): Promise<string> {
    if (this.errors.isOwn(error)) return this.errors.report(error);
    if (error instanceof SyntaxError) return this.errors.report(error, placeOf(error));
    const response = await fetch(url).catch(() => null);
    if (response === null) return this.errors.report(new Error('the server is not responding'));
    const reason = response.ok ? 'it cannot be loaded; it must have no imports' : await response.text();
    return this.errors.report(new Error(reason.trim(), { cause: error }));
  }
}

/** A syntax error has no stack. The browser reveals its line and column only in an `error` event. */
function placeOf(error: SyntaxError): string {
  let place = '';
  const listener = (event: ErrorEvent): void => {
    event.preventDefault();
    event.stopImmediatePropagation();
    place = `:${event.lineno}:${event.colno}`;
  };
  self.addEventListener('error', listener, { capture: true, once: true });
  reportError(error);
  return place;
}

/** Connects a user's algorithm to the worker's module loader, console and IndexedDB. Null if there is none. */
export function createHost(
  parts: HostedParts<PageConfig> & { readonly tracer: Tracer | null },
  send: (message: CustomMessage) => void,
): CustomHost | null {
  const { config, memberId, tracer, onChange } = parts;
  const path = config.algorithm;
  if (path === undefined) return null;
  const onWarning = (text: string): void => parts.onNotice({ level: 'warning', text });
  const errors = new ModuleErrors(path, (message, error) => {
    // oxlint-disable-next-line no-console -- the console links the stack to the user's source
    console.error(error);
    tracer?.record({ kind: 'error', message });
    onWarning(message);
  });
  const loader = new ModuleLoader(path, errors);
  return new CustomHost({
    path,
    memberId,
    tracer,
    errors,
    send,
    onWarning,
    onChange,
    clock: systemClock,
    load: () => loader.load(),
    openDisk: async (instance) => (config.storage.kind === 'memory' ? NO_DISK : openDisk(parts, instance)),
  });
}
