import type { MemberId } from '../../../../core/common/ids.ts';
import { findMember } from '../../../../core/raft/configuration.ts';
import type { SeenWrite } from '../../../../node/contract/contract.ts';
import { applyEntry } from '../../../../node/driver/state-machine.ts';
import type { Fallback, NewerData } from '../../../../node/operations/local-reads.ts';
import { PREDECESSOR_TIMEOUT_MS, type OtherMember } from '../../../../node/platform/claim.ts';
import type { Loaded } from '../../../../node/replica/load-state.ts';
import { StorageError, type StoredState } from '../../../../node/storage/storage.ts';
import { marksInState } from './marks.ts';
import type { StoredCopies } from './stored-copies.ts';

export interface SiblingSources {
  readonly memberId: MemberId;
  readonly otherMembers: readonly OtherMember[];
  /** The last write that each of the browser's members has applied, as far as their pages have recorded it. */
  readonly seenWrites: Readonly<Record<string, SeenWrite>>;
}

interface SiblingState extends Omit<Fallback, 'isForRejoin'> {
  /** False if the replica's first download may be incomplete. */
  readonly wasMember: boolean;
}

export interface SiblingData {
  readonly newer: NewerData | null;
  /** The members whose replicas were needed, but are corrupt. */
  readonly unreadable: readonly string[];
}

/**
 * Looks for data that this browser has in addition to `own`, the replica of a starting node. Loading a replica is slow,
 * so a member loads only those with a later recorded write. A node that has yet to join loads all of them, because the
 * room may have removed their members.
 */
export async function findNewerData(
  copies: StoredCopies,
  own: StoredState,
  { memberId, otherMembers, seenWrites }: SiblingSources,
): Promise<SiblingData> {
  const hasJoined = listingsOf(own, memberId).at(-1) === true;
  const ownIndex = committedIndexOf(own, seenWrites[memberId]);
  const unreadable: string[] = [];
  let newest: SiblingState | null = null;
  let index = ownIndex;
  let isUnbounded = false;
  for (const other of otherMembers) {
    const seen = seenWrites[other.memberId];
    if (hasJoined && (seen?.index ?? 0) <= index) continue;
    const found = await load(copies, other, seen);
    if (found === 'corrupt') unreadable.push(other.memberId);
    if (typeof found !== 'string') {
      if (found.index > index) newest = found;
      index = Math.max(index, found.index);
    } else if (seen === undefined) isUnbounded = true;
    // Do not wait for a member that another tab is running. Both tabs would show it, and it may be one write ahead.
    else if (!hasJoined || found === 'corrupt') index = Math.max(index, seen.index);
  }
  if (index === ownIndex && !isUnbounded) return { newer: null, unreadable };
  // A part of a download cannot stand for a replica whose position is unknown.
  if (newest?.index !== index || (isUnbounded && !newest.wasMember))
    return { newer: { index, isUnbounded, fallback: null }, unreadable };
  return { newer: { index, isUnbounded, fallback: { ...newest, isForRejoin: !hasJoined } }, unreadable };
}

/** Whether each of a replica's configurations lists the member, oldest first. */
function listingsOf({ snapshot, entries }: StoredState, member: MemberId): boolean[] {
  return [
    ...(snapshot ? [snapshot.metadata.configuration] : []),
    ...entries.flatMap(({ payload }) => (payload.kind === 'configuration' ? [payload.configuration] : [])),
  ].map((configuration) => findMember(configuration, member) !== null);
}

/** The stored commit index can lag behind the last write that the member applied, which `seen` identifies. */
function committedIndexOf(
  { hardState, snapshot, entries }: StoredState,
  seen: SeenWrite | undefined,
): number {
  const seenEntry = entries.findLast(({ index, term }) => index === seen?.index && term === seen.term);
  return Math.max(hardState?.commitIndex ?? 0, snapshot?.metadata.index ?? 0, seenEntry?.index ?? 0);
}

async function load(
  copies: StoredCopies,
  { memberId, runBy }: OtherMember,
  seen: SeenWrite | undefined,
): Promise<SiblingState | 'corrupt' | 'unavailable'> {
  if (runBy === 'tab') return 'unavailable';
  // A stand-in releases its member on request. It may also belong to the page that this tab has just unloaded.
  const timeoutMs = runBy === 'stand-in' ? PREDECESSOR_TIMEOUT_MS : 0;
  try {
    const loaded = await copies.ifClosed(memberId, () => copies.load(memberId), timeoutMs);
    if (loaded === null) return 'unavailable';
    const wasMember = listingsOf(loaded.stored, memberId).includes(true);
    return { ...committedStateOf(loaded, seen), wasMember };
  } catch (error) {
    // The node must start even if another replica cannot be loaded. Local reads then wait for a leader.
    return error instanceof StorageError && error.kind === 'corrupt' ? 'corrupt' : 'unavailable';
  }
}

/** Applies only the committed entries, because a local read never shows a write that may be undone. */
function committedStateOf(
  { stored, state, ahead }: Loaded,
  seen: SeenWrite | undefined,
): Omit<Fallback, 'isForRejoin'> {
  const { snapshot, entries } = stored;
  const { machine, values } = state;
  if (snapshot?.data) machine.restore(snapshot.data);
  const appliedIndex = ahead?.appliedIndex ?? snapshot?.metadata.index ?? 0;
  const index = committedIndexOf(stored, seen);
  for (const entry of entries)
    if (entry.index > appliedIndex && entry.index <= index) applyEntry(machine, entry);
  const marks = marksInState(values, entries.at(-1)?.term ?? snapshot?.metadata.term ?? 0);
  return { values, index, markAt: (revision) => marks.findLast((mark) => mark.index <= revision)?.run };
}
