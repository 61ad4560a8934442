import type { ScriptKind } from '../../../../shared/base/script-keys.ts';
import { formatCount } from '../../../model/texts/format.ts';

export const logs = 'Logs';
export const registers = 'Registers';
export const noWrites = 'Writes will appear in each member’s log.';
/** Labels the collapsed internal entries at the start of a log. */
export const setup = 'setup';
export const unknown = 'unknown';
export const lastSeen = 'last known';
export const fromDisk = 'read from disk';
export const inMemory = '← only in memory';
/** Appended to the description of an entry that is not on disk. */
export const committedAnyway = 'This member considers it committed.';

interface NewestWrite {
  readonly label: string;
  readonly isCommitted: boolean;
  readonly disks: number;
  readonly members: number;
}

export function newestWrite({ label, isCommitted, disks, members }: NewestWrite): string {
  const where = members === 1 ? (disks === 1 ? 'on disk' : 'not on disk') : `on ${disks} of ${members} disks`;
  return `${label} is ${where} ${isCommitted ? 'and committed' : 'but not committed yet'}.`;
}

export function changedNothing(label: string): string {
  return `${label} is committed, but changed nothing.`;
}

interface PartlySeenWrite extends Omit<NewestWrite, 'isCommitted'> {
  readonly commit: 'committed' | 'pending' | 'unknown';
  /** False if `disks` is only a lower bound, because the page cannot see every disk. */
  readonly isExact: boolean;
}

export function partlySeenWrite({ label, commit, disks, members, isExact }: PartlySeenWrite): string {
  // Omit a lower bound that is short of a majority, which would be misleading for a committed write.
  const isTooLow = !isExact && 2 * disks <= members;
  if (commit === 'committed' && isTooLow) return `${label} is committed.`;
  const count = `on ${isExact ? '' : 'at least '}${disks} of ${members} disks`;
  const where = `${label} is ${isTooLow ? (disks === 0 ? 'in memory' : 'on disk') : count}`;
  if (commit === 'unknown') return `${where} and may be committed.`;
  return `${where} ${commit === 'committed' ? 'and committed' : 'but not committed yet'}.`;
}

export function unconfirmedEntry(index: number, label: string): string {
  return `Entry ${formatCount(index)}${label === '' ? '' : ` (${label})`} is on disk and may be committed.`;
}

export function unconfirmedFold({ to }: { readonly to: number }): string {
  return `Collapsed entries up to ${formatCount(to)}. They may be committed.`;
}

/** Labels a collapsed range in which the log ends. */
export function upTo(last: number): string {
  return `≤ ${last}`;
}

/** Labels a collapsed range of entries from tests, finished lessons, or both. */
export function entriesOf(scripts: readonly ScriptKind[]): string {
  if (scripts.length > 1) return 'test, lesson';
  return scripts.includes('test') ? 'test entries' : 'lesson entries';
}

/** Describes a collapsed range of entries. `last` is the log's last index. */
export function fold(
  { from, to, isOwn }: { readonly from: number; readonly to: number; readonly isOwn: boolean },
  last: number,
  isCommitted: boolean,
): string {
  const range =
    from === to ? `Entry ${formatCount(from)}` : `Entries ${formatCount(from)} to ${formatCount(to)}`;
  const what = isOwn ? 'internal, shown under Details' : 'collapsed, shown under Inspect';
  const state =
    last < to
      ? `This log ends with entry ${formatCount(last)}.`
      : isCommitted
        ? 'Committed.'
        : 'Not committed yet.';
  return `${range}: ${what}. ${state}`;
}
