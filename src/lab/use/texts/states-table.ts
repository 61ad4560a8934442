import { formatCount } from '../../model/texts/format.ts';

export const copy = 'This tab’s replica';
export const filter = 'Filter keys';
export const readLocally = 'This is a local read, so it may be stale.';
export const notRead = 'Waiting for this tab’s node to start.';
export const noKeys = 'No keys.';
export const noMatch = 'No matching keys.';
export const key = 'Key';
export const value = 'Value';

export function failed(reason: string): string {
  return `Could not read the replica: ${reason}`;
}

export function count(shown: number, matching: number, total: number): string {
  if (matching > shown) return `Showing ${shown} of ${formatCount(matching)} keys.`;
  if (matching < total)
    return `${formatCount(matching)} of ${formatCount(total)} keys ${matching === 1 ? 'matches' : 'match'}.`;
  return total === 1 ? '1 key.' : `${formatCount(total)} keys.`;
}

export function shortened(start: string, length: number): string {
  return `${start}… (${formatCount(length)} characters)`;
}
