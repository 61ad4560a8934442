import type {
  Algorithm,
  LabInstruction,
  ReadResult,
  SessionUse,
  StatesResult,
  WriteResult,
} from '../../../model/api.ts';

/** A validated call. A `put` or `cas` is a `write` with the instructions that it stands for. */
export type Call =
  | { readonly f: 'get'; readonly algorithm: Algorithm; readonly key: string; readonly isLocal?: boolean }
  /** `keys` is null for a read of all keys. */
  | {
      readonly f: 'states';
      readonly algorithm: 'raft';
      readonly keys: readonly string[] | null;
      readonly isLocal?: boolean;
    }
  | {
      readonly f: 'write';
      readonly algorithm: Algorithm;
      readonly instructions: readonly LabInstruction[];
      readonly session: SessionUse | null;
    };

export type CallResult = ReadResult | WriteResult | StatesResult;

/** Whether the operation took place. A failed assertion counts, because it has observed the state. */
export function isAnswer(result: CallResult | null): boolean {
  return result !== null && (!('reason' in result) || result.code === 'assertion');
}

/** Runs a call, and records it if a check is running. `run` must take its arguments from the call that it gets. */
export type RecordCall = <C extends Call, R extends CallResult>(
  call: C,
  run: (call: C) => Promise<R>,
) => Promise<R>;

/** What a page knows about its node and cluster. */
export interface TabState {
  readonly clusterId: string;
  readonly memberId: string | null;
  readonly name: string | null;
  /** `down`: the node is starting, or has stopped without an injected crash. */
  readonly node: 'running' | 'paused' | 'crashed' | 'down' | 'closed';
  readonly members: readonly { readonly id: string; readonly name: string }[];
  /** Whether further tabs join as observers, which `members` does not list. */
  readonly isFull: boolean;
  /** The instance of the user's module. */
  readonly instance: string | null;
  /** One sentence for each network fault in force. */
  readonly faults: readonly string[];
}

export type EntryBody =
  /** Always the first entry. Each page responds with `joined`. */
  | { readonly kind: 'begun' }
  /** The page records all calls from now on. `openWrites` are the key scopes of its earlier writes without a result. */
  | { readonly kind: 'joined'; readonly openWrites: readonly string[] }
  /** `start` has succeeded. At log index `index`, Raft had the keys `existing`. */
  | {
      readonly kind: 'started';
      readonly clusterId: string;
      readonly index: number;
      readonly existing: readonly string[];
      readonly openWrites: readonly string[];
    }
  /** The page's state has changed. Its `members` are those of a log that ends at `lastIndex`. */
  | { readonly kind: 'state'; readonly state: TabState; readonly lastIndex: number }
  | { readonly kind: 'call'; readonly id: number; readonly call: Call }
  /** `result` is null if the call threw. */
  | { readonly kind: 'result'; readonly id: number; readonly result: CallResult | null }
  | { readonly kind: 'unrecorded-write' };

/** An entry of the journal. Its time only labels the picture: the journal's order is what the checker uses. */
export type Entry = EntryBody & { readonly check: string; readonly page: string; readonly atMs: number };

export function entriesOf<K extends Entry['kind']>(
  entries: readonly Entry[],
  kind: K,
): (Entry & { kind: K })[] {
  return entries.filter((entry): entry is Entry & { kind: K } => entry.kind === kind);
}

/** A scope covers the scopes that start with it. A key's scope ends in a terminator, and a prefix's scope does not. */
export const scopeOfPrefix = (algorithm: Algorithm, prefix: string): string => `${algorithm}:${prefix}`;
export const scopeOfKey = (algorithm: Algorithm, key: string): string => `${algorithm}:${key}\0`;
export const covers = (scopes: readonly string[], scope: string): boolean =>
  scopes.some((other) => scope.startsWith(other));
