import type { Random } from '../../core/common/random.ts';
import type { Failure } from '../../shared/base/results.ts';

/** How long a module may take to answer once it must. */
export const PROGRESS_LIMIT_MS = 60_000;

/** What an argument or a result must be. */
export interface Shape {
  /** Completes "must be …" and "must return …". */
  readonly shape: string;
  accepts(value: unknown, args: readonly unknown[]): boolean;
}

export const STRING: Shape = { shape: 'a string', accepts: (value) => typeof value === 'string' };

export function isStrings(value: unknown): value is string[] {
  // The spread turns the holes of a sparse array into undefined.
  return Array.isArray(value) && [...(value as unknown[])].every((item) => typeof item === 'string');
}

/** One of the functions that a module's `start` returns. */
export interface Method {
  /** The parameters by name, in order. */
  readonly parameters: Readonly<Record<string, Shape>>;
  /** Valid arguments, with which a form can start. */
  readonly example: readonly unknown[];
  /** Absent if the result is ignored. */
  readonly result?: Shape;
  readonly isOptional?: true;
  /** Whether the call adds no data, so that it may run on a full disk. */
  addsNothing?(args: readonly unknown[]): boolean;
}

export type Methods = Readonly<Record<string, Method>>;

export interface Call {
  readonly f: string;
  readonly args: readonly unknown[];
}

export type InvokeResult = { outcome: 'ok'; result: unknown } | Failure;

/** A call in a history. Until it has ended, its outcome is `unknown`. */
export interface Operation extends Call {
  readonly member: string;
  /** `failed` never takes effect. `unknown` may take effect at any later time, or never. */
  outcome: 'ok' | 'failed' | 'unknown';
  /** The result if the outcome is `ok`, and otherwise the reason. */
  result: unknown;
  /** Positions in the order of all calls and returns. `return` is Infinity if the outcome is `unknown`. */
  readonly call: number;
  return: number;
  readonly callMs: number;
  returnMs: number | null;
  /** A read that shows what earlier runs had left. */
  readonly isInitial?: true;
}

/** Why a run does not pass. */
export interface Finding {
  /** A short name for what must hold, such as `linearizability`. Shrinking keeps it the same. */
  readonly property: string;
  readonly text: string;
  /** The smallest evidence. */
  readonly operations?: readonly Operation[];
  /** The run shows neither that the module is right nor that it is wrong. */
  readonly isUndecided?: true;
}

export interface GeneratorSetting {
  readonly random: Random;
  /** Starts every key and value, so that they differ from those of other generators. */
  readonly prefix: string;
  /** The methods that the module has. */
  readonly methods: readonly string[];
}

/** Draws the next call. A workload without reads always writes. */
export type Generator = (kind: 'read' | 'write', history: readonly Operation[]) => Call;

/** Repeats a call at a member until it succeeds. Rejects once the progress limit has passed. */
export type Insist = (member: string, call: Call) => Promise<Operation>;

/** What clients ask of a module, and what must hold. The same workload drives the simulator and real tabs. */
export interface Workload {
  /** Whether a running node must also answer while it is cut off from the others. */
  readonly isAvailable: boolean;
  /** Whether members need agree only in the end. A report then says how long that took. */
  readonly isEventual?: true;
  /**
   * Needed if a prefix cannot keep a run apart from earlier calls. Every member answers `call` before the run, again
   * and again if their results `mustAgree`. The history then starts with these reads.
   */
  readonly initialRead?: { readonly call: Call; readonly mustAgree: boolean };
  generator(setting: GeneratorSetting): Generator;
  /**
   * Makes one round of reads after all faults have ended. Returns what the members still lack, and is then called
   * again until the progress limit.
   */
  readFinally(
    history: readonly Operation[],
    members: readonly string[],
    insist: Insist,
  ): Promise<Finding | null>;
  /** Judges a history, which may lack the final reads. A long search calls `onWork` often. */
  check(history: readonly Operation[], onWork?: () => void): Finding | null;
}
