import { IntegerMap } from '../integer-map.ts';
import { FIRST_CLUSTER_VERSION } from '../cluster-version.ts';
import { RaftLog } from './log.ts';
import type { Rules } from './rules.ts';
import type { Leadership, Raft } from './state.ts';

/**
 * The whole state of a `Raft` between two steps, as plain data. What `step` changes is copied, the rest is shared.
 */
export type RaftImage = Omit<Raft, 'rules' | 'log'> & { readonly log: ReturnType<RaftLog['image']> };

export function raftImage(raft: Raft): RaftImage {
  return { ...imageWithoutLog(raft), log: raft.log.image() };
}

export function imageWithoutLog(raft: Raft): Omit<RaftImage, 'log'> {
  const plain: Partial<Raft> = { ...raft };
  Reflect.deleteProperty(plain, 'rules');
  Reflect.deleteProperty(plain, 'log');
  return copied(plain) as Omit<RaftImage, 'log'>;
}

/** What images of earlier releases lack. */
const missing = ({ electionTimeoutTicks }: Raft['options']): Partial<RaftImage> => ({
  levels: [],
  memberLevels: new Map<never, never>(),
  suppliers: new Set<never>(),
  parent: null,
  children: new Map<never, never>(),
  failedSnapshotIndex: 0,
  snapshotSequence: 0,
  hurry: null,
  offer: null,
  timeoutTicks: electionTimeoutTicks,
});
const missingOfLeader = (): Partial<Leadership> => ({
  heldReads: new Map(),
  unoffered: new Map(),
  offeredIndex: 0,
});

/** Creates a `Raft` that continues from the image. */
export function raftOf({ log, ...rest }: RaftImage, rules: Rules): Raft {
  const image = copied(rest) as typeof rest;
  const options = { level: FIRST_CLUSTER_VERSION, ...image.options };
  return {
    ...missing(options),
    ...image,
    leadership: image.leadership && { ...missingOfLeader(), ...image.leadership },
    options,
    rules,
    log: new RaftLog(log.entries, log.base, rules.uncompressedLength),
  };
}

/** Shares bytes, because they never change in place. */
function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Map) return new Map([...value].map(([key, held]) => [key, copied(held)]));
  if (value instanceof IntegerMap)
    return new IntegerMap([...value].map(([key, held]) => [key, copied(held)]));
  if (value instanceof Set) return new Set(value);
  return Object.fromEntries(Object.entries(value).map(([key, held]) => [key, copied(held)]));
}
