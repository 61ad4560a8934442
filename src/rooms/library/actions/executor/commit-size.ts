import type { Instruction } from '../../addon.ts';

/** The size limit for a batch's reads and writes. It leaves room for receipts within a node's 16 MiB command limit. */
export const MAX_MEBIBYTES = 12;

/** An upper bound on the size of an instruction's tag and numeric fields. */
const FIXED_BYTES = 24;

/** The size of a commit so far. */
export interface CommitSize {
  readonly instructions: number;
  readonly bytes: number;
}

export const EMPTY_COMMIT: CommitSize = { instructions: 0, bytes: 0 };

/** Returns the size after adding `more`, or null if the commit would be too large. */
export function grown(
  size: CommitSize,
  more: readonly Instruction[],
  maxInstructions: number,
): CommitSize | null {
  const instructions = size.instructions + more.length;
  const bytes = more.reduce((sum, instruction) => sum + bytesOf(instruction), size.bytes);
  return instructions <= maxInstructions && bytes <= MAX_MEBIBYTES * 2 ** 20 ? { instructions, bytes } : null;
}

function bytesOf(instruction: Instruction): number {
  let bytes = FIXED_BYTES;
  for (const field of Object.values(instruction)) if (typeof field === 'string') bytes += utf8Length(field);
  return bytes;
}

function utf8Length(text: string): number {
  return /\P{ASCII}/u.test(text) ? new TextEncoder().encode(text).length : text.length;
}
