import { messageOf } from '../../../core/common/error-text.ts';
import { MAX_CUSTOM_BYTES } from '../../../core/message.ts';

/** Encodes a message or a stored value. Throws instead of silently dropping data, as `JSON.stringify` would. */
export function toJson(what: string, value: unknown): string {
  let json: string;
  try {
    json = JSON.stringify(value ?? null, rejectLossy);
  } catch (error) {
    throw new TypeError(`${what} is not JSON: ${messageOf(error).split('\n')[0]}`, { cause: error });
  }
  const bytes = new TextEncoder().encode(json).length;
  if (bytes > MAX_CUSTOM_BYTES)
    throw new RangeError(`${what} has ${bytes} bytes, but the limit is ${MAX_CUSTOM_BYTES}`);
  return json;
}

function rejectLossy(this: Record<string, unknown>, key: string): unknown {
  // Read the original, because the replacer's argument has already passed through `toJSON`.
  const value = this[key];
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`it contains ${value}`);
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (['Object', 'Array', 'String', 'Number', 'Boolean', 'Null', 'Undefined'].includes(kind)) return value;
  throw new Error(`it contains a value of type ${kind}`);
}
