import { LOCK_MODES } from '../../../core/kv/lock-mode.ts';
import type { RequestOptions } from '../../../node/calls/held-locks.ts';
import { invalid } from '../../api/cluster-error.ts';
import type { Lock, LockOptions } from '../../api/types.ts';

const MAX_NAME_LENGTH = 65_536;
/**
 * The prefix that marks a stored lock name as JSON-encoded. It starts with a Unicode noncharacter, which ordinary names
 * do not contain.
 */
const ESCAPE = '\uffff"';

export interface LockArguments {
  readonly name: string;
  readonly wish: RequestOptions;
  readonly signal: AbortSignal | null;
  readonly callback: (lock: Lock | null) => unknown;
}

/** Converts and validates the arguments as `navigator.locks.request` does. Throws if they are invalid. */
export function parseLockArguments(name: unknown, second: unknown, third: unknown): LockArguments {
  const [options, callback] = typeof second === 'function' ? [{}, second] : [second ?? {}, third];
  if (typeof callback !== 'function') throw invalid('locks: expected a function that runs with the lock');
  const given = options as Partial<Record<keyof LockOptions, unknown>>;
  const { mode: wanted = 'exclusive' } = given;
  const mode = LOCK_MODES.find((known) => known === String(wanted));
  const ifAvailable = Boolean(given.ifAvailable);
  const steal = Boolean(given.steal);
  if (mode === undefined) throw invalid('mode: expected "exclusive" or "shared"');
  if (steal && (ifAvailable || mode === 'shared'))
    throw invalid('steal: expected an exclusive lock, and no ifAvailable');
  if (given.signal !== undefined && (steal || ifAvailable))
    throw invalid('signal: expected neither steal nor ifAvailable, which do not wait');
  // Avoid `instanceof`, which would reject a signal from another frame.
  const signal = (given.signal ?? null) as AbortSignal | null;
  if (signal !== null && typeof signal.throwIfAborted !== 'function')
    throw new TypeError('signal: expected an AbortSignal');
  return {
    name: parseLockName(name),
    wish: { mode, ifAvailable, steal },
    signal,
    callback: callback as LockArguments['callback'],
  };
}

export function parseLockName(name: unknown): string {
  if (typeof name === 'symbol') throw invalid('lock: expected a name, received a symbol');
  const text = String(name);
  if (text.length <= MAX_NAME_LENGTH) return text;
  throw invalid(`lock: expected a name of at most ${MAX_NAME_LENGTH} characters, received ${text.length}`);
}

/** Escapes a lock name that contains a lone surrogate, which the log's UTF-8 cannot represent. */
export function storedName(name: string): string {
  return /\p{Surrogate}/u.test(name) ? ESCAPE + JSON.stringify(name).slice(1) : name;
}

export function originalName(stored: string): string {
  try {
    return stored.startsWith(ESCAPE) ? String(JSON.parse(stored.slice(1))) : stored;
  } catch {
    return stored; // The name is not escaped, but happens to start with `ESCAPE`.
  }
}
