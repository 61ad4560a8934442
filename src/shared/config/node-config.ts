/**
 * A node's configuration and its defaults. They are plain values, so that an app's bundle contains no schema.
 * docs/configuration.md explains each.
 */
export interface NodeConfig {
  /** The names for the first members, in order. The list's length is the target number of voters. */
  readonly servers: readonly { readonly name: string }[];
  readonly timing: {
    readonly tickMs: number;
    readonly heartbeatMs: number;
    /** The heartbeat period of an idle leader. Defaults to twice `heartbeatMs`, which the lab uses. */
    readonly idleHeartbeatMs?: number;
    readonly electionTimeoutMs: readonly [min: number, max: number];
    readonly requestTimeoutMs: number;
    /** How long a voter may be unreachable before it is replaced, or null to never replace it. */
    readonly replaceVoterMs: number | null;
    /** How long a learner may be unreachable before it is removed, or null to never remove it. */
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
    /** Catch-up is also capped at 1 MiB, in messages of 128 KiB, and each link adapts to its bandwidth. */
    readonly inflightBytes: number;
    readonly snapshotEntries: number;
    /** Counts the applied entries after compression. */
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

/**
 * The defaults for apps. An idle leader sends fewer heartbeats, because an app may run all day on a metered connection.
 */
export const APP_DEFAULTS = {
  ...NODE_DEFAULTS,
  timing: { ...NODE_DEFAULTS.timing, idleHeartbeatMs: 400 },
} as const satisfies NodeConfig;

/** The minimum and maximum delay before reconnecting to the signaling server. It doubles with each attempt. */
export const SIGNALING_RECONNECT_MS = [250, 5000] as const;
