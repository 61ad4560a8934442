import { formatCount } from '../../model/texts/format.ts';

export const copy = 'This tab’s copy';
export const filter = 'Filter keys';
export const readLocally = 'Read locally, so it may be behind the leader.';
export const notRead = 'Not read yet: this tab’s node is not ready.';
export const noKeys = 'It holds no keys.';
export const noMatch = 'No key contains that.';
export const key = 'Key';
export const value = 'Value';

export function failed(reason: string): string {
  return `It could not be read: ${reason}`;
}

/** How many keys are shown, match the filter, and are there. */
export function count(shown: number, matching: number, total: number): string {
  if (matching > shown) return `Shown are ${shown} of ${formatCount(matching)} keys.`;
  if (matching < total) return `${formatCount(matching)} of ${formatCount(total)} keys match.`;
  return total === 1 ? '1 key.' : `${formatCount(total)} keys.`;
}

export function shortened(start: string, length: number): string {
  return `${start}… (${formatCount(length)} characters)`;
}
