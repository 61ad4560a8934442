/**
 * A node's configuration and its defaults. They are plain values, so that an app's bundle contains no schema.
 * docs/configuration.md explains each.
 */
export interface NodeConfig {
  /** The number of entries is the target number of voters. The first members get these names, in order. */
  readonly servers: readonly { readonly name: string }[];
  readonly timing: {
    readonly tickMs: number;
    readonly heartbeatMs: number;
    /** The heartbeat period of an idle leader. Absent: twice that of a busy one, as in the lab. */
    readonly idleHeartbeatMs?: number;
    readonly electionTimeoutMs: readonly [min: number, max: number];
    readonly requestTimeoutMs: number;
    /** Null: a lost voter is never replaced. */
    readonly replaceVoterMs: number | null;
    /** Null: an unreachable learner is never removed. */
    readonly removeLearnerMs: number | null;
  };
  readonly storage: { readonly kind: 'indexeddb' | 'opfs' | 'memory' };
  readonly limits: {
    readonly keyBytes: number;
    readonly valueBytes: number;
    readonly transactionInstructions: number;
    readonly pendingRequests: number;
    readonly appendBytes: number;
    readonly inflightAppends: number;
    readonly inflightBytes: number;
    readonly snapshotEntries: number;
    readonly snapshotBytes: number;
    readonly retainedEntries: number;
  };
}

export const NODE_DEFAULTS = {
  servers: [{ name: 'A' }, { name: 'B' }, { name: 'C' }],
  timing: {
    tickMs: 50,
    heartbeatMs: 100,
    electionTimeoutMs: [1000, 2000],
    requestTimeoutMs: 5000,
    replaceVoterMs: 60_000,
    removeLearnerMs: 3_600_000,
  },
  storage: { kind: 'indexeddb' },
  limits: {
    keyBytes: 1024,
    valueBytes: 65_536,
    transactionInstructions: 128,
    pendingRequests: 4096,
    appendBytes: 262_144,
    inflightAppends: 64,
    inflightBytes: 4_194_304,
    snapshotEntries: 10_000,
    snapshotBytes: 8_388_608,
    retainedEntries: 1000,
  },
} as const satisfies NodeConfig;

/** An app may stay open all day on a metered connection, so its idle leader sends fewer heartbeats. */
export const APP_DEFAULTS = {
  ...NODE_DEFAULTS,
  timing: { ...NODE_DEFAULTS.timing, idleHeartbeatMs: 400 },
} as const satisfies NodeConfig;

/** The minimum and maximum delay before reconnecting to the signaling server. It doubles with each attempt. */
export const SIGNALING_RECONNECT_MS = [250, 5000] as const;
