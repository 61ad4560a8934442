import { formatValue } from '../../model/texts/format.ts';

export const client = 'Client in this tab';
export const calls = 'Recent requests';
export const noCalls = 'Press Put to write, or Get to read.';
export const waits = 'waiting for a majority…';
export const waitsForLeader = 'waiting for a leader…';

export function found(value: string | null): string {
  return `→ ${formatValue(value)}`;
}
