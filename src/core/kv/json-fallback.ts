import { DecodeError } from '../common/bytes.ts';
import { decodeTransaction, encodeTransaction, type Instruction } from './instruction.ts';
import { isSameJson } from './json-equality.ts';

/** Expresses JSON conditions for a cluster below `JSON_VERSION`, which can only compare strings. */

export function hasJsonConditions(command: Uint8Array): boolean {
  try {
    return decodeTransaction(command).some(({ op }) => op === 'ASSERT_JSON');
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

/**
 * Replaces each JSON condition with an exact string comparison. If the stored string is equal as JSON to the expected
 * value, the new condition expects that stored string. It therefore never passes for a different value. It fails for an
 * equal value only if another tab rewrites it meanwhile, for example with reordered properties.
 */
export function withStringConditions(
  command: Uint8Array,
  storedValue: (key: string) => string | null,
): Uint8Array {
  const instructions = decodeTransaction(command).map((instruction): Instruction => {
    if (instruction.op !== 'ASSERT_JSON') return instruction;
    const { key, val } = instruction;
    const stored = storedValue(key);
    return { op: 'ASSERT', key, val: stored !== null && isSameJson(stored, val) ? stored : val };
  });
  return encodeTransaction(instructions);
}
