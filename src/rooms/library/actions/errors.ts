import { ClusterError, type StoredError } from '../addon.ts';
import type { ErrorCode } from '../index.ts';

const MAX_TEXT_LENGTH = 2000;
/** Firefox throws `InternalError` for a stack overflow. The last three come from WebAssembly. */
const RARE_ENGINE_ERRORS = [
  'AggregateError',
  'EvalError',
  'InternalError',
  'CompileError',
  'LinkError',
  'RuntimeError',
];

export function failed(code: ErrorCode, message: string): ClusterError {
  return new ClusterError(code, 'failed', message);
}

export function invalid(subject: string, problem: string): ClusterError {
  return failed('invalid', `${subject}: ${problem}`);
}

/** Throws an `invalid` error that names `subject`, unless `problem` is null. */
export function check(subject: string, problem: string | null): void {
  if (problem !== null) throw invalid(subject, problem);
}

/** Converts any value that an action throws into the name, message and `code` that its caller receives. */
export function storedError(thrown: unknown): StoredError {
  const { name = 'Error', message = thrown, code } = Object(thrown) as Partial<Record<string, unknown>>;
  return { name: textOf(name), message: textOf(message), code: storedCode(code) };
}

/** Keeps an error code only if it is a string or a finite number. */
function storedCode(code: unknown): unknown {
  if (typeof code === 'string') return textOf(code);
  return Number.isFinite(code) ? code : undefined;
}

/** `String` throws for some objects, so only strings and numbers are converted. */
function textOf(field: unknown): string {
  if (typeof field !== 'string' && typeof field !== 'number') return 'An action has failed.';
  return String(field).slice(0, MAX_TEXT_LENGTH);
}

/** Whether the library or the JavaScript engine may have thrown this. Other errors are the app's answers to callers. */
export function isUnexpected(thrown: unknown): boolean {
  const builtIn = [ClusterError, TypeError, RangeError, SyntaxError, ReferenceError, URIError, DOMException];
  if (builtIn.some((kind) => thrown instanceof kind)) return true;
  return thrown instanceof Error && RARE_ENGINE_ERRORS.includes(thrown.name);
}

/** Whether this is an `Error` that only the app can have created. A schema library's error lists `issues`. */
export function isOwnError(thrown: unknown): boolean {
  return thrown instanceof Error && !isUnexpected(thrown) && !('issues' in thrown);
}

/** Logs the original error, because the copy that the caller receives has neither its stack nor its cause. */
export function logUnexpected(thrown: unknown, action: string): void {
  // oxlint-disable-next-line no-console -- the library's log must not contain an app's texts
  console.error(`tabraft: the action "${action}" has thrown an exception.`, thrown);
}

/** Replaces the message of an unexpected error, which may quote keys and values that a guest must not read. */
export function errorForGuest(thrown: unknown, action: string): StoredError {
  return {
    ...storedError(thrown),
    message: `The action "${action}" has failed. A member’s console says why.`,
  };
}

export function restoredError(stored: StoredError): Error {
  const { name, code, message } = stored;
  if (name === 'ClusterError') return failed(code as ErrorCode, message);
  return Object.assign(new Error(message), stored);
}

/** Whether the cluster would reject the same commit again. */
export function isLasting(error: unknown): error is ClusterError {
  return error instanceof ClusterError && (error.code === 'too-large' || error.code === 'older-tabs');
}
