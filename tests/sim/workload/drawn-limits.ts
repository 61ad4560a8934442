import type { NodeConfig } from '../../../src/shared/config/node-config.ts';
import { createRandom, nextFraction, nextInteger } from '../../../src/core/common/random.ts';
import { hasSeries } from './schedule.ts';
import type { PageLimits } from '../../../src/rooms/library/contract/page-limits.ts';
import type { WorkerLimits } from '../../../src/node/platform/worker-limits.ts';

/** The limits of the platform, and two that a node's configuration has. */
export type DrawnLimits = Partial<
  Record<keyof PageLimits | keyof WorkerLimits | 'removeLearnerMs' | 'pendingRequests', number>
>;

/** The share of the seeds that lower a limit, and the range of its value there. */
type Draw = readonly [share: number, min: number, max: number];

/**
 * How often each limit is lowered, and to what range. A limit is lowered rarely if that hides other code paths: a batch
 * of one action, for example, cannot be misordered.
 */
const DRAWS: Readonly<Record<keyof DrawnLimits, Draw>> = {
  pendingCalls: [0.25, 3, 12],
  sentCallChars: [0.3, 1, 200],
  predictedScopes: [0.4, 1, 5],
  batchActions: [0.3, 1, 3],
  batchChars: [0.2, 100, 1000],
  keysReadAhead: [0.6, 1, 3],
  commitInstructions: [0.4, 30, 50],
  commitsInFlight: [0.3, 1, 2],
  outcomeChars: [0.4, 3, 300],
  receiptQuotaChars: [0.7, 1500, 5000],
  receiptAgeMs: [0.8, 6000, 9000],
  staleReceipts: [0.9, 1, 1],
  sweptKeys: [0.5, 1, 2],
  guestTabs: [0.3, 3, 4],
  guestRequests: [0.4, 1, 3],
  largeStateBytes: [0.2, 0, 2000],
  sessionTtlMs: [0.6, 6000, 15_000],
  commandBatchBytes: [0.3, 50, 400],
  historyChanges: [0.6, 4, 200],
  maxMembers: [0.2, 0, 0],
  maxChildren: [0.5, 1, 2],
  removeLearnerMs: [0.6, 5000, 12_000],
  pendingRequests: [0.15, 8, 24],
};

/**
 * The limits that a fault series must exceed, so that a tab that misses the series cannot catch up change by change.
 */
const OUTLASTED: readonly (keyof DrawnLimits)[] = ['historyChanges', 'receiptAgeMs'];

/**
 * Each seed lowers different limits, so that a one-minute run reaches states that take an app hours or megabytes.
 * Limits outside `only` keep their values, because the run's checks depend on them.
 */
export function drawLimits(
  seed: number,
  config: NodeConfig,
  only?: readonly (keyof DrawnLimits)[],
): { readonly limits: DrawnLimits; readonly config: NodeConfig } {
  const random = createRandom(seed ^ 0x11a1);
  const limits: DrawnLimits = {};
  for (const name of only ?? (Object.keys(DRAWS) as (keyof DrawnLimits)[])) {
    const [share, min, max] = DRAWS[name];
    const isLowered = nextFraction(random) < share || (hasSeries(seed) && OUTLASTED.includes(name));
    if (isLowered) limits[name] = nextInteger(random, min, max);
  }
  // The value in `DRAWS` excludes the voters.
  if (limits.maxMembers !== undefined) limits.maxMembers += config.servers.length;
  return { limits, config: configWith(config, limits) };
}

function configWith(config: NodeConfig, drawn: DrawnLimits): NodeConfig {
  const { timing, limits } = config;
  const { removeLearnerMs = timing.removeLearnerMs, pendingRequests = limits.pendingRequests } = drawn;
  return { ...config, timing: { ...timing, removeLearnerMs }, limits: { ...limits, pendingRequests } };
}
