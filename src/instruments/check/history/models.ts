import { FUNCTIONS, STORE_FUNCTIONS, type HistoryOperation, type RegisterCall } from './history.ts';

/**
 * The effect of an operation on a register. `next` is the new value, or null for a missing key. `allowed` is false if
 * the operation's response is impossible given the register's current value.
 */
export interface Transition {
  readonly allowed: boolean;
  readonly next: string | null;
}

export interface Model {
  readonly name: string;
  readonly functions: readonly HistoryOperation['f'][];
}

/**
 * The models against which a history can be checked. Each key is a register that can be checked separately
 * (P-compositionality, Horn & Kroening 2015). `kv` also supports locks and multi-key operations (`store/state.ts`).
 */
export const MODELS = {
  kv: { name: 'kv', functions: [...FUNCTIONS, ...STORE_FUNCTIONS] },
  register: { name: 'register', functions: ['get', 'put'] },
  'cas-register': { name: 'cas-register', functions: ['get', 'put', 'cas'] },
} as const satisfies Record<string, Model>;
export type ModelName = keyof typeof MODELS;

/** The value of a missing key. */
export const INITIAL: string | null = null;

/** The value that a cas expected, and the one that it was to set. For a put, both are the written value. */
export function casParts({ input }: RegisterCall): readonly [expected: string | null, next: string | null] {
  return typeof input === 'string' || input === null ? [input, input] : input;
}

/**
 * Applies an operation to a register that holds `value`. This is the register's sequential specification. An operation
 * of unknown outcome is always allowed, because it has no response to check.
 */
export function transition(value: string | null, operation: RegisterCall): Transition {
  const { f, input, output, applied, outcome } = operation;
  const isKnown = outcome === 'ok';
  switch (f) {
    case 'get':
      return { allowed: !isKnown || output === value, next: value };
    case 'put':
      return { allowed: true, next: typeof input === 'string' ? input : null };
    case 'append':
      return { allowed: true, next: (value ?? '') + (typeof input === 'string' ? input : '') };
    case 'cas': {
      const [expected, next] = casParts(operation);
      const holds = value === expected;
      return { allowed: !isKnown || holds === applied, next: holds && (applied || !isKnown) ? next : value };
    }
  }
}

/** Returns the first operation that `model` does not support, or null if there is none. */
export function foreignOperation(
  model: Model,
  operations: readonly HistoryOperation[],
): HistoryOperation | null {
  return operations.find(({ f }) => !model.functions.includes(f)) ?? null;
}
