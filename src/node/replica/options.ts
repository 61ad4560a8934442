import type { NodeConfig } from '../../shared/config/node-config.ts';
import { ticksOf } from '../../shared/config/ticks.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import { firstConfiguration } from '../../core/raft/configuration.ts';
import type { RaftOptions } from '../../core/raft/interface.ts';
import { MAX_STATE_BYTES, type Payload } from '../../core/raft/log-entry.ts';
import { PROFILES, type Profile } from '../../core/raft/profiles.ts';
import { mixSeed } from '../../core/common/random.ts';
import { CHUNK_BYTES } from '../storage/chunks.ts';
import type { Storage } from '../storage/storage.ts';
import { firstWrite, type BootstrapState } from './bootstrap-state.ts';

/** How often a node repeats its join request until it is added to the cluster. */
const JOIN_PERIOD_MS = 500;

export function raftOptions(
  memberId: MemberId,
  { timing, limits, servers }: NodeConfig,
  seed: number,
  profile: Profile = PROFILES.lab,
): RaftOptions {
  const ticks = (ms: number): number => ticksOf(ms, timing.tickMs);
  const [min, max] = timing.electionTimeoutMs;
  return {
    id: memberId,
    // Members must not draw the same timeouts, so each mixes its own id into the common seed.
    seed: mixSeed(seed, memberId),
    electionTimeoutTicks: [ticks(min), ticks(max)],
    tickMs: timing.tickMs,
    heartbeatTicks: ticks(timing.heartbeatMs),
    ...(timing.idleHeartbeatMs !== undefined && { idleHeartbeatTicks: ticks(timing.idleHeartbeatMs) }),
    joinTicks: ticks(JOIN_PERIOD_MS),
    maxAppendBytes: limits.appendBytes,
    maxInflightAppends: limits.inflightAppends,
    maxInflightBytes: limits.inflightBytes,
    snapshotEntries: limits.snapshotEntries,
    snapshotBytes: limits.snapshotBytes,
    retainedEntries: limits.retainedEntries,
    chunkBytes: CHUNK_BYTES,
    replaceVoterTicks: timing.replaceVoterMs === null ? null : ticks(timing.replaceVoterMs),
    removeLearnerTicks: timing.removeLearnerMs === null ? null : ticks(timing.removeLearnerMs),
    maxStateBytes: MAX_STATE_BYTES,
    maxPendingRequests: limits.pendingRequests,
    targetVoters: servers.length,
    ...profile,
    level: CLUSTER_VERSION,
    memberNames: servers.map(({ name }) => name),
  };
}

/**
 * Creates a cluster with this member as its only voter, by writing the first configuration to an empty store. The
 * configuration is stored together with `initialState` if there is one, and is otherwise followed in the log by the
 * newest cluster version and `firstPayloads`. This data is committed once it is stored, because a sole voter is a quorum.
 */
export async function bootstrapCluster(
  storage: Storage,
  memberId: MemberId,
  { servers }: Pick<NodeConfig, 'servers'>,
  initialState: BootstrapState | null = null,
  firstPayloads: readonly Payload[] = [],
): Promise<void> {
  const names = servers.map(({ name }) => name);
  const { entries, snapshot } = await storage.load();
  if (entries.length > 0 || snapshot !== null) return; // An earlier run created it, but ended before reporting.
  if (initialState !== null) {
    await storage.write(firstWrite(initialState, memberId, names));
    return;
  }
  const configuration = firstConfiguration(memberId, names);
  const payloads: Payload[] = [
    { kind: 'configuration', configuration },
    { kind: 'level', level: CLUSTER_VERSION },
    ...firstPayloads,
  ];
  await storage.write({
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    snapshot: null,
    compactTo: null,
    truncateFrom: null,
    entries: payloads.map((payload, at) => ({ index: at + 1, term: 1, payload })),
  });
}
