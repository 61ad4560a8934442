import { formatCount } from '../../../model/texts/format.ts';
import type { Comparison } from '../../common/findings.ts';

export const isPast = 'This is the earlier moment that the stage shows.';
export const unobserved = 'The logs at that moment are unknown.';

export const unknown = 'Log unknown.';

export const entry = 'Entry';
export const newest = 'Newest';
export const follow = 'Follow the newest entries';
export const followOn = 'Follow the newest entries, on';

export const choose = 'Select an entry to see its contents.';

export function comparison(logs: Comparison): string {
  switch (logs.kind) {
    case 'unknown':
      return 'No member has reported its log yet.';
    case 'conflict':
      return `${listOf(logs.names)} have conflicting logs.`;
    case 'behind': {
      const entries = logs.entries === 1 ? '1 entry' : `${formatCount(logs.entries)} entries`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'is' : 'are up to'} ${entries} behind.`;
    }
    case 'level': {
      const entries = logs.last === 0 ? 'no entries yet' : `every entry up to ${formatCount(logs.last)}`;
      return `${listOf(logs.names)} ${logs.names.length === 1 ? 'has' : 'have'} ${entries}.`;
    }
  }
}

function listOf(names: readonly string[]): string {
  return names.length > 3 ? `${names.length} members` : new Intl.ListFormat('en-GB').format(names);
}
