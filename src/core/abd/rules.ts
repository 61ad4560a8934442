import type { RequestId, MemberId } from '../common/ids.ts';
import { handoverQuorumOf, majorityOf } from './epochs.ts';
import type { RegisterMessage } from './message.ts';
import { compareTags, type Found, type ReplicaState, type Tag } from './register.ts';

/** The rules that make the registers correct. Only the simulator's mutants replace them. */
export interface RegisterRules {
  /** How many replicas must respond. Any two majorities share a replica. */
  quorum(replicas: readonly MemberId[]): number;
  /**
   * Whether a read must write the latest value back before it returns. It must if fewer than a majority are known to
   * hold that value, because a later read could otherwise return an older one.
   */
  writesBack(holders: number, quorum: number): boolean;
  /**
   * Returns the sequence number of the write that must be durable before a replica sends a response of this type.
   * `sequence` identifies the write that stores the newest data in the response.
   */
  awaits(sequence: number, type: RegisterMessage['type']): number;
  /** Returns the tag for a new write. It must be later than `known`, the latest tag that the query phase found. */
  nextTag(known: Tag | null, writer: MemberId, operation: RequestId): Tag;
  /** Whether an incoming value with the tag `stored` replaces the replica's current value, whose tag is `held`. */
  supersedes(stored: Tag, held: Tag): boolean;
  /** Whether a replica responds in `epoch`. */
  serves(epoch: number, state: ReplicaState): boolean;
  /**
   * Returns a replica's new `sealed` epoch when it starts to hand over its registers from epoch `ended`. A replica
   * serves no reads or writes in a sealed epoch.
   */
  sealedOnTransfer(sealed: number, ended: number): number;
  /** How many replicas of the previous epoch must hand over their registers. */
  transferQuorum(previous: readonly MemberId[]): number;
  /**
   * The key by which responses are deduplicated, so that each replica counts only once towards a quorum. `responses` is
   * the number of responses so far.
   */
  nameOfResponse(from: MemberId, responses: number): string;
  /** The value that an operation continues to store after an epoch change. Neither value nor tag may change. */
  carriedOver(stored: Found | null): Found | null;
  /** Whether a write that timed out may have been stored, or may still be. */
  isUncertain(hasStored: boolean): boolean;
}

export const REGISTER_RULES: RegisterRules = {
  quorum: majorityOf,
  writesBack: (holders, quorum) => holders < quorum,
  awaits: (sequence) => sequence,
  nextTag: (known, writer, operation) => ({ counter: (known?.counter ?? 0) + 1, writer, operation }),
  supersedes: (stored, held) => compareTags(stored, held) > 0,
  serves: (epoch, { ready, sealed }) => epoch === ready && epoch > sealed,
  sealedOnTransfer: (sealed, ended) => Math.max(sealed, ended),
  transferQuorum: handoverQuorumOf,
  nameOfResponse: (from) => from,
  carriedOver: (stored) => stored,
  isUncertain: (hasStored) => hasStored,
};
