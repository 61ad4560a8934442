import { ClusterError } from '../../cluster/extend.ts';
import type { ErrorCode } from '../../cluster/index.ts';
import type { StoredError } from './protocol.ts';

const MAX_MESSAGE_LENGTH = 2000;

export function failed(code: ErrorCode, message: string): ClusterError {
  return new ClusterError(code, 'failed', message);
}

/** An error reaches its caller as its name, its message and its `code`. */
export function storedError(thrown: unknown): StoredError {
  const { name = 'Error', message = thrown, code } = Object(thrown) as Partial<Record<string, unknown>>;
  const shown = typeof code === 'string' ? textOf(code) : Number.isFinite(code) ? code : undefined;
  return { name: textOf(name), message: textOf(message), code: shown };
}

/** An action can throw anything, and `String` throws for some objects. */
function textOf(field: unknown): string {
  const text =
    typeof field === 'string' || typeof field === 'number' ? String(field) : 'An action has failed.';
  return text.slice(0, MAX_MESSAGE_LENGTH);
}

/**
 * The library and the JavaScript engine quote keys and values in their errors, which a guest may not be allowed to read.
 * So a guest gets only the errors that the app has worded.
 */
export function errorForGuest(thrown: unknown, action: string): unknown {
  const kinds = [ClusterError, TypeError, RangeError, SyntaxError, ReferenceError, DOMException];
  if (!kinds.some((kind) => thrown instanceof kind)) return thrown;
  // eslint-disable-next-line no-console -- the library's log must not contain an app's texts
  console.error(`tabraft: the action "${action}" of a guest has failed.`, thrown);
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
  return error instanceof ClusterError && ['too-large', 'older-tabs'].includes(error.code);
}
