import type { MemberId } from '../../core/common/ids.ts';
import { mixSeed } from '../../core/common/random.ts';
import type { CustomMessage } from '../../core/message.ts';
import { allMembers, electorates } from '../../core/raft/configuration.ts';
import type { Configuration } from '../../core/raft/log-entry.ts';
import type { ModuleState } from '../../instruments/trace/events/event.ts';
import type { Tracer } from '../../instruments/trace/log/tracer.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Failure } from '../../shared/base/results.ts';
import type { CustomStatus } from '../cluster/api.ts';
import type { InvokeResult } from '../workloads/workload.ts';
import type { Bundle, Globals } from './bundle.ts';
import type { Disk } from './disk.ts';
import { ModuleErrors, shortened } from './errors.ts';
import { Instance } from './instance.ts';
import { toKeyResult } from './key-calls.ts';
import { ModuleTrace, tracedKeyOf } from './module-trace.ts';
import { partsOf } from './path.ts';

const MAX_SHOWN = 16;
const SHOWN_KEY_LENGTH = 64;
const SHOWN_VALUE_LENGTH = 120;
/** Limits the notices if an error's text differs each time. */
const MAX_REPORTED = 20;
const NOT_RUNNING: Failure = { outcome: 'failed', code: 'not-running', reason: 'This tab is not a member.' };

export interface CustomDetail extends Omit<CustomStatus, 'outcome'> {
  readonly file: string;
  readonly state: ModuleState;
  /** The most recently stored values as shortened JSON, oldest first. */
  readonly held: readonly { readonly key: string; readonly value: string }[];
  readonly hasMore: boolean;
  /** What ended the previous instance, if this member had stored values in it. */
  readonly emptiedBy: 'edit' | 'voters' | null;
}

export interface HostDeps {
  readonly path: string;
  readonly memberId: MemberId;
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly globals: Globals;
  /** How many clients' operations may be in progress. */
  readonly maxPending: number;
  readonly tracer: Pick<Tracer, 'operations' | 'record'> | null;
  load(): Promise<Bundle>;
  openDisk(instance: string): Promise<Disk>;
  isDiskShort(): boolean;
  send(message: CustomMessage): void;
  onWarning(text: string): void;
  /** Gets each distinct error of the module once. */
  onError(text: string, error: unknown): void;
  onChange(): void;
}

/**
 * Runs a user's algorithm on Raft's voters. An instance is one text of the module with one set of voters. Instances
 * share neither messages nor storage, so the module needs no reconfiguration.
 */
export class CustomHost {
  readonly errors: ModuleErrors;
  readonly #trace: ModuleTrace;
  readonly #reported = new Set<string>();
  #current: { readonly key: string; readonly instance: Instance } | null = null;
  #configuration: Configuration | null = null;
  #names = new Map<MemberId, string>();
  #ids = new Map<string, MemberId>();
  /** The members that have been reported to run another text of the module. */
  readonly #outdated = new Set<MemberId>();
  #isPaused = false;
  #isClosed = false;
  #cancelStall: (() => void) | null = null;

  constructor(private readonly deps: HostDeps) {
    this.#trace = new ModuleTrace(deps.clock, (detail) => {
      if (this.#isClosed) return;
      deps.tracer?.record(detail);
      deps.onChange();
    });
    this.errors = new ModuleErrors(deps.path, (text, error) => {
      if (this.#reported.has(text) || this.#reported.size >= MAX_REPORTED) return;
      this.#reported.add(text);
      deps.onError(text, error);
    });
  }

