import {
  CLUSTER_VERSION,
  FIRST_CLUSTER_VERSION,
  MIN_WRITE_VERSION,
} from '../../core/common/cluster-version.ts';
import { drawOne, createRandom, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import { MAX_MEMBERS } from '../../core/raft/log-entry.ts';
import type { ProfileName } from '../../core/raft/profiles.ts';
import { FAULT_KINDS, LAST_FAULT_KIND, type ScheduledFault, type ScheduledFaultKind } from './fault-kinds.ts';
import { drawPageFaults } from './page-faults.ts';

/**
 * The workloads of nodes. Raft always runs, because its log holds the registers' replica set. `coordination`: locks,
 * ephemeral keys, watches and conditions on revisions.
 */
const NODE_ALGORITHMS = ['raft', 'abd', 'coordination'] as const;
export type NodeAlgorithm = (typeof NODE_ALGORITHMS)[number];

export function isOfNodes(algorithm: string): algorithm is NodeAlgorithm {
  return NODE_ALGORITHMS.some((each) => each === algorithm);
}

/** Whether the workload is one of whole tabs, which a checkout adds (tests/sim). Null is the mix of the nodes' workloads. */
export function isOfTabs(algorithm: string | null): boolean {
  return algorithm !== null && !isOfNodes(algorithm);
}

/** The random parameters of one run, except its faults. */
export interface Mix {
  readonly algorithm: NodeAlgorithm;
  readonly profile: ProfileName;
  readonly nodes: number;
  /** Learners at the start. Only a large cluster has any. Its learners are linked only to the voters. */
  readonly learners: number;
  readonly spares: number;
  /**
   * In some runs, the first members fill the cluster, and all other nodes are observers. Null: the default limits
   * apply.
   */
  readonly limits: { readonly maxMembers: number; readonly maxChildren: number } | null;
  readonly clients: number;
  /** Whether an extra client sends bursts of concurrent writes to one node. */
  readonly hasBursts: boolean;
  readonly keys: number;
  readonly thinkMs: number;
  readonly networkMs: readonly [number, number];
  readonly diskMs: readonly [number, number];
  readonly snapshotEntries: number;
  readonly retainedEntries: number;
  readonly appendBytes: number;
  readonly replaceVoterMs: number;
  readonly removeLearnerMs: number;
  readonly sessionMs: number;
  readonly pendingRequests: number;
  /** The size limit of the state. In some runs it is so low that the cluster rejects writes. */
  readonly maxStateBytes: number;
  /** The chunk size for capturing and storing snapshots, or null to capture each snapshot in one piece. */
  readonly chunkBytes: number | null;
  /** Messages cross the network as bytes, encoded by the production codec. */
  readonly codec: boolean;
  /** The nodes keep their logs in OPFS, as with `storage.kind: "opfs"`. */
  readonly privateFiles: boolean;
  /** The cluster versions that nodes support at first. Each node is later reloaded with the newest one. */
  readonly levels: readonly number[];
  /** The members begin with a log of writes from each cluster version up to this one, instead of an empty log. */
  readonly storedLevel?: number;
  /** From this cluster version on, the state has a field that older nodes do not know. */
  readonly laterLevel?: number;
  /** The cluster is interactive. It runs registers alongside Raft, and sends fewer heartbeats. */
  readonly isForPeople?: true;
  /** Election timers never fire. The user or a script decides which node campaigns. */
  readonly isPlain?: true;
}

export const SAFETY_MS = 60_000;
const CALM_MS = 3000;

/** Faults that make elections contested: rival candidates, voters that crash as they vote, and old messages. */
const ELECTION_STORM: readonly ScheduledFaultKind[] = [
  'campaign',
  'campaign',
  'campaign',
  'flicker',
  'flicker',
  'reorder',
  'duplicate',
  'hold',
  'loss',
];

/**
 * Draws the kinds of faults of a seed, and how many there are. Most runs use only some kinds (swarm testing). One run
 * in three is a storm of elections. Without it contested elections would be rare, because pre-vote prevents most of
 * them.
 */
export function drawFaults(
  seed: number,
  algorithm: NodeAlgorithm,
  profile: ProfileName = 'lab',
): ScheduledFault[] {
  const random = createRandom(seed ^ 0x5eed);
  const faults = [...drawCommonFaults(seed, random), ...drawLateReturn(seed)];
  if (algorithm === 'abd') {
    for (let left = nextInteger(random, 0, 30); left > 0; left -= 1)
      faults.push(drawFault(random, 'move-registers'));
  }
  faults.push(...drawPageFaults(seed, profile === 'room', CALM_MS, SAFETY_MS));
  return faults.sort((a, b) => a.atMs - b.atMs);
}

/** Returns the faults whose 1-based numbers are in `keep`, or all of them if `keep` is undefined. */
export function keptFaults(
  faults: readonly ScheduledFault[],
  keep: readonly number[] | undefined,
): ScheduledFault[] {
  return faults.filter((_, at) => keep?.includes(at + 1) ?? true);
}

function drawCommonFaults(seed: number, random: Random): ScheduledFault[] {
  if (isStorm(seed)) {
    return Array.from({ length: 100 }, () => {
      const kind = drawOne(random, ELECTION_STORM) ?? 'campaign';
      return drawFault(random, kind);
    });
  }
  const density = nextInteger(random, 1, 3);
  const kinds = FAULT_KINDS.filter(() => nextFraction(random) < 0.2 * density);
  const faults: ScheduledFault[] = [];
  const count = kinds.length === 0 ? 0 : nextInteger(random, 8, 14 * density);
  for (let left = count; left > 0; left -= 1) {
    const kind = drawOne(random, kinds);
    if (kind !== undefined) faults.push(drawFault(random, kind));
  }
  return faults;
}

/** In half of the runs without a storm, the last fault lasts until the liveness phase begins. */
function drawLateReturn(seed: number): ScheduledFault[] {
  const random = createRandom(seed ^ 0x1a7e);
  if (isStorm(seed) || nextFraction(random) < 0.5) return [];
  const forMs = nextInteger(random, 2000, 8000);
  const pick = nextInteger(random, 0, 0xffff);
  return [{ kind: LAST_FAULT_KIND, atMs: SAFETY_MS - forMs, forMs, pick, strength: 0 }];
}

function isStorm(seed: number): boolean {
  return seed % 3 === 0;
}

function drawFault(random: Random, kind: ScheduledFaultKind): ScheduledFault {
  const isShort = nextFraction(random) < 0.6;
  return {
    kind,
    atMs: nextInteger(random, CALM_MS, SAFETY_MS),
    forMs: isShort ? nextInteger(random, 100, 2500) : nextInteger(random, 2500, 12_000),
    pick: nextInteger(random, 0, 0xffff),
    strength: nextFraction(random),
  };
}

/** In one run of twelve, the clients write more keys than the state may hold. */
const FULL_STATE = { keys: 20, maxStateBytes: 300 };
const AMPLE_STATE = { maxStateBytes: 1_000_000 };

/**
 * The settings for the one run in five that has bursts. Its snapshots hold several KB of history, so it needs larger
 * messages: in reordered 100-byte parts, a transfer would outlast the liveness phase.
 */
const BURSTS = { hasBursts: true, appendBytes: 2048 };

/** Some runs begin with the log of an earlier release. Others mix this release with an imaginary later one. */
function versionsOf(
  seed: number,
  algorithm: NodeAlgorithm,
): Pick<Mix, 'levels' | 'storedLevel' | 'laterLevel'> {
  const hasOldLog = algorithm === 'coordination' ? seed % 16 < 8 : algorithm === 'raft' && seed % 20 === 12;
  if (hasOldLog) {
    const storedLevel = nextInteger(createRandom(seed ^ 0x01d), FIRST_CLUSTER_VERSION, MIN_WRITE_VERSION - 1);
    return { levels: [CLUSTER_VERSION], storedLevel };
  }
  if (algorithm === 'coordination' || seed % 16 !== 13) return { levels: [CLUSTER_VERSION] };
  const laterLevel = CLUSTER_VERSION + 1;
  return { levels: [CLUSTER_VERSION, laterLevel], laterLevel };
}

/** One run in 256 has the maximum number of members. Such runs are rare because they are slow to simulate. */
const LARGE = { nodes: 3, learners: MAX_MEMBERS - 3 };

export function isLarge(seed: number, algorithm: NodeAlgorithm): boolean {
  return algorithm === 'raft' && seed % 256 === 41;
}

/** One run in 16 has a tree of observers below its members. Each node supplies two of them at most. */
export function hasObservers(seed: number, algorithm: NodeAlgorithm): boolean {
  return algorithm === 'raft' && seed % 16 === 15;
}

function observersOf(seed: number): Pick<Mix, 'nodes' | 'spares' | 'limits'> {
  return { nodes: 3, spares: 8 + (seed % 5), limits: { maxMembers: 3 + (seed % 3), maxChildren: 2 } };
}

export function drawMix(
  seed: number,
  nodes: number | null,
  algorithm: Mix['algorithm'],
  profile: ProfileName = 'lab',
): Mix {
  const random = createRandom(seed ^ 0x3137);
  const isSlow = nextFraction(random) < 0.2;
  return {
    algorithm,
    profile,
    nodes: nodes ?? (nextFraction(random) < 0.7 ? 3 : 5),
    learners: 0,
    spares: nextInteger(random, 0, 2),
    limits: null,
    clients: algorithm === 'coordination' ? nextInteger(random, 0, 1) : nextInteger(random, 2, 4),
    keys: nextInteger(random, 1, 3),
    thinkMs: algorithm === 'abd' ? nextInteger(random, 60, 300) : nextInteger(random, 150, 900),
    networkMs: isSlow ? [5, 60] : [1, 6],
    diskMs: nextFraction(random) < 0.2 ? [5, 80] : [1, 8],
    snapshotEntries: nextInteger(random, 5, 60),
    retainedEntries: nextInteger(random, 0, 10),
    appendBytes: nextFraction(random) < (isStorm(seed) ? 0.7 : 0.3) ? nextInteger(random, 60, 400) : 65_536,
    replaceVoterMs: nextInteger(random, 4000, 12_000),
    codec: nextFraction(random) < 0.1,
    // In some runs, sessions are so short that they expire while a client is cut off or slow.
    sessionMs: nextFraction(random) < 0.4 ? nextInteger(random, 1000, 6000) : 120_000,
    // In some runs, the limit is so low that nodes reject requests.
    pendingRequests: nextFraction(random) < 0.3 ? 1 : 256,
    privateFiles: nextFraction(random) < 0.25,
    // Most runs use the production value of an hour, so no learner is removed for absence. An early removal would hide
    // that the cluster lost contact with a member, because the member rejoins as a new one.
    removeLearnerMs: nextFraction(random) < 0.2 ? nextInteger(random, 12_000, 36_000) : 3_600_000,
    ...(algorithm === 'raft' && seed % 12 === 7 ? FULL_STATE : AMPLE_STATE),
    hasBursts: false,
    ...(algorithm === 'raft' && seed % 5 === 2 ? BURSTS : {}),
    ...versionsOf(seed, algorithm),
    chunkBytes: nextFraction(random) < 0.5 ? nextInteger(random, 20, 200) : null,
    ...(nodes === null && isLarge(seed, algorithm) ? LARGE : {}),
    ...(nodes === null && hasObservers(seed, algorithm) ? observersOf(seed) : {}),
  };
}
