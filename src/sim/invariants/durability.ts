import type { MemberId } from '../../core/common/ids.ts';
import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import type { Configuration } from '../../core/raft/log-entry.ts';
import type { SimDisk } from '../disk/disk.ts';

/**
 * Finds a member that lacks the entry, but could be elected if all nodes crashed now. Null: the entry is durable.
 * A majority of the leader's configuration does not prove that, because each node restarts with the one on its own disk.
 */
export function electableWithout(
  index: number,
  term: number,
  disks: ReadonlyMap<MemberId, SimDisk>,
): MemberId | null {
  for (const [candidate, disk] of disks) {
    const configuration = disk.holds(index, term) ? null : storedConfiguration(disk);
    if (configuration === null) continue;
    const sets = electorates(configuration);
    const grants = (voter: MemberId): boolean => isUpToDate(disk, disks.get(voter));
    if (sets.some((voters) => voters.includes(candidate)) && isQuorum(sets, grants)) return candidate;
  }
  return null;
}

function storedConfiguration({ image: { entries, snapshot } }: SimDisk): Configuration | null {
  const payload = entries.findLast((entry) => entry.payload.kind === 'configuration')?.payload;
  return payload?.kind === 'configuration'
    ? payload.configuration
    : (snapshot?.metadata.configuration ?? null);
}

/** §5.4.1. The core's own rule is not used, because a mutant may replace it. */
function isUpToDate(candidate: SimDisk, voter: SimDisk | undefined): boolean {
  if (voter === undefined) return false;
  const own = lastEntryOf(candidate);
  const other = lastEntryOf(voter);
  return own.term === other.term ? own.index >= other.index : own.term > other.term;
}

function lastEntryOf({ image }: SimDisk): { readonly index: number; readonly term: number } {
  return image.entries.at(-1) ?? image.snapshot?.metadata ?? { index: 0, term: 0 };
}
