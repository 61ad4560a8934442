import { formatValue } from '../../model/texts/format.ts';

export const client = 'Client in this tab';
export const calls = 'Newest calls';
export const noCalls = 'No calls yet. Put writes, and Get reads.';
export const waits = 'waits for a majority…';

export function found(value: string | null): string {
  return `→ ${formatValue(value)}`;
}
