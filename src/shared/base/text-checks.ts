import type { Instruction } from '../../core/kv/instruction.ts';
import { isCondition, OPS } from '../../core/kv/ops.ts';

/** Each check returns null for valid input, and otherwise a description of the problem. */

/** The configured limits that apply to a write. */
export interface WriteLimits {
  readonly keyBytes: number;
  readonly valueBytes: number;
  readonly transactionInstructions: number;
}

export function checkWrite(instructions: readonly Instruction[], limits: WriteLimits): string | null {
  const only = instructions[0];
  if (instructions.length === 1 && only?.op === 'SET')
    return checkKey(only.key, limits.keyBytes) ?? checkValue(only.val, limits.valueBytes);
  const counted = instructions.filter(({ op }) => op !== 'ELSE');
  if (counted.length > limits.transactionInstructions)
    return `transaction: expected at most ${limits.transactionInstructions} conditions and changes, received ${counted.length}`;
  for (const [position, instruction] of counted.entries()) {
    const { op, key } = instruction;
    const { target } = OPS[op];
    if (target === 'range' || (target === 'prefix' && key === '')) continue;
    if (target === 'lock' && isCondition(instruction)) continue;
    const problem =
      checkKey(key, limits.keyBytes) ??
      ('val' in instruction ? checkValue(instruction.val, limits.valueBytes) : null);
    if (problem !== null) return counted.length === 1 ? problem : `instruction ${position + 1}: ${problem}`;
  }
  return null;
}

export function checkKey(key: unknown, maxBytes: number): string | null {
  if (typeof key !== 'string' || key === '') return 'key: expected a non-empty string';
  return checkText('key', key, maxBytes);
}

/** Validates a value. Null is valid, and stands for a key that does not exist. */
export function checkValue(value: unknown, maxBytes: number): string | null {
  if (value === null) return null;
  if (typeof value !== 'string') return 'value: expected a string, or null for none';
  return checkText('value', value, maxBytes);
}

const LONE_SURROGATE = /\p{Surrogate}/u;

function checkText(what: string, text: string, maxBytes: number): string | null {
  // Reject lone surrogates. UTF-8 cannot encode them, so they would be read back as a different character.
  if (LONE_SURROGATE.test(text)) return `${what}: expected Unicode text, received half of a surrogate pair`;
  // A UTF-16 unit has three bytes at most, so a short string need not be encoded to be measured.
  const size = 3 * text.length <= maxBytes ? 0 : new TextEncoder().encode(text).length;
  return size <= maxBytes ? null : `${what}: expected at most ${maxBytes} bytes, received ${size}`;
}
