import { messageOf } from '../../core/common/error-text.ts';
import { MAX_CUSTOM_BYTES } from '../../core/message.ts';

/** A UTF-16 code unit takes at most this many bytes of UTF-8. */
const MAX_BYTES_PER_UNIT = 3;

/**
 * Encodes a message, a result or a stored value. Throws instead of silently dropping data, as `JSON.stringify` would.
 * The error calls the value `what "name"`.
 */
export function toJson(value: unknown, what: string, name: string): string {
  let json: string;
  try {
    // This comes first, because it rejects a cycle.
    json = JSON.stringify(value ?? null);
    rejectLossy(value);
  } catch (error) {
    throw new TypeError(`${what} "${name}" is not JSON: ${messageOf(error).split('\n')[0]}`, {
      cause: error,
    });
  }
  if (json.length * MAX_BYTES_PER_UNIT <= MAX_CUSTOM_BYTES) return json;
  const bytes = new TextEncoder().encode(json).length;
  if (bytes <= MAX_CUSTOM_BYTES) return json;
  throw new RangeError(`${what} "${name}" has ${bytes} bytes, but the limit is ${MAX_CUSTOM_BYTES}`);
}

function rejectLossy(value: unknown): void {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null || value === undefined)
    return;
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) throw new Error(`it contains ${value}`);
  } else if (Array.isArray(value)) {
    for (const item of value) rejectLossy(item);
  } else {
    const tag = value.constructor === Object ? '[object Object]' : Object.prototype.toString.call(value);
    if (tag !== '[object Object]')
      throw new Error(`it contains a value of type ${tag.slice('[object '.length, -1)}`);
    for (const key in value) rejectLossy((value as Record<string, unknown>)[key]);
  }
}
