import type { RequestId, MemberId } from '../common/ids.ts';
import { handoverQuorumOf, majorityOf } from './epochs.ts';
import type { RegisterMessage } from './message.ts';
import { compareTags, type Found, type ReplicaState, type Tag } from './register.ts';

/** The rules that make the registers correct. Only the simulator's mutants replace them. */
export interface RegisterRules {
  /** How many replicas must respond. Any two majorities share a replica. */
  quorum(replicas: readonly MemberId[]): number;
  /**
   * Whether a read must store what it found before it returns, because fewer than a majority hold it. Otherwise a
   * later read might not find it.
   */
  writesBack(holders: number, quorum: number): boolean;
  /**
   * The `persist` effect that must be durable before a replica sends a response of this type. `sequence` identifies the
   * effect that stores the newest data in the response.
   */
  awaits(sequence: number, type: RegisterMessage['type']): number;
  /** A tag later than all that a majority has ever stored. `known` is the latest one that the query found. */
  nextTag(known: Tag | null, writer: MemberId, operation: RequestId): Tag;
  /** Whether a replica replaces `held` by `stored`. */
  supersedes(stored: Tag, held: Tag): boolean;
  /** Whether a replica responds in `epoch`. */
  serves(epoch: number, state: ReplicaState): boolean;
  /** The epoch up to which a replica is sealed once it has handed over its registers of the epoch `ended`. */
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
