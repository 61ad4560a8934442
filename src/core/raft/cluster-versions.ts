import type { MemberId } from '../common/ids.ts';
import {
  encodeVersionOnlySnapshot,
  FIRST_CLUSTER_VERSION,
  MIN_WRITE_VERSION,
  versionOfSnapshot,
  NewerVersionError,
} from '../common/cluster-version.ts';
import { crc32 } from './checksum.ts';
import { allMembers } from './configuration.ts';
import type { Input } from './interface.ts';
import { MAX_MEMBERS, type LogEntry, type HeldSnapshot, type RaftSnapshot } from './log-entry.ts';
import { createProgress } from './progress.ts';
import { configurationInForce, isTransferring, send, type Leadership, type Raft } from './state.ts';
import { silentTicks } from './server-placement.ts';

/**
 * Decides when the leader upgrades the cluster version, and which servers are too old to join
 * (docs/internals/compatibility.md).
 */

/** How long a silent member can block an upgrade. Applies only if `replaceVoterTicks` is null. */
const MAX_SILENCE_MS = 60_000;

/** How many servers' versions this server remembers: all members, and some that want to join. */
const MAX_KNOWN = 2 * MAX_MEMBERS;

/** The newest cluster version in the log, committed or not. All entries after it in the log may use it. */
export function versionInForce({ versions }: Pick<Raft, 'versions'>): number {
  return versions.history.at(-1)?.level ?? FIRST_CLUSTER_VERSION;
}

/** The highest cluster version in the stored data. A snapshot without its data does not count. */
export function storedVersion({
  snapshot,
  entries,
}: {
  readonly snapshot: HeldSnapshot | null;
  readonly entries: readonly LogEntry[];
}): number {
  const data = snapshot?.data ?? null;
  let clusterVersion = data === null ? FIRST_CLUSTER_VERSION : versionOfSnapshot(data);
  for (const { payload } of entries)
    if (payload.kind === 'level') clusterVersion = Math.max(clusterVersion, payload.level);
  return clusterVersion;
}

/**
 * Returns the cluster version to which the leader can upgrade at tick `at`, which may be in the future, or null if no
 * upgrade is possible. Members that have long been silent are ignored, because some never return.
 */
export function nextVersion(raft: Raft, leadership: Leadership, at = raft.ticks): number | null {
  const { options, log } = raft;
  const current = versionInForce(raft);
  // Wait until this leader has committed an entry of its own term, which also commits any earlier upgrade in its log.
  if (options.level <= current || log.termAt(raft.commitIndex) !== raft.term) return null;
  // Append nothing during a leadership transfer: the target could lose its election if it lacked the new entry.
  if (isTransferring(raft)) return null;
  // Writes wait for this version, and an absent member can only return with a release that supports it.
  if (current < MIN_WRITE_VERSION && options.level >= MIN_WRITE_VERSION) return MIN_WRITE_VERSION;
  const maxSilenceTicks = options.replaceVoterTicks ?? MAX_SILENCE_MS / options.tickMs;
  const there = allMembers(configurationInForce(raft).configuration).filter(
    ({ id }) => id === raft.id || silentTicks(leadership, id, at) <= maxSilenceTicks,
  );
  const read = there.map(({ id }) => (id === raft.id ? options.level : versionOf(raft, id)));
  const next = Math.min(options.level, raft.rules.commonVersion(read));
  return next > current ? next : null;
}

/**
 * Returns the highest cluster version that a member supports. Until it has announced one, the first version is
 * assumed.
 */
export function versionOf(raft: Raft, id: MemberId): number {
  return raft.versions.ofMembers.get(id) ?? FIRST_CLUSTER_VERSION;
}

/** Whether the server's greeting has arrived, and so has shown that its release is supported. */
export function hasGreeted(raft: Raft, id: MemberId): boolean {
  return raft.versions.ofMembers.has(id);
}

// ── Outdated servers ────────────────────────────────────────────────────────────────────────────

/** Whether the server has announced a version below the cluster's. */
export function isOutdated(raft: Raft, id: MemberId): boolean {
  const clusterVersion = versionInForce(raft);
  return (
    clusterVersion > FIRST_CLUSTER_VERSION &&
    (raft.versions.ofMembers.get(id) ?? clusterVersion) < clusterVersion
  );
}

/**
 * Records the version that a server has announced. If the server thereby becomes outdated, or stops
 * being outdated, the leader restarts replication to it.
 */
export function handleMemberVersion(raft: Raft, input: Extract<Input, { type: 'level' }>): void {
  const { member, level: clusterVersion } = input;
  const { leadership, log, ticks } = raft;
  const memberLevels = raft.versions.ofMembers;
  const wasOutdated = isOutdated(raft, member);
  memberLevels.delete(member);
  memberLevels.set(member, clusterVersion);
  for (const oldest of memberLevels.keys()) {
    if (memberLevels.size <= MAX_KNOWN) break;
    memberLevels.delete(oldest);
  }
  if (isOutdated(raft, member) !== wasOutdated && leadership?.progress.has(member) === true)
    leadership.progress.set(member, createProgress(log.lastIndex, ticks));
}

/**
 * Whether a joiner must be refused because its version is too low or not yet announced. If it is too low, this also
 * notifies the joiner. `after` is an observer's commit index. If that index includes the latest upgrade, the observer
 * has shown that it supports the version, so it is not refused.
 */
export function keepsOut(raft: Raft, joiner: MemberId, after = 0): boolean {
  const clusterVersion = versionInForce(raft);
  if (after >= (raft.versions.history.at(-1)?.index ?? 0) && after > 0) return false;
  if (clusterVersion === FIRST_CLUSTER_VERSION || versionOf(raft, joiner) >= clusterVersion) return false;
  if (isOutdated(raft, joiner)) {
    const { metadata, data: chunk } = versionOnlySnapshot(raft);
    const envelope = { from: raft.id, to: joiner, term: raft.term };
    send(raft, { type: 'snapshotRequest', ...envelope, metadata, offset: 0, part: chunk });
  }
  return true;
}

/**
 * The snapshot that tells an outdated server the cluster version. It claims to cover the whole log, so that the
 * receiver does not ignore it as redundant.
 */
export function versionOnlySnapshot(raft: Raft): RaftSnapshot {
  const data = encodeVersionOnlySnapshot(versionInForce(raft));
  const { index: configurationIndex, configuration } = configurationInForce(raft);
  const index = raft.log.lastIndex;
  const term = raft.rules.termOfVersionOnlySnapshot(raft.log.lastTerm);
  const covered = { index, term, timeMs: raft.logTimeMs, configuration, configurationIndex };
  return { metadata: { ...covered, bytes: data.length, checksum: crc32(data) }, data };
}

/** Stops this server before it stores or applies what it cannot read. */
export function checkEntries(raft: Raft, entries: readonly LogEntry[]): void {
  entries.forEach(({ payload }) => {
    if (payload.kind === 'level') checkClusterVersion(raft, payload.level);
  });
}

export function checkClusterVersion({ options }: Raft, clusterVersion: number): void {
  if (clusterVersion > options.level) throw new NewerVersionError();
}
