import { IntegerMap } from '../common/integer-map.ts';
import { RaftLog } from './log.ts';
import type { Rules } from './rules.ts';
import type { Raft } from './state.ts';

type State = Omit<Raft, 'rules' | 'log'>;

/** The whole state of a `Raft` between two steps, as plain data. Mutable state is copied, and immutable data is shared. */
export type RaftImage = State & { readonly log: ReturnType<RaftLog['image']> };

export function raftImage(raft: Raft): RaftImage {
  return { ...imageWithoutLog(raft), log: raft.log.image() };
}

export function imageWithoutLog({ rules: _rules, log: _log, ...state }: Raft): State {
  return copied(state) as State;
}

/** Creates a `Raft` that continues from the image. */
export function raftOf({ log, ...state }: RaftImage, rules: Rules): Raft {
  return {
    ...(copied(state) as State),
    rules,
    log: new RaftLog(log.entries, log.base, rules.uncompressedLength),
  };
}

/** Makes a deep copy. Byte arrays are shared, because they are never modified. */
function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Map) return new Map([...value].map(([key, held]) => [key, copied(held)]));
  if (value instanceof IntegerMap)
    return new IntegerMap([...value].map(([key, held]) => [key, copied(held)]));
  if (value instanceof Set) return new Set(value);
  return Object.fromEntries(Object.entries(value).map(([key, held]) => [key, copied(held)]));
}
