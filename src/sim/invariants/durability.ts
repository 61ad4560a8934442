import type { MemberId } from '../../core/common/ids.ts';
import { electorates, isQuorum, isVoter } from '../../core/raft/configuration.ts';
import type { InitialState } from '../../core/raft/interface.ts';
import type { Configuration } from '../../core/raft/log-entry.ts';
import { storedConfigurations } from '../../core/raft/state.ts';

interface Disk {
  readonly image: InitialState;
  holds(index: number, term: number): boolean;
}

/**
 * Returns a member that lacks the entry but could be elected if all nodes crashed now, or null if there is none, which
 * means that the entry is durable. Counting a majority of the leader's configuration is not enough, because each node
 * restarts with the configuration on its own disk.
 */
export function electableWithout(
  index: number,
  term: number,
  disks: ReadonlyMap<MemberId, Disk>,
): MemberId | null {
  for (const [candidate, disk] of disks) {
    const configuration = disk.holds(index, term) ? null : campaignConfiguration(candidate, disk);
    if (configuration === null) continue;
    const grants = (voter: MemberId): boolean => isUpToDate(disk, disks.get(voter));
    if (isQuorum(electorates(configuration), grants)) return candidate;
  }
  return null;
}

/**
 * Returns the configuration with which a restarted member would campaign, or null if it would not. A demoted voter
 * campaigns until it knows that its demotion is committed.
 */
function campaignConfiguration(member: MemberId, { image }: Disk): Configuration | null {
  const stored = storedConfigurations(image);
  const last = stored.at(-1);
  if (last === undefined) return null;
  const isCommitted = last.index <= (image.hardState?.commitIndex ?? 0);
  const relevant = isCommitted ? [last] : stored.slice(-2);
  return relevant.some(({ configuration }) => isVoter(configuration, member)) ? last.configuration : null;
}

/** The up-to-date check of §5.4.1. It is duplicated here because a mutant may replace the core's rule. */
function isUpToDate(candidate: Disk, voter: Disk | undefined): boolean {
  if (voter === undefined) return false;
  const own = lastEntryOf(candidate);
  const other = lastEntryOf(voter);
  return own.term === other.term ? own.index >= other.index : own.term > other.term;
}

function lastEntryOf({ image }: Disk): { readonly index: number; readonly term: number } {
  return image.entries.at(-1) ?? image.snapshot?.metadata ?? { index: 0, term: 0 };
}