  setConfiguration(configuration: Configuration): void {
    if (configuration === this.#configuration || this.#isClosed) return;
    this.#configuration = configuration;
    this.#names = new Map(allMembers(configuration).map(({ id, name }) => [id, name]));
    this.#ids = new Map(Array.from(this.#names, ([id, name]) => [name, id]));
    const voters = [...(electorates(configuration)[0] ?? [])].sort();
    const digest = voters.reduce((seed, id) => mixSeed(seed, id), 1).toString(36);
    const key = `${partsOf(this.deps.path).hash}-${digest}`;
    const name = this.#names.get(this.deps.memberId);
    if (key === this.#current?.key && name !== undefined) return;
    this.#current?.instance.close('The voters have changed.');
    this.#trace.note(undefined);
    this.#current = name === undefined ? null : { key, instance: this.#start(key, name, voters) };
  }

  #start(key: string, id: string, voters: readonly MemberId[]): Instance {
    const { deps } = this;
    this.errors.newest = null;
    const instance = new Instance({
      clock: deps.clock,
      globals: { ...deps.globals, console: this.#trace.consoleOf(deps.globals.console as Console) },
      errors: this.errors,
      firstCall: Math.floor(Math.random() * 2 ** 48),
      id,
      members: voters.map((voter) => this.#names.get(voter) ?? voter).sort(),
      load: () => deps.load(),
      openDisk: () => deps.openDisk(key),
      isDiskShort: () => deps.isDiskShort(),
      isMember: (name) => this.#ids.has(name),
      send: (name, letter) => {
        const to = this.#ids.get(name);
        if (to !== undefined)
          deps.send({ type: 'custom', from: deps.memberId, to, instance: key, ...letter });
      },
      onChange: () => deps.onChange(),
      onWake: () => this.#trace.noteSoon(() => this.#current?.instance.state()),
    });
    instance.awake.setHeld(this.#isPaused);
    return instance;
  }

  receive(message: CustomMessage): void {
    const from = this.#names.get(message.from);
    if (from === undefined) return;
    if (message.instance === this.#current?.key) {
      this.#current.instance.receive(from, message);
      return;
    }
    const { hash, file } = partsOf(this.deps.path);
    if (!message.instance.startsWith(hash) && !this.#outdated.has(message.from)) {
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

  /** The stored values as JSON, with the most recently written last. */
  get values(): ReadonlyMap<string, string> {
    return this.#current?.instance.values ?? new Map();
  }

  detail(): CustomDetail | undefined {
    if (this.#current === null) return undefined;
    const { values, started, handlers, disk } = this.#current.instance;
    const { hash, file } = partsOf(this.deps.path);
    const replaces = disk?.replaces ?? null;
    const cause = replaces?.startsWith(hash) === true ? 'voters' : 'edit';
    return {
      file,
      state: this.#trace.state,
      instance: this.#current.key,
      workload: started?.workload ?? null,
      methods: started?.methods ?? [],
      hasCas: started?.methods.includes('cas') === true,
      types: [...handlers.keys()],
      ...shownValues(values),
      emptiedBy: replaces === null ? null : cause,
      error: this.errors.newest,
    };
  }

  /** Waits until the module has started. */
  async status(timeoutMs: number): Promise<CustomStatus | Failure> {
    const describe = (): Promise<CustomStatus | Failure> => {
      const detail = this.detail();
      return Promise.resolve(detail === undefined ? NOT_RUNNING : statusOf(detail));
    };
    return this.#current?.instance.whenStarted(describe, timeoutMs) ?? NOT_RUNNING;
  }

  async invoke(f: string, args: readonly unknown[], timeoutMs: number): Promise<InvokeResult> {
    const { tracer, maxPending } = this.deps;
    const instance = this.#current?.instance;
    const responseOf = (result: InvokeResult) => toKeyResult(f, result);
    const trace = tracer?.operations.follow(`custom.${f}`, tracedKeyOf(args), responseOf, () => undefined);
    const reason = `This node already has ${maxPending} operations in progress. Try again later.`;
    const result: InvokeResult =
      instance !== undefined && instance.pending >= maxPending
        ? { outcome: 'failed', code: 'overloaded', reason }
        : ((await instance?.invoke({ f, args }, timeoutMs)) ?? NOT_RUNNING);
    trace?.(result);
    return result;
  }
}

export function shownValues(values: ReadonlyMap<string, string>): Pick<CustomDetail, 'held' | 'hasMore'> {
  return {
    held: [...values].slice(-MAX_SHOWN).map(([key, value]) => ({
      key: shortened(key, SHOWN_KEY_LENGTH),
      value: shortened(value, SHOWN_VALUE_LENGTH),
    })),
    hasMore: values.size > MAX_SHOWN,
  };
}

export function statusOf({ instance, workload, methods, hasCas, types, error }: CustomDetail): CustomStatus {
  return { outcome: 'ok', instance, workload, methods, hasCas, types, error };
}
